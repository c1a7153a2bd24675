package conclude

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
)

// askAboutLoneArchive asks what an archive is, unless the operator has already treated it as a member.
func (k *conclusion) askAboutLoneArchive(c *analyze.Cluster) {
	isDecided := k.Plan+k.Base != "" || len(k.Lost) > 0 || k.Previous != nil
	if k.LoneArchive == "" || isDecided || len(k.Result.Clusters) != 1 || len(c.Nodes) != 1 {
		return
	}
	if len(c.Plans) == 0 || c.Nodes[0].Running || c.Unread != nil {
		return
	}

	if c.Nodes[0].Bundled {
		answer.AskWhetherBundleIsOfBackup(&c.Answer, k.LoneArchive, k.CommandLine)
		return
	}
	answer.AskWhetherBackup(&c.Answer, k.LoneArchive, k.CommandLine.Line("analyze"))
}
