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

// revokeCertificates keeps servers that return with their old directories away from a recovered cluster. No term does that: a majority
// of the old voters learns it from the first rejection, and can win the next one. But Incus and LXD take Raft connections only from
// members whose server certificate they trust (lxc/incus internal/server/cluster/tls.go and canonical/lxd lxd/cluster/tls.go, tlsCheckCert).
func revokeCertificates(base *state.Member, servers []cowsql.Server) []recovery.Action {
	h := base.Host()
	if !base.IsIncusOrLXD() || !h.UsesSystemd() && !h.Kind.UsesSnaps() {
		return nil
	}

	addresses := strings.Join(lists.Map(servers, func(s cowsql.Server) string { return recovery.SQL("%s", s.Address) }), ", ")
	query := func(admin, rows, kind string) shell.Code {
		return shell.Cmd(admin+" sql global", recovery.Quote(rows+" JOIN nodes USING (name) WHERE type = "+kind+" AND address IN ("+addresses+")"))
	}
	const certificates = "SELECT fingerprint FROM certificates"
	admin, client, list := "incus admin", "incus", query("incus admin", certificates, "2")
	if base.Layout.Product == hostlayout.LXD { // 5.21 has moved them to another table (lxd/db/cluster/identities.go)
		admin, client = "lxd", "lxc --force-local"
		list = shell.Or(query(admin, certificates, "2").With("2>/dev/null"), query(admin, "SELECT identifier FROM identities", "3"))
	}

	code := shell.And(
		shell.Cmd(admin+" waitready --timeout=300"),
		shell.Capture("c", list),
		shell.Pipe(shell.Cmd(`echo "$c"`), shell.Cmd("grep -oE '[0-9a-f]{64}'"), shell.Cmd("xargs -rn1 "+client+" config trust remove")))
	revoke := do.Run{
		Code: code, Later: true, Does: "revoke the certificates of the lost members",
		Why: "keep their hosts off until this is done. Otherwise they can replace the recovered data with their own",
	}.With(step.Commits).On(h)
	revoke.NeedsServer = true
	return []recovery.Action{revoke}
}
