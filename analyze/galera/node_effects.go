package galera

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// The effects that only this family's plans distinguish.
const (
	// needsTables: the server starts once the missing table files are restored.
	needsTables = check.FamilyEffect << iota
	// externalPaths: parts of the node were not copied. A plan checks that they are on the host.
	externalPaths
	// unreplicatedWrites: every node that lacks these writes needs a full copy.
	unreplicatedWrites
	// unusableAhead: the files of an unusable node show transactions that a replay can restore.
	unusableAhead
	// inexactPosition: only bounds of the position are known. For a joiner, the comparison with the base decides.
	inexactPosition
	// alwaysBootstraps: every start of the node forms a cluster of its own.
	alwaysBootstraps
	// inDefinition: the fix changes the definition of a container or pod, before any file of a node.
	inDefinition
	// damagedTables: pages of tables are unreadable, and lastwrite dump can save the other rows.
	damagedTables
	// runningServer: the problem is seen in a running server, and not in its files.
	runningServer
)
