package checks

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkCertificate reports a replication certificate that had expired by the time of the
// cluster's last activity. Open connections outlive it, so it shows only at the next start.
func checkCertificate(g *state.Comparison, m *state.Model) check.Problems {
	c := m.Certificate
	if c == nil || !c.Until.Before(lastActivity(g)) {
		return nil
	}
	day := c.Until.Format(time.DateOnly)
	p := check.New("LWG093", m.Name(), m.Whole(c.File, "valid until "+c.Until.Format(time.RFC3339)),
		"The certificate %s expired on %s. A bootstrap succeeds, but no node can join.", c.File, day).With(check.OutsideData)
	if len(g.Nodes) == 1 || logsShowExpiry(g) { // then the quoted line leads the answer
		return check.Problems{p}
	}
	p.Remedy = "Renew the TLS certificate for replication, and its CA if that has expired too."
	p.Remedy += prose.If(slices.ContainsFunc(g.Nodes, (*state.Model).IsUp), analyze.ReloadCertificates)
	p.RestartFix = p.Remedy
	p.OnlyBlocksStart, p.BlocksJoiners = true, true
	p.Lead = "The TLS certificate for replication expired on " + day + "."
	return check.Problems{p}
}

// logsShowExpiry reports whether a failed start has logged the same fault. Any other cause leaves the certificate to be renewed.
func logsShowExpiry(g *state.Comparison) bool {
	return slices.ContainsFunc(g.Nodes, func(m *state.Model) bool {
		last := m.Node.Observed.Last
		return last != nil && last.Cause != nil && last.Cause.ID == "certificate-expired"
	})
}

// lastActivity returns the latest time that a log, a state file or a host shows. The analysis does not use the clock.
func lastActivity(g *state.Comparison) (latest time.Time) {
	for _, m := range g.Nodes {
		if last := m.Node.Observed.Last; last != nil && last.End.After(latest) {
			latest = last.End
		}
		if m.StateModified.After(latest) {
			latest = m.StateModified
		}
		if read := m.Node.Observed.Facts.ReadAt(); read.After(latest) { // a server can run for months without a line
			latest = read
		}
	}
	return latest
}
