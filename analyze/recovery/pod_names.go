package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// By default a headless service has names only for Ready pods. Galera aborts if no name of its cluster address resolves
// (codership/galera gcomm/src/gmcast.cpp, GMCast::connect_precheck), and that start resets the seqno in grastate.dat.
// publishNotReadyAddresses alone leaves a race: the name appears only after the container has started.
// So a placeholder pod holds the name of another member until the first pod is Ready. The service stays as it is.

const placeholderNote = "A temporary pod holds a name in the headless service meanwhile, with or without publishNotReadyAddresses. " +
	"A failed start resets the seqno: repeat the stop and this node's steps before another"

func (h *Host) needsPeerName() bool {
	return h.Kind.HasPods() && h.Program().IsGalera && !h.Managed() && !h.claim().ownSet()
}

// BootstrapProvidesName reports whether starts failed on the name of a member's pod, and the commands have a placeholder that makes one resolve.
func BootstrapProvidesName(c *analyze.Cluster, f analyze.StartFailure, commands []analyze.Command) bool {
	if !slices.ContainsFunc(commands, func(x analyze.Command) bool { return x.Spec.Traits.Has(step.ProvidesName) }) {
		return false
	}

	failed := lists.Where(c.Nodes, func(n *analyze.Node) bool {
		return n.Status != nil && n.Status.Cause != nil && n.Status.Cause.Fix == f.Fix
	})
	needsFix := func(n *analyze.Node) bool {
		// No placeholder helps if the cluster address names other hosts.
		isQuoted := func(member *analyze.Node) bool { return strings.Contains(n.Status.Cause.Quote, "://"+member.Name+".") }
		return !strings.HasSuffix(n.Status.Cause.ID, "name-unresolved") || !slices.ContainsFunc(c.Nodes, isQuoted)
	}
	return len(failed) > 0 && !slices.ContainsFunc(failed, needsFix)
}

// ifServiceIsHeadless runs code if the set's service is headless. Without such a service, the members have other names.
func (h *Host) ifServiceIsHeadless(code shell.Code) shell.Code {
	name := shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.spec.serviceName}'")
	settings := shell.Cmd(h.kubectl()+` get service "${service:-none}" --ignore-not-found`, "-o jsonpath='{.spec.clusterIP}'")
	return shell.And(shell.Capture("service", name), shell.Capture("dns", settings), shell.Or(shell.Cmd(`[ "$dns" != None ]`), shell.Group(code)))
}

func (h *Host) placeholderName() string { return h.claim().set + "-lastwrite-name" }

// peer returns the pod whose name the placeholder takes: one that the plan starts later, if there is one.
func (h *Host) peer(s *Session) (c claim, isPlanned bool) {
	for _, a := range s.All {
		if a.Op == Start && a.Host.claim().set == h.claim().set && a.Host.Ordinal() != h.Ordinal() {
			return a.Host.claim(), true
		}
	}

	if h.Ordinal() == 0 {
		return h.claim().numbered(1), false
	}
	return h.claim().numbered(0), false
}

// createPlaceholder fills a manifest from the stateful set. The pod ends by itself, so an interrupted step leaves nothing that gets traffic for long.
func (h *Host) createPlaceholder(peer claim, hasClaim bool) shell.Code {
	server := h.newPodFunction().server
	lines := []string{
		"apiVersion: v1", "kind: Pod", "metadata:", " name: " + h.placeholderName(), " labels: {.spec.template.metadata.labels}",
		"spec:", " hostname: " + peer.pod, " subdomain: {.spec.serviceName}",
		" restartPolicy: Never", " activeDeadlineSeconds: 300", " terminationGracePeriodSeconds: 1",
	}
	for _, field := range []string{"securityContext", "serviceAccountName", "imagePullSecrets", "nodeSelector", "tolerations"} {
		lines = append(lines, " "+field+": {.spec.template.spec."+field+"}")
	}

	// The claim, which it does not mount, puts it on the peer's machine. On that of the first pod, an anti-affinity would keep that one out.
	if hasClaim {
		lines = append(lines, " volumes:", " - name: peer", "   persistentVolumeClaim:", "    claimName: "+peer.volume())
	}

	lines = append(lines, " containers:", " - name: name", "   command: [sleep, 5m]")
	for _, field := range []string{"image", "securityContext", "resources"} {
		lines = append(lines, "   "+field+": {.spec.template.spec."+server+field+"}")
	}

	template := shell.Layouts(Quote(strings.Join(lines, `{"\n"}`)), Quote("\n"+strings.Join(lines, "\n")))
	manifest := template.Between(h.kubectl()+Line(" get sts %s -o jsonpath=", h.claim().set), "")
	return shell.Pipe(manifest, shell.Cmd(h.kubectl()+" create -f -"))
}

// testPodNames precedes the stop of all pods: the bootstrap has to read the service, and may have to create a pod.
func (h *Host) testPodNames() shell.Code {
	return h.ifServiceIsHeadless(shell.Cmd(h.kubectl() + " auth can-i create pods >/dev/null"))
}

// withPeerName wraps the start of the first pod.
func (h *Host) withPeerName(s *Session, start shell.Code) shell.Code {
	peer, isPlanned := h.peer(s)
	k, placeholder := h.kubectl(), h.placeholderName()
	remove := shell.Cmd(k + Line(" delete pod %s --ignore-not-found", placeholder))

	// The pod's own /etc/hosts lacks this short form, so the answer comes from DNS.
	resolves := shell.Cmd(k+Line(" exec %s -c name -- timeout 90", placeholder),
		`sh -c 'until getent hosts "$0"; do sleep 1; done'`, Quote(peer.pod)+`."$service"`)
	hold := shell.And(remove, h.createPlaceholder(peer, isPlanned),
		shell.Cmd(k+Line(" wait pod %s --for=condition=Ready --timeout=2m", placeholder)), resolves)

	// It has the labels of a server, so it must be gone when clients return. Galera resolves the names once, at its start.
	state := shell.Pipe(shell.Cmd(k+Line(" get pod %s --ignore-not-found", h.claim().pod),
		"-o jsonpath='{.status.containerStatuses[*].ready}:{.status.containerStatuses[*].restartCount}'"), shell.Cmd("grep -qE '^(true ?)+:|[1-9]'"))
	await := shell.Loop(shell.Cmd("for i in $(seq 60)"), shell.Seq(shell.Cmd("sleep 2"), shell.And(state, shell.Cmd("break"))))

	return shell.And(h.ifServiceIsHeadless(shell.Or(hold, shell.Group(shell.Seq(remove, shell.Cmd("false"))))), start,
		shell.Or(shell.Cmd(`[ "$dns" != None ]`), shell.Group(shell.Seq(await, remove))))
}
