package cowsql

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// Members reach each other only under the certificate cluster.crt, which all of them
// have: each takes what another presents for right if it is the same as its own
// (lxc/incus internal/server/cluster/tls.go, canonical/lxd lxd/cluster/tls.go,
// canonical/go-dqlite app/tls.go).

// checkClusterCertificate reports the members that the others refuse.
func checkClusterCertificate(g *group, w *member) (found check.Problems) {
	from, refused := g.trusted(w), g.strangers(w)
	if len(refused) == 0 {
		return nil
	}
	title := fmt.Sprintf("Replace the cluster certificate of %s with that of %s", prose.Join(names(refused)), from.name())
	for _, m := range refused {
		c, h := m.Layout.shared(), m.host()
		p := m.unreported(m.unloadable("cluster")...) // checkApplicationStart reports these files
		if c.Fingerprint != "" {
			unloadable := p.Evidence
			p = check.New("LWC085", m.name(), m.place(parse.Span{File: c.File}, "fingerprint "+c.Fingerprint[:12]),
				"cluster.crt differs from the certificate on %s (%s). Members accept only their own certificate, so %s cannot communicate with them.",
				from.name(), from.Layout.clusterCertificate()[:12], m.name())
			p.Evidence = append(p.Evidence, unloadable...)
		}
		task := fmt.Sprintf("Stop the service, and copy cluster.crt and cluster.key of %s into %s.", from.name(), path.Dir(m.live(h, c.File)))
		fix := do.Run{Text: analyze.Task(task), Why: "the other members reject a different certificate" + recovery.StopAdvice(m.Node)}.With(step.Edits).On(h)
		found = append(found, p.FixedBy(fix).Titled(title))
	}
	return found
}

// checkCertificateExpiry reports a cluster certificate that the operator has to renew.
func checkCertificateExpiry(g *group, w *member) check.Problems {
	c, ok := g.mayRunOut(w)
	if !ok {
		return nil
	}
	from, end := g.trusted(w), c.Until.Format(time.DateOnly)
	h, evidence := from.host(), from.place(parse.Span{File: c.File}, "valid until "+end)
	if w.ignoresExpiry() {
		return check.Problems{check.New("LWC086", from.name(), evidence,
			"The cluster certificate expires on %s. The members run an Incus release that starts even after that date. Renew it for the clients.", end)}
	}
	confirm := do.Run{
		Decides: true, IsTest: true, Text: recovery.Line("openssl x509 -noout -checkend 0 -in %s", from.live(h, c.File)),
		Does: "check that the cluster certificate has not expired",
		Why: fmt.Sprintf("the analyzed cluster certificate is valid until %s. If the check fails, install a new cluster.crt and cluster.key "+
			"on all members before you continue", end),
	}.With(step.Reads).On(h)
	if c.Until.Before(g.lastActivity()) {
		p := check.New("LWC086", from.name(), evidence, "The cluster certificate expired on %s, so the members reject each other after a start.", end)
		p.Severity = analyze.Warning
		p.Lead = "The cluster certificate expired on " + end + "."
		p.Remedy = "Install the same new cluster.crt and cluster.key on all members."
		p.OnlyBlocksStart = true
		return check.Problems{p.FixedBy(confirm)}
	}
	p := check.New("LWC086", from.name(), evidence,
		"The cluster certificate expires on %s. Renew it: after that date the cluster does not start.", end)
	if facts := from.Node.Observed.Facts; facts != nil && !facts.Time.IsZero() && c.Until.After(facts.Time.AddDate(0, 1, 0)) {
		return check.Problems{p} // the host's own clock shows that there is time
	}
	return check.Problems{p.FixedBy(confirm)}
}

// lastActivity returns the latest time that a log or a Raft file shows. The analysis does not use the clock.
func (g *group) lastActivity() (latest time.Time) {
	for _, m := range g.members {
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
func (m *member) ignoresExpiry() bool {
	isOlder := func(v Version) bool { return v.Extensions < expiryIgnored }
	return m.Layout.Product == hostlayout.Incus && len(m.Versions) > 0 && !slices.ContainsFunc(m.Versions, isOlder)
}

// trusted returns the member from which others can take the certificate and its key: w,
// or one that has it in common with more members. nil if no directory has both.
func (g *group) trusted(w *member) *member {
	if w == nil {
		return nil
	}
	whole := lists.Where(append([]*member{w}, g.members...), func(m *member) bool { return len(m.unloadable("cluster")) == 0 })
	if len(whole) == 0 {
		return nil
	}
	return slices.MaxFunc(whole, func(a, b *member) int {
		return cmp.Or(g.sharing(a)-g.sharing(b), rank.Int(a.Layout.clusterCertificate() != "")-rank.Int(b.Layout.clusterCertificate() != ""))
	})
}

// sharing counts the members that have the certificate of m too.
func (g *group) sharing(m *member) int {
	own := m.Layout.clusterCertificate()
	return len(lists.Where(g.members, func(o *member) bool { return own != "" && o != m && o.Layout.clusterCertificate() == own }))
}

// strangers are the members that are refused by w and those that it trusts.
func (g *group) strangers(w *member) []*member {
	from := g.trusted(w)
	if from == nil || from.Layout.clusterCertificate() == "" {
		return nil
	}
	return lists.Where(g.members, func(m *member) bool {
		own := m.Layout.shared() // without a fingerprint if it is damaged
		differs := own.File != "" && own.Fingerprint != from.Layout.clusterCertificate()
		return m != from && m.isStarted() && (differs || len(m.unloadable("cluster")) > 0)
	})
}

// unloadable returns what is empty or damaged of a pair of certificate and key.
func (m *member) unloadable(pair string) []string {
	return lists.Where(m.Layout.Unloadable(), func(file string) bool {
		return strings.TrimSuffix(path.Base(file), path.Ext(file)) == pair
	})
}

// selfMade is how long at least the certificates are valid that the daemons make for
// themselves: ten years. Others are renewed, or forgotten.
const selfMade = 9 * 365 * 24 * time.Hour

// mayRunOut returns the certificate of the cluster if it is one that somebody has to
// renew: a short-lived one, or any in its last year.
func (g *group) mayRunOut(w *member) (hostlayout.Certificate, bool) {
	from := g.trusted(w)
	if from == nil || len(g.members) < 2 {
		return hostlayout.Certificate{}, false
	}
	c := from.Layout.shared()
	return c, !c.Until.IsZero() && (c.Until.Sub(c.Since) < selfMade || c.Until.Before(g.lastActivity().AddDate(1, 0, 0)))
}
