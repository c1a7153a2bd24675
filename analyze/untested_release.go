package analyze

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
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

// newestTested has the last series whose real files and starts were compared with the forecasts.
var newestTested = map[string][2]int{ServerMariaDB: {11, 8}, ServerMySQL: {9, 6}, ServerManticore: {29, 2}}

func (r Release) String() string { return fmt.Sprintf("%s %d.%d", r.Server, r.Series[0], r.Series[1]) }

// IsUntested reports whether the release is newer than all that were tested. It may accept what those refuse.
func (r Release) IsUntested() bool {
	newest, isKnown := newestTested[r.Server]
	return isKnown && slices.Compare(r.Series[:], newest[:]) > 0
}

// noteUntestedReleases tells which forecasts follow the rules of an older release.
func (c *Cluster) noteUntestedReleases() {
	var found Findings
	for _, n := range c.Nodes {
		if !n.Release.IsUntested() {
			continue
		}

		newest := Release{Server: n.Release.Server, Series: newestTested[n.Release.Server]}
		caveat := fmt.Sprintf("%s is newer than this lastwrite knows, so its files were read like those of %s", n.Release, newest)
		n.Caveats = append(n.Caveats, caveat)
		found.Add("LWX020", n.Name, Quote(n.Name, parse.Span{File: n.Release.File}, n.Release.String()), "%s.", caveat)
	}
	c.Findings = append(c.Findings, found.Found...)
}
