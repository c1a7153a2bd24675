package answer

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// offerReplays gives each plan that rolls forward its extract command.
func offerReplays(c *analyze.Cluster, given recovery.Request) {
	for _, p := range c.Plans {
		r := p.Replay
		if r == nil {
			continue
		}
		switch source := recovery.NodeNamed(c, r.Node); {
		case source.Bundled: // the files are still where the bundle was made
			r.Extract = ExtractReplay([]string{source.Path}, "", "", r.First, r.Last)
		case r.Node == p.Base || recovery.NodeNamed(c, p.Base).Bundled:
			r.Extract = extractReplay(given, r.Node, "", r.First, r.Last)
		default:
			r.Extract = extractReplay(given, r.Node, p.Base, r.First, r.Last)
		}
	}
}

// ExtractReplay words the command that writes a range of seqnos as a resumable script. The
// table definitions of base name the columns. Either node may be "".
func ExtractReplay(paths []string, source, base string, first, last uint64) string {
	return extractReplay(recovery.Request{Paths: paths}, source, base, first, last)
}

func extractReplay(r recovery.Request, source, base string, first, last uint64) string {
	nodes := prose.If(source != "", "%s", recovery.Line(" --node %s", source)) + prose.If(base != "", "%s", recovery.Line(" --not-in %s", base))
	return r.Line("extract") + nodes + recovery.Line(" --from %d --to %d --format script --out OUT", first, last)
}

// prepareReplay returns the steps that bring the transactions to the host of the base. They
// precede all others, because an SST may overwrite their source.
func prepareReplay(c *analyze.Cluster, p *analyze.Plan) []analyze.Command {
	if p.Replay == nil {
		return nil
	}
	extract := analyze.Command{Run: p.Replay.Extract, Does: "extract the transactions that " + p.Base + " lacks", Why: "continue only if it ends with status 0"}
	if recovery.NodeNamed(c, p.Replay.Node).Bundled {
		if extract.Node = p.Replay.Node; extract.Node == p.Base {
			return []analyze.Command{extract}
		}
	}
	send := analyze.Task("copy ./OUT to your working directory on " + recovery.Printable(p.Base))
	return []analyze.Command{extract, {Node: extract.Node, Run: send}}
}
