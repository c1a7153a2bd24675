package pipeline

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
)

// noteUntestedReleases tells which forecasts follow the rules of an older release.
func noteUntestedReleases(c *analyze.Cluster) {
	var found analyze.Findings
	for _, n := range c.Nodes {
		if !n.Release.IsUntested() {
			continue
		}

		newest := analyze.Release{Server: n.Release.Server, Series: analyze.NewestTested[n.Release.Server]}
		caveat := fmt.Sprintf("%s is newer than this lastwrite knows, so its files were read like those of %s", n.Release, newest)
		n.Caveats = append(n.Caveats, caveat)
		found.Add("LWX020", n.Name, analyze.Quote(n.Name, parse.Span{File: n.Release.File}, n.Release.String()), "%s.", caveat)
	}
	c.Findings = append(c.Findings, found.Found...)
}
