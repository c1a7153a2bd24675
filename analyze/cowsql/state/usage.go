package state

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// minMeasuredSize is the size from which the report says what fills a Kubernetes datastore. A new cluster has a few MiB.
const minMeasuredSize = 64 << 20

// Usage measures the Kubernetes datastore of the most advanced member, if it is large. A bundle has the result without the names of keys.
func (g *Group) Usage() *analyze.DatabaseUsage {
	m := g.Member(g.Verdict.Recommended)
	switch {
	case m == nil || g.Options.RanksOnly || g.Options.SkipsUsage || m.IsIncusOrLXD():
		return nil
	case m.Kept:
		return m.Summary.Usage
	}

	r, ok := m.ReplayUpTo(AtEnd)
	databases := m.DatabaseNames()
	if !ok || len(databases) > maxInventoried {
		return nil
	}
	searched := r.searchedDatabases()
	for i, name := range databases {
		if int64(r.baseSize(name))+m.bytesBetween(r.first-1, r.Last) < minMeasuredSize {
			continue
		}

		pages := sqlite.Pages(r.writes(name))
		if searched != nil {
			pages = searched[i].Image
		}
		measured, err := appobjects.KubernetesUsage(pages)
		if err != nil || measured.Size < minMeasuredSize { // damage has findings of its own
			continue
		}

		share := func(s appobjects.Share) analyze.UsageShare {
			return analyze.UsageShare{Kind: s.Kind, Name: s.Name, Rows: s.Rows, Bytes: s.Bytes}
		}
		usage := &analyze.DatabaseUsage{
			Bytes: measured.Size, Rows: measured.Rows, LiveKeys: measured.LiveKeys, OldBytes: measured.OldBytes,
			Kinds: lists.Map(measured.Kinds, share), Keys: lists.Map(measured.Keys, share),
		}
		m.Summary.Usage = usage.WithoutNames()
		return usage
	}
	return nil
}
