package plans

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// revokeCertificates keeps servers that return with their old directories away from a recovered Incus cluster. No term
// does that: a majority of the old voters learns it from the first rejection, and can win the next one. But Incus takes
// Raft connections only from members whose server certificate it trusts (lxc/incus internal/server/cluster/tls.go tlsCheckCert).
func revokeCertificates(base *state.Member, servers []cowsql.Server) []recovery.Action {
	h := base.Host()
	if base.Layout.Product != hostlayout.Incus || !h.UsesSystemd() {
		return nil
	}
	addresses := lists.Map(servers, func(s cowsql.Server) string { return recovery.SQL("%s", s.Address) })
	query := "SELECT fingerprint FROM certificates JOIN nodes USING (name) WHERE type = 2 AND address IN (" + strings.Join(addresses, ", ") + ")"
	code := shell.And(
		shell.Cmd("incus admin waitready --timeout=300"),
		shell.Capture("c", shell.Cmd("incus admin sql global", recovery.Quote(query))),
		shell.Pipe(shell.Cmd(`echo "$c"`), shell.Cmd("grep -oE '[0-9a-f]{64}'"), shell.Cmd("xargs -rn1 incus config trust remove")))
	revoke := do.Run{
		Code: code, Later: true, Does: "revoke the certificates of the lost members",
		Why: "keep their hosts off until this is done. Otherwise they can replace the recovered data with their own",
	}.With(step.Commits).On(h)
	revoke.NeedsServer = true
	return []recovery.Action{revoke}
}
