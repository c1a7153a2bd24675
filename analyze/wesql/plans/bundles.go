package plans

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// entryNotInBundle is the reason why a damaged log is not repaired from bundles. The entry's index follows.
const entryNotInBundle = "LWW002: the bundle does not show whether another node has an intact copy of entry "

// BundleCaveats warns if a plan gives up a log that the data files might repair.
func BundleCaveats(plans []analyze.Plan) []analyze.Caveat {
	warnings := analyze.Gather(plans, func(p analyze.Plan) []string { return p.Warnings })
	if !slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, entryNotInBundle) }) {
		return nil
	}
	return []analyze.Caveat{{Kind: analyze.CaveatBundle, Text: "A damaged log may be repairable from another node, " +
		"but bundles lack its entries. Analyze the directories, or run collect with --data."}}
}
