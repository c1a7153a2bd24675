package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A lostPair is a certificate and its key that a daemon cannot load, and that no member
// with the same one can give it.
type lostPair struct {
	*state.Member
	Pair  string   // "server" of server.crt and server.key
	Files []string // what is empty or damaged of them
}

// lostPairs are those without which the daemons of the given members end, w being the one
// whose data counts.
func lostPairs(g *state.Group, w *state.Member) (out []lostPair) {
	given := strangers(g, w) // get the certificate of the cluster
	for _, m := range g.Members {
		for _, pair := range []string{"cluster", "server"} {
			files := unloadable(m, pair)
			if len(files) > 0 && m.IsStarted() && !(pair == "cluster" && slices.Contains(given, m)) {
				out = append(out, lostPair{m, pair, files})
			}
		}
	}
	return out
}

// checkKeyPairs replaces the pairs that a daemon cannot load; checkApplicationStart reports
// them. The other members know a host by its certificate, so that only one without others
// may get a new one. That of the cluster is the same on all.
func checkKeyPairs(g *state.Group, w *state.Member) (found check.Problems) {
	lost := lostPairs(g, w)
	if len(lost) == 0 {
		return nil
	}
	title := fmt.Sprintf("Replace %s of %s", path.Base(lost[0].Files[0]), prose.Join(lists.Distinct(lost, lostPair.Name)))
	alone := g.Reference != nil && len(g.Reference.Servers) == 1
	var renewed *state.Member // has the new pair of the cluster, which all get
	for _, p := range lost {
		var fix []recovery.Action
		copyPair := func(pair, from string) []recovery.Action {
			return []recovery.Action{p.run(analyze.Task(fmt.Sprintf("Copy %s of %s into %s.", pair, from, p.dir())), "it is the same on all members")}
		}
		switch {
		case alone || p.Pair != "cluster":
			fix = p.replace(alone)
		case len(g.Absent) > 0:
			fix = copyPair("cluster.crt and cluster.key", g.Called(g.Absent[:1])[0])
		case renewed == nil:
			renewed = p.Member
			fix = p.renew("no member has the complete pair any more. A new pair works if all members share it; " +
				"remote clients must then accept the new certificate")
		default:
			fix = copyPair("the new cluster.crt and cluster.key", renewed.Name())
		}
		found = append(found, unreported(p.Member, p.Files...).FixedBy(fix...).Titled(title))
	}
	return found
}

// dir is where the pair lies on the host.
func (p lostPair) dir() string { return path.Dir(p.Live(p.Host(), p.Files[0])) }

// run is a command on the host, because the daemon ends without the pair.
func (p lostPair) run(text, why string) recovery.Action {
	return do.Run{Text: text, Why: fmt.Sprintf("an empty %s stops the daemon; %s", path.Base(p.Files[0]), why)}.With(step.Edits).On(p.Host())
}

// renew makes a new pair, as canonical/microk8s does in
// microk8s-resources/actions/common/utils.sh init_cluster. All programs take the first
// name in it for that of the server (canonical/go-dqlite app/tls.go, lxc/incus
// internal/server/cluster/tls.go).
func (p lostPair) renew(why string) []recovery.Action {
	file := path.Join(p.dir(), p.Pair)
	line := p.run(recovery.Line(
		"openssl req -x509 -newkey rsa:4096 -sha256 -days 3650 -nodes -subj /CN=k8s -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -keyout %s -out "+
			"%s", file+".key", file+".crt"), why)
	line.To = file + ".crt"
	return []recovery.Action{do.SetAside{Path: line.To, Why: "a new one replaces it"}.On(p.Host()), line}
}

func (p lostPair) replace(alone bool) []recovery.Action {
	switch product := p.Layout.Product; {
	case alone && p.Pair == "server" && slices.Contains([]string{hostlayout.Incus, hostlayout.LXD}, product):
		// lxc/incus shared/tls/cert.go FindOrGenCert
		why := fmt.Sprintf(
			"an empty %s stops the daemon, which generates a new pair if either file is missing. "+
				"Remote clients must then accept the new certificate", path.Base(p.Files[0]))
		return []recovery.Action{do.SetAside{Path: p.Live(p.Host(), p.Files[0]), Why: why}.On(p.Host())}
	case alone && product == hostlayout.MicroK8s:
		return p.renew("only this host uses the pair, so a new one works")
	}
	return []recovery.Action{p.run(analyze.Task(fmt.Sprintf(
		"Restore %s.crt and %s.key in %s from a backup of this host.", p.Pair, p.Pair, p.dir())), "the other members identify this host by the old pair")}
}
