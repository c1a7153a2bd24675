package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// checkTrustStore reports the members of a microcluster that have no record of any other
// member. An empty trust store loads without an error, and the daemon then treats every
// request of its peers as untrusted (canonical/microcluster internal/trust/remotes.go
// Load, internal/rest/rest.go HandleEndpoint).
func checkTrustStore(g *state.Group, _ *state.Member) (found check.Problems) {
	if g.Reference == nil || len(g.Reference.Servers) < 2 {
		return nil
	}
	donor := rank.Top(lists.Where(g.Members, canDonateTrustStore), func(a, b *state.Member) int {
		return len(a.Layout.TrustStore) - len(b.Layout.TrustStore)
	})
	isolated := lists.Where(g.Members, func(m *state.Member) bool {
		// A copy without the directory proves nothing unless other copies have theirs.
		isCopied := m.Layout.Daemon != nil && (donor != nil || m.Has(trustStore(m)))
		return hostlayout.OnMicrocluster(m.Layout.Product) && m.IsStarted() && isCopied && !trustsPeer(m)
	})
	title := "Restore the trust store of " + prose.Join(state.Names(isolated))
	for _, m := range isolated {
		h, source := m.Host(), "a backup"
		if donor != nil {
			source = donor.Name()
		}
		p := check.New("LWC088", m.Name(), m.Place(parse.Span{File: trustStore(m)}, prose.Count(len(m.Layout.TrustStore), "record")),
			"The trust store lists no other member, so the daemon rejects all cluster connections, including database traffic. The data is not affected.")
		if donor == nil && len(m.Layout.Certificates) == 0 { // the copies may have been made without any certificate
			p.Severity, p.Detail = analyze.Warning, "The copy of its trust store has no record of any other member. "+
				"If the same is true on the host, it rejects their connections."
			found = append(found, p)
			continue
		}
		p.Lead = "The trust store of " + m.Name() + " lists no other member, so it refuses them."
		task := fmt.Sprintf("Copy all files in the truststore directory of %s into %s.", source, m.Live(h, trustStore(m)))
		restore := do.Run{Text: analyze.Task(task),
			Why: "restore the trust store. The daemon rejects members that are not in the trust store"}.With(step.Edits).On(h)
		found = append(found, p.FixedBy(restore).Titled(title))
	}
	return found
}

func trustStore(m *state.Member) string { return path.Join(m.Layout.Home, "truststore") }

// trustsPeer reports whether the trust store has a file for another member, readable or not.
func trustsPeer(m *state.Member) bool {
	return slices.ContainsFunc(m.Layout.TrustStore, func(n hostlayout.Node) bool { return n.Name.V == "" || n.Name.V != m.Node.Identity.Name })
}

func canDonateTrustStore(m *state.Member) bool {
	isDamaged := slices.ContainsFunc(m.Layout.Damage, func(d parse.Damage) bool { return path.Dir(d.File) == trustStore(m) })
	return m.IsStarted() && trustsPeer(m) && !isDamaged
}
