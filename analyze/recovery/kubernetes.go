package recovery

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Kubernetes hosts are pods of stateful sets.
const Kubernetes Kind = "kubernetes"

type onKubernetes struct{}

var (
	_ prober         = onKubernetes{}
	_ volumeProvider = onKubernetes{}
)

func (onKubernetes) kind() Kind { return Kubernetes }

func (onKubernetes) Traits() traits                 { return traits{hasPods: true} }
func (onKubernetes) HasPrograms(*Host) bool         { return false }
func (onKubernetes) markers(fs.FS, string) []string { return nil }

func (onKubernetes) derivedFrom(h *Host) string {
	if o := h.operator(); o != nil {
		return o.title()
	}
	return prose.If(h.inBlocks(), "KubeBlocks")
}

func (onKubernetes) notes(h *Host) (notes []string) {
	if note := h.selfRecoveryNote(); note != "" {
		notes = append(notes, note)
	}
	if h.claim().namespace == "" {
		notes = append(notes, "The namespace is not known, so kubectl uses that of your current context. To name it, add --namespace.")
	}
	if h.inBlocks() {
		notes = append(notes, "To start a server under KubeBlocks, the commands delete and recreate pods. The volumes are kept.")
	}
	return notes
}

var podVolumes = []*regexp.Regexp{
	regexp.MustCompile(`(?:^|/)([^/]*pvc-[0-9a-f]{8}[^/]*)(?:/mount)?(?:/|$)`),
	regexp.MustCompile(`(?:^|/)pods/[0-9a-f-]{36}/volumes/[^/]+/([^/]+)(?:/mount)?(?:/|$)`),
	regexp.MustCompile(`(?:^|/)((?:[a-z0-9-]+-)?(?:data|storage|datadir)-[a-z0-9-]+-[0-9]+)(?:/|$)`),
	regexp.MustCompile(`(?:^|/)(` + openStackTemplate + `-[a-z0-9-]+-galera-[0-9]+)(?:/|$)`),
	regexp.MustCompile(`(?:^|/)claims/([a-z0-9-]+_[a-z0-9.-]+-[0-9]+)(?:/|$)`), // where collect mounts NAMESPACE_CLAIM
}

func (onKubernetes) volumes() []*regexp.Regexp { return podVolumes }

func (onKubernetes) recognise(fs.FS, string) (string, bool) { return "", false }

func (onKubernetes) locate(h *Host, below string) {
	if _, ok := h.operator().(openStackOperator); ok { // also if the copy is of the data directory alone
		below = openStackData
	}
	h.Data, h.Mount = path.Join(volumeRoot, below), volumeRoot
}

func (onKubernetes) lines(h *Host, a Instruction, s *Session) []command { return h.podLines(a, s) }

// Stopped also needs the claim, because another cluster or namespace would lack the pod too.
func (onKubernetes) Stopped(h *Host) Guard {
	hasNoPod := listsNothing(shell.Cmd(h.kubectl()+Line(" get pod %s", h.claim().pod), "--ignore-not-found -o name"))
	hasClaim := shell.Pipe(shell.Cmd(h.kubectl()+Line(" get pvc %s -o name", h.claim().volume())), shell.Cmd("grep -q ."))
	return Guard{Code: shell.And(hasNoPod, hasClaim)}
}

func (onKubernetes) bare(h *Host) bool {
	return h.operator() == nil || !h.operator().recoversPosition()
}
func (onKubernetes) own(*Host) string       { return "" }
func (onKubernetes) remote() bool           { return true }
func (onKubernetes) together() bool         { return true }
func (onKubernetes) sealed() bool           { return false } // its definition can be changed
func (onKubernetes) serverPaths(*Host) bool { return false } // a helper pod sees the volume, not what the server's pod has
func (onKubernetes) managed(h *Host) bool   { return h.operator() != nil }
func (onKubernetes) numbered() bool         { return true }

// volumeRoot is where helper pods mount the volume of a node.
const volumeRoot = "/volume"

// pods are those of a stateful set that run: count of them, from a number on.
type pods struct{ from, count int }

// inServer begins a command line that runs in the container of the server. The
// pods of operators have others beside it.
func (h *Host) inServer(verb string) string {
	line := h.kubectl() + Line(" "+verb+" %s", h.claim().pod)
	if name := h.serverContainer(); name != "" {
		line += Line(" -c %s", name)
	}
	return line
}

// FlushData returns the command that writes the files of a running server to their disk.
func (h *Host) FlushData() string {
	switch {
	case h.Remote():
		return h.inServer("exec") + " -- sync"
	case h.Mount != "": // the host does not have that path
		return "sync"
	}
	return Line("sync -f %s", h.Data) + " || sync"
}

// podStatement runs SQL in the server's container. option is the client's option that takes it.
func (h *Host) podStatement(option, text string) shell.Code {
	statement := h.statement(option, text)
	if o := h.operator(); o != nil && o.statement(h, option, text) != statement { // it has a login of its own
		return shell.Via(h.inServer("exec")+" --", o.statement(h, option, text))
	}
	if !h.logsInAsRoot() {
		return shell.Via(h.inServer("exec")+" --", statement)
	}
	return shell.Via(pipePassword, shell.Via(h.inServer("exec")+" -i --", statement))
}

// Ordinal is the number of the pod in its stateful set: a pod starts after those
// with lower numbers, or together with them.
func (h *Host) Ordinal() int { return ordinal(h.claim().pod) }

// kubectl begins a command line in the namespace of the host.
func (h *Host) kubectl() string {
	if n := h.claim().namespace; n != "" {
		return h.options.Kubectl() + Line(" -n %s", n)
	}
	return h.options.Kubectl()
}

// patch is a command that changes the specification of a resource.
func (h *Host) patch(kind, name string, spec Object) shell.Code {
	return shell.Via(h.kubectl()+Line(" patch %s %s --type=merge -p", kind, name), Object{"spec": spec}.word())
}

// scale is a command that sets the number of pods of the host's stateful set.
func (h *Host) scale(replicas int) shell.Code {
	return shell.Cmd(h.kubectl() + Line(" scale sts %s --replicas=%d", h.claim().set, replicas))
}

// runOnly lets the stateful set run these pods, and no others.
func (h *Host) runOnly(s *Session, these pods) []command {
	h.notePodRange(s, these)
	if h.claim().ownSet() { // no step ever changes its first ordinal
		return only(h.RetainingClaims(h.scale(these.count)))
	}
	return only(h.RetainingClaims(h.patch("sts", h.claim().set, PodRange(these.from, these.count))))
}

// notePodRange states the consequences of a command that limits the host's stateful set to some pods.
func (h *Host) notePodRange(s *Session, kept pods) {
	s.alsoStops(func(other *Host) bool {
		isKept := kept.from <= other.Ordinal() && other.Ordinal() < kept.from+kept.count
		return other.Kind.HasPods() && other.claim().set == h.claim().set && !isKept
	})

	if kept.from > 0 {
		s.leaves(h.firstOrdinal(s))
	} else if kept.count > 0 {
		s.removes(h.firstOrdinal(s))
	}
}

// firstOrdinal is the setting that leaves out the lower pods. Its removal has to raise the size too, or the higher ones would stop.
func (h *Host) firstOrdinal(s *Session) step.Leftover {
	set := h.claim().set
	size := slices.Max(append(h.ordinalsAmong(s.servers), h.Ordinal(), h.replicas(s.All)-1)) + 1
	return step.Leftover{Setting: "spec.ordinals.start", Owner: set, Remedy: h.patch("sts", set, PodRange(0, size)).Line(), IsProbed: true}
}

// podLines words an action for a pod whose volume a node directory is.
func (h *Host) podLines(a Instruction, s *Session) []command {
	c, running := h.claim(), s.running
	if (a.Op == Start || a.Op == Bootstrap) && a.Text != "" {
		note := analyze.Task("put ") + a.Text + Line(" into the configuration of %s, for this start only", c.pod)
		a.Text = ""
		return append(simple(Printable(note)), h.podLines(a, s)...)
	}
	if h.inBlocks() && slices.Contains([]Op{Stop, Disable, Bootstrap, Start, Restart}, a.Op) {
		if s.started == nil {
			s.started = h.blockLines(a.Op, s)
		}
		return s.started
	}
	stopped, operator := running[c.set], h.operator()
	hasSurvivors := len(h.ordinalsAmong(s.Survivors)) > 0
	switch a.Op {
	case Stop, Disable:
		if hasSurvivors {
			return h.StopBeside(s)
		}

		running[c.set] = pods{}
		h.notePodRange(s, pods{})

		// A set that starts its pods one by one does not stop them while two are not
		// ready, as after a crash of all: measured with 1.34. So they are deleted once
		// the set wants none. That waits until they are gone: a server that is still
		// stopping writes its state files once more.
		pause := h.scale(0)
		if operator != nil {
			pause = operator.Pause(h, s)
		}
		if h.needsPeerName() && slices.ContainsFunc(s.All, func(a Instruction) bool { return a.Op == Bootstrap }) {
			pause = shell.And(h.testPodNames(), pause)
		}
		return only(h.RetainingClaims(shell.And(pause, h.gone(h.stoppedPods(s.Alike)))))
	case Bootstrap:
		if operator != nil {
			return operator.bootstrap(h, s)
		}
		if hasSurvivors {
			return h.StartBeside(s)
		}

		running[c.set] = pods{ordinal(c.pod), 1}
		if h.needsPeerName() {
			h.notePodRange(s, running[c.set])
			return only(h.RetainingClaims(h.withPeerName(s, h.patch("sts", c.set, PodRange(h.Ordinal(), 1)))))
		}
		return h.runOnly(s, running[c.set])
	case Start:
		_, isPaused := running[c.set]
		if h.StartsAllAtOnce() || operator != nil && !isPaused && !h.isOperatorSuspended() {
			return nil // it starts all pods
		}
		if hasSurvivors || !isPaused && !c.ownSet() { // without a stop, other pods may serve
			return h.StartBeside(s)
		}
		if s.started != nil && s.set == c.set {
			return s.started
		}
		s.set = c.set
		now := pods{0, max(stopped.from+stopped.count, h.replicas(s.Alike))}
		running[c.set] = now
		s.started = h.runOnly(s, now)
		return s.started
	case Restart:
		return simple(h.kubectl() + Line(" delete pod %s", c.pod))
	case Settle:
		if operator != nil {
			return operator.settle(h, s)
		}
		return nil
	case Enable:
		return nil
	case Query, Check:
		return only(answered(a, h.podStatement("-e", a.Text), h.inServer("logs")))
	case Run:
		if a.usesHelper {
			s.define = h.serverPod()
			return []command{behindGuards(a, a.Code)}
		}
		return only(a.ownCode())
	case Recover:
		s.define = h.serverPod()
		return inVolume(a, Line("as_server %s", c.volume()))
	case Clone:
		return only(piped(a, a.Source.inClaim(s), h.inClaim(s)))
	}
	return inVolume(a, h.inClaim(s))
}

// Printable removes control characters from a text for a comment, which ends with its line.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return -1
	}, text)
}

// newVolume deletes the claim of a pod and keeps its volume. The other pods of
// the set serve meanwhile.
func (onKubernetes) newVolume(h *Host) Action {
	c, k := h.claim(), h.kubectl()
	volume := c.volume()
	deleteConfig := prose.If(h.hasMariadbOperator(), "%s", k+Line(" delete pvc %s --ignore-not-found --wait=false", configTemplate+"-"+c.pod))
	var joins shell.Code
	if h.Program().IsGalera && !h.Managed() { // on an empty volume nothing else prevents a bootstrap
		joins = orStop(h.PodsJoin(), podsBootstrap)
	}
	return Action{
		Host: h, Why: "the node starts with an empty volume and receives a full state transfer from a running member. The old volume is kept",
		Code: shell.And(
			joins,
			shell.Via(k+" patch pv $("+k+Line(" get pvc %s -o jsonpath='{.spec.volumeName}') -p", volume),
				Object{"spec": Object{"persistentVolumeReclaimPolicy": "Retain"}}.word()),
			shell.Cmd(deleteConfig), // see bootstrapFile
			shell.Cmd(k+Line(" delete pvc %s --wait=false", volume)),
			shell.Cmd(k+Line(" delete pod %s", c.pod))),
	}.RunWith(step.Saves | step.Stops | step.MayReplace)
}

// gone deletes pods and waits until they are gone. A pod of a machine that is off
// stays until somebody says that it may go: kubernetes/website
// docs/tasks/run-application/force-delete-stateful-set-pod.md.
func (h *Host) gone(pods []string) shell.Code {
	remove := shell.Cmd(h.kubectl() + " delete pod --ignore-not-found --timeout=15m").With(lists.Map(pods, Quote)...)
	return shell.Or(remove, shell.Group(fail("a pod still exists: if its machine is permanently off, add --force")))
}

// siblings are the pods of the host's stateful set that actions are for.
func (h *Host) siblings(actions []Instruction) []string {
	var out []string
	for _, a := range actions {
		if c := a.Host.claim(); a.Host.Kind == h.Kind && c.set == h.claim().set && !slices.Contains(out, c.pod) {
			out = append(out, c.pod)
		}
	}
	slices.Sort(out)
	return out
}

// inClaim returns the start of a command that runs where the volume of the pod is mounted.
func (h *Host) inClaim(s *Session) string { return s.inVolume(h.helper(), h.claim().volume()) }

// volume is for scripts, which look at the files before and after each command.
func (onKubernetes) volume(h *Host) *analyze.Volume {
	claim, pod, kept := h.claim().volume(), h.claim().pod, h.Mount
	if h.Mounted() {
		kept = h.spared()
	}
	return &analyze.Volume{
		Helper: h.scriptHelpers().Block(), Within: Line("in_volume %s", claim), Kept: path.Join(kept, Aside),
		Server: h.kubectl() + Line(" get pvc %s -o name | grep -q . && ", claim) +
			h.kubectl() + Line(" get pod %s --ignore-not-found -o %s", pod, "jsonpath="+h.podState()),
	}
}

// podState is the template for "NAME RESTARTS:REASON READY". The server's container has a reason only while it does not run.
func (h *Host) podState() string {
	which := "*"
	if name := h.serverContainer(); name != "" {
		which = `?(@.name=="` + name + `")`
	}

	field := func(name string) string { return "{.status.containerStatuses[" + which + "]." + name + "}" }
	return "{.metadata.name} " + field("restartCount") + ":" + field("state.waiting.reason") + field("state.terminated.reason") +
		` {.status.conditions[?(@.type=="Ready")].status}`
}

func (onKubernetes) probe(h *Host, p *analyze.Probe) {
	p.Log = h.inServer("logs") + " --tail=500"
	p.Leftovers = h.ListLeftovers().Line()
	if h.hasMariadbOperator() {
		p.ResumeOperator = MariadbOperator{}.resume(h).Line()
	}
	if h.Program().IsGalera && !h.Managed() {
		p.Startable = UnlessRefused(shell.Cmd("true"), RequirePassword(h.podTemplate())).Line()
	}
}

// podTemplate prints the containers of the host's stateful set as JSON.
func (h *Host) podTemplate() shell.Code {
	return shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.spec.template.spec.containers}'")
}

func (onKubernetes) Ask(h *Host, sql string) shell.Code { return h.podStatement("-NBe", sql) }

// An Object is one of JSON.
type Object map[string]any

// String returns the object as JSON, with its keys sorted.
func (o Object) String() string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(o); err != nil {
		return err.Error() // there is nothing in it that cannot be encoded
	}
	return strings.TrimSpace(b.String())
}

// indented returns the object as JSON, with one key on each line.
func (o Object) indented() string {
	var b bytes.Buffer
	_ = json.Indent(&b, []byte(o.String()), "  ", "  ") // it is valid
	return b.String()
}

// word returns the object as one word of a shell.
func (o Object) word() shell.Code {
	line := Quote(o.String())
	if len(line) <= shell.Width {
		return shell.Cmd(line)
	}
	return shell.Layouts(line, Quote(o.indented()))
}

// RetainingClaims guards code that changes the size or the ordinals of the host's stateful set.
// It fails unless the claim retention policy can be read and keeps the claims: with whenScaled:
// Delete, Kubernetes deletes the claim of every pod that the set no longer has (kubernetes/website
// docs/concepts/workloads/controllers/statefulset.md, "PersistentVolumeClaim retention").
func (h *Host) RetainingClaims(code shell.Code) shell.Code {
	where := "kubectl edit sts"
	if _, ok := h.operator().(MariadbOperator); ok {
		where = "spec.storage.pvcRetentionPolicy"
	}
	policy := shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.spec.persistentVolumeClaimRetentionPolicy.whenScaled} {.kind}'")
	refuse := fail("STOP: scaling would delete the volumes. Set whenScaled to Retain first (" + where + ")")

	// Older releases have no such policy. The kind tells that from an empty answer.
	isKept := shell.Case(`"$policy"`, shell.Branch{Pattern: "Retain* | ' StatefulSet'"}, shell.Branch{Pattern: "*", Code: refuse})
	return shell.And(shell.Capture("policy", policy), isKept, code)
}
