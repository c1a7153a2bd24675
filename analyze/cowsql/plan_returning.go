package cowsql

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/shell"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// revokeCertificates keeps servers that return with their old directories away from a recovered Incus cluster. No term
// does that: a majority of the old voters learns it from the first rejection, and can win the next one. But Incus takes
// Raft connections only from members whose server certificate it trusts (lxc/incus internal/server/cluster/tls.go tlsCheckCert).
func revokeCertificates(base *member, servers []cowsql.Server) []recovery.Action {
	h := base.host()
	if base.Layout.Product != hostlayout.Incus || !h.UsesSystemd() {
		return nil
	}
	addresses := lists.Map(servers, func(s cowsql.Server) string { return recovery.SQL("%s", s.Address) })
	query := "SELECT fingerprint FROM certificates JOIN nodes USING (name) WHERE type = 2 AND address IN (" + strings.Join(addresses, ", ") + ")"
	code := shell.And(
		shell.Cmd("incus admin waitready --timeout=300"),
		shell.Capture("c", shell.Cmd("incus admin sql global", recovery.Quote(query))),
		shell.Pipe(shell.Cmd(`echo "$c"`), shell.Cmd("grep -oE '[0-9a-f]{64}'"), shell.Cmd("xargs -rn1 incus config trust remove")))
	return []recovery.Action{do.Run{
		Code: code, Later: true, Does: "revoke the certificates of the lost members",
		Why: "keep their hosts off until this is done. Otherwise they can replace the recovered data with their own",
	}.On(h)}
}

// hasRevoked reports whether a recovery of m has left a server out, and removed its certificate. Such a server must not
// become a member again: the others reject its connections, so as a voter or the leader it takes the cluster down.
func (m *member) hasRevoked(s cowsql.Server) bool {
	// Certificates are matched to members by name, so a missing one alone proves nothing about a present member.
	_, last := m.configuration()
	if m.Layout.Product != hostlayout.Incus || last == nil || s.ID == m.ID || serverIn(last, s.ID) != nil {
		return false
	}

	// Old bundles and damaged databases show no certificate at all.
	areCertificatesKnown := slices.ContainsFunc(m.Versions, func(v Version) bool { return v.Certificate != "" })
	isListedWithoutOne := slices.ContainsFunc(m.Versions, func(v Version) bool { return v.Address == s.Address && v.Certificate == "" })
	return areCertificatesKnown && isListedWithoutOne
}
