package checks

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// Members reach each other only under the certificate cluster.crt, which all of them
// have: each takes what another presents for right if it is the same as its own
// (lxc/incus internal/server/cluster/tls.go, canonical/lxd lxd/cluster/tls.go,
// canonical/go-dqlite app/tls.go).

// checkClusterCertificate reports the members that the others refuse.
func checkClusterCertificate(g *state.Group, w *state.Member) (found check.Problems) {
	from, refused := trusted(g, w), strangers(g, w)
	if len(refused) == 0 {
		return nil
	}
	title := fmt.Sprintf("Replace the cluster certificate of %s with that of %s", prose.Join(state.Names(refused)), from.Name())
	for _, m := range refused {
		c, h := m.Layout.Shared(), m.Host()
		p := unreported(m, unloadable(m, "cluster")...) // checkApplicationStart reports these files
		if c.Fingerprint != "" {
			unloadable := p.Evidence
			p = check.New("LWC085", m.Name(), m.Place(parse.Span{File: c.File}, "fingerprint "+c.Fingerprint[:12]),
				"cluster.crt differs from the certificate on %s (%s). Members accept only their own certificate, so %s cannot communicate with them.",
				from.Name(), from.Layout.ClusterCertificate()[:12], m.Name())
			p.Evidence = append(p.Evidence, unloadable...)
			p.Lead = "The cluster certificate of " + m.Name() + " is not that of " + from.Name() + ", so the members refuse each other."
		}
		task := fmt.Sprintf("Stop the service, and copy cluster.crt and cluster.key of %s into %s.", from.Name(), path.Dir(m.Live(h, c.File)))
		fix := do.Run{Text: analyze.Task(task), Why: "the other members reject a different certificate" + recovery.StopAdvice(m.Node)}.With(step.Edits).On(h)
		found = append(found, p.FixedBy(fix).Titled(title))
	}
	return found
}

// checkCertificateExpiry reports a cluster certificate that the operator has to renew.
func checkCertificateExpiry(g *state.Group, w *state.Member) check.Problems {
	c, ok := mayRunOut(g, w)
	if !ok {
		return nil
	}
	from, end := trusted(g, w), c.Until.Format(time.DateOnly)
	h, evidence := from.Host(), from.Place(parse.Span{File: c.File}, "valid until "+end)
	if ignoresExpiry(w) {
		return check.Problems{check.New("LWC086", from.Name(), evidence,
			"The cluster certificate expires on %s. The members run an Incus release that starts even after that date. Renew it for the clients.", end)}
	}
	confirm := do.Run{
		Decides: true, IsTest: true, Text: recovery.Line("openssl x509 -noout -checkend 0 -in %s", from.Live(h, c.File)),
		Does: "check that the cluster certificate has not expired",
		Why: fmt.Sprintf("the analyzed cluster certificate is valid until %s. If the check fails, install a new cluster.crt and cluster.key "+
			"on all members before you continue", end),
	}.With(step.Reads).On(h)
	if c.Until.Before(lastActivity(g)) {
		p := check.New("LWC086", from.Name(), evidence, "The cluster certificate expired on %s, so the members reject each other after a start.", end)
		p.Severity = analyze.Warning
		p.Lead = "The cluster certificate expired on " + end + "."
		p.Remedy = "Install the same new cluster.crt and cluster.key on all members."
		p.OnlyBlocksStart = true
		return check.Problems{p.FixedBy(confirm)}
	}
	p := check.New("LWC086", from.Name(), evidence,
		"The cluster certificate expires on %s. Renew it: after that date the cluster does not start.", end)
	if facts := from.Node.Observed.Facts; facts != nil && !facts.Time.IsZero() && c.Until.After(facts.Time.AddDate(0, 1, 0)) {
		return check.Problems{p} // the host's own clock shows that there is time
	}
	return check.Problems{p.FixedBy(confirm)}
}

// lastActivity returns the latest time that a log or a Raft file shows. The analysis does not use the clock.
func lastActivity(g *state.Group) (latest time.Time) {
	for _, m := range g.Members {
		if last := m.Node.Observed.Last; last != nil && last.End.After(latest) {
			latest = last.End
		}
		for _, name := range []string{"metadata1", "metadata2"} { // every election writes one
			if info, err := fs.Stat(m.FS, path.Join(m.Data, name)); err == nil && info.ModTime().After(latest) {
				latest = info.ModTime()
			}
		}
	}
	return latest
}

// expiryIgnored is the number of API extensions from which on Incus compares the cluster
// certificate and ignores its dates: 6.17 has 477 and 6.0.6 has 499, the releases before them
// have 473 and fewer (lxc/incus internal/server/cluster/tls.go tlsTransport, internal/version/api.go).
const expiryIgnored = 477

// ignoresExpiry reports whether the database proves that all members last ran such a release.
func ignoresExpiry(m *state.Member) bool {
	isOlder := func(v state.Version) bool { return v.Extensions < expiryIgnored }
	return m.Layout.Product == hostlayout.Incus && len(m.Versions) > 0 && !slices.ContainsFunc(m.Versions, isOlder)
}

// trusted returns the member from which others can take the certificate and its key: w,
// or one that has it in common with more members. nil if no directory has both.
func trusted(g *state.Group, w *state.Member) *state.Member {
	if w == nil {
		return nil
	}
	whole := lists.Where(append([]*state.Member{w}, g.Members...), func(m *state.Member) bool { return len(unloadable(m, "cluster")) == 0 })
	if len(whole) == 0 {
		return nil
	}
	return slices.MaxFunc(whole, func(a, b *state.Member) int {
		return cmp.Or(sharing(g, a)-sharing(g, b), rank.Int(a.Layout.ClusterCertificate() != "")-rank.Int(b.Layout.ClusterCertificate() != ""))
	})
}

// sharing counts the members that have the certificate of m too.
func sharing(g *state.Group, m *state.Member) int {
	own := m.Layout.ClusterCertificate()
	return len(lists.Where(g.Members, func(o *state.Member) bool { return own != "" && o != m && o.Layout.ClusterCertificate() == own }))
}

// strangers are the members that are refused by w and those that it trusts.
func strangers(g *state.Group, w *state.Member) []*state.Member {
	from := trusted(g, w)
	if from == nil || from.Layout.ClusterCertificate() == "" {
		return nil
	}
	return lists.Where(g.Members, func(m *state.Member) bool {
		own := m.Layout.Shared() // without a fingerprint if it is damaged
		differs := own.File != "" && own.Fingerprint != from.Layout.ClusterCertificate()
		return m != from && m.IsStarted() && (differs || len(unloadable(m, "cluster")) > 0)
	})
}

// unloadable returns what is empty or damaged of a pair of certificate and key.
func unloadable(m *state.Member, pair string) []string {
	return lists.Where(m.Layout.Unloadable(), func(file string) bool {
		return strings.TrimSuffix(path.Base(file), path.Ext(file)) == pair
	})
}

// selfMade is how long at least the certificates are valid that the daemons make for
// themselves: ten years. Others are renewed, or forgotten.
const selfMade = 9 * 365 * 24 * time.Hour

// mayRunOut returns the certificate of the cluster if it is one that somebody has to
// renew: a short-lived one, or any in its last year.
func mayRunOut(g *state.Group, w *state.Member) (hostlayout.Certificate, bool) {
	from := trusted(g, w)
	if from == nil || len(g.Members) < 2 {
		return hostlayout.Certificate{}, false
	}
	c := from.Layout.Shared()
	return c, !c.Until.IsZero() && (c.Until.Sub(c.Since) < selfMade || c.Until.Before(lastActivity(g).AddDate(1, 0, 0)))
}
