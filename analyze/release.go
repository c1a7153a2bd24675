package analyze

import (
	"fmt"
	"slices"
)

// A Release is the series of the server that wrote a directory, such as MariaDB 10.11.
type Release struct {
	Server string // a key of newestTested
	Series [2]int // zero if the files do not tell
	File   string // that tells it
}

// The servers whose files state their release.
const (
	ServerMariaDB   = "MariaDB"
	ServerMySQL     = "MySQL"
	ServerManticore = "Manticore"
)

// NewestTested has the last series whose real files and starts were compared with the forecasts.
var NewestTested = map[string][2]int{ServerMariaDB: {13, 0}, ServerMySQL: {9, 6}, ServerManticore: {32, 2}}

func (r Release) String() string { return fmt.Sprintf("%s %d.%d", r.Server, r.Series[0], r.Series[1]) }

// IsUntested reports whether the release is newer than all that were tested. It may accept what those refuse.
func (r Release) IsUntested() bool {
	newest, isKnown := NewestTested[r.Server]
	return isKnown && slices.Compare(r.Series[:], newest[:]) > 0
}
