package recovery

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/sieve"
)

// A Kind is how the servers of a host are run. The values are those of --host.
type Kind string

// environments are all kinds. A path that several know is of the last one.
func environments() []environment {
	return []environment{onSystemd{}, onPacemaker{}, onSnap{}, OnDocker, kollaHosts, OnPodman, kollaPodmanHosts, onKubernetes{}}
}

// An environment answers every question about the hosts of one Kind. Nobody else
// compares kinds: families ask the Host, which asks its environment. So another
// environment is a type that answers all of this, and its name in the list above.
type environment interface {
	kind() Kind
	Traits() traits

	// volumes are the paths by which copies of volumes are recognised. The first
	// group is the name of the volume, what follows the match lies in it.
	volumes() []*regexp.Regexp

	// recognise tells by the files of a copied host whether it is of this kind, and
	// the name that the server has there: see Recognise.
	recognise(host fs.FS, data string) (object string, ok bool)

	// markers are the files that recognise may have looked at.
	markers(host fs.FS, data string) []string

	// locate sets where the commands see the data directory, and where its volume
	// is mounted. Data is the usual directory of the product so far, below the path
	// of the copy below the root of its volume.
	locate(h *Host, below string)

	// lines words an action: how a server is stopped, held, started and asked, and how its files are changed.
	// It tells the session what else the commands stop, and which settings they leave or remove.
	lines(h *Host, a Instruction, s *Session) []command

	// Stopped asks the manager of the server whether that is down. With the zero Guard, the open files tell.
	Stopped(h *Host) Guard

	// Ask words a line that prints what the server answers to a statement, and
	// nothing else; "" where only a person can ask it.
	Ask(h *Host, sql string) shell.Code

	// derivedFrom names the software from whose source its commands were derived, "" if they were run on the real system.
	derivedFrom(h *Host) string

	// notes are what an operator has to know before the first command.
	notes(h *Host) []string

	// HasPrograms: the shell of the host has the server's files, options and programs.
	HasPrograms(h *Host) bool

	// Answers to what plans ask: see the methods of Host that have their names.

	bare(h *Host) bool
	remote() bool
	together() bool
	sealed() bool
	serverPaths(h *Host) bool
	managed(h *Host) bool
	newVolume(h *Host) Action
	own(h *Host) string

	// numbered: the commands see the server's files, but not its users by name.
	numbered() bool
}

// Some environments can do more.
type (
	containerEngine interface {
		readOnly(h *Host, script string) string
		Users(volume string) string
	}
	replayer       interface{ replay(h *Host) string }
	clientProvider interface{ client(h *Host) string }
	volumeProvider interface{ volume(h *Host) *analyze.Volume }
	prober         interface {
		probe(h *Host, p *analyze.Probe)
	}
)

func (h *Host) Environment() environment { return h.Kind.Environment() }

func (k Kind) Environment() environment {
	all := environments()
	return all[max(0, slices.IndexFunc(all, func(e environment) bool { return e.kind() == k }))]
}

// Kinds lists what --host takes.
func Kinds() []string {
	return lists.Map(environments(), func(e environment) string { return string(e.kind()) })
}

// anyVolume rejects most paths in one pass. An analysis asks for the same ones many times.
var anyVolume = sync.OnceValue(func() *sieve.Set {
	set := new(sieve.Set)
	for _, e := range environments() {
		for _, v := range e.volumes() {
			set.Rule(v.String())
		}
	}
	return set
})

// volumeOf tells from the path of a node directory what kind of host it comes
// from, the name of the volume, and the path below its root. It is Systemd where
// nothing points to anything else.
func volumeOf(dir string) (kind Kind, volume, below string) {
	dir = path.Clean(strings.ReplaceAll(dir, `\`, "/"))
	if anyVolume().Look([]byte(dir)).None() {
		return Systemd, "", ""
	}

	for _, e := range slices.Backward(environments()) {
		for _, v := range e.volumes() {
			if m := v.FindStringSubmatchIndex(dir); m != nil {
				return e.kind(), dir[m[2]:m[3]], dir[m[1]:]
			}
		}
	}
	return Systemd, "", ""
}

// A Host is a machine, container or pod that a node directory comes from.
type Host struct {
	Standalone bool // its server belongs to no cluster

	Node    string // the node's name in the report
	Kind    Kind
	Service Service
	Data    string // the live data directory, as the commands see it
	Mount   string // the mount point below which they see it, if they run where its volume is mounted
	Spared  string // a directory of the mount point that a state transfer neither sends nor deletes, "" if there is none
	Object  string // the volume, container or pod, where the evidence names it
	Address string // by which other hosts reach it; "" if it is the node's name
	Below   string // the directory in what was given by which the host is known, "" for the root of the node
	Live    string // the same on the host, "" if it is Data
	Labels  bool   // SELinux labels its files: new ones get those of their place
	Alone   bool   // only this host is stopped and started: the others keep serving

	Start     *nodestate.ContainerStart // of its container or pod, nil if that was not seen
	ImageSign string                    // a name in a copy that points to a container, if nothing says which kind

	unitArguments *[]string // see SetServerArguments; a slice would make hosts incomparable

	filterWord string // see withVolumeFilter

	Product string
	options HostOptions

	leftovers *analyze.Leftovers // see SetLeftovers

	Public *Host // the same host as it usually runs, if this one is closed to clients
}

// A Service says how a product is run.
type Service struct {
	Unit      string // systemd units that stop and start it, separated by spaces
	Sockets   string // units that would start it again
	Bootstrap string // the command that starts the first member, "" if it is an ordinary start
	Settle    string // the command from that start to the ordinary one, "" if there is nothing to do
	Waits     bool   // the start of the unit ends only when the whole cluster answers
	Snap      string // name of the snap, or of the service in it that has the database
	Home      string // the data directory of the package, where the usual one is that of the snap
	Owner     string // user and group of the data directory
	Client    string // the program that takes SQL, with its options
	Options   string // variable of the units' environment that holds options of the server
	Joined    Said   // of a server that is in its cluster, and has caught up

	// NewCluster is the option by which an ordinary start bootstraps, if there is no command for that.
	NewCluster string

	// StopBootstrap stops a server that Bootstrap started outside of any unit, "" if it starts none so.
	StopBootstrap string
	// Start and Stop are the commands of a server without a unit. The options of one start are appended to Start.
	Start, Stop string
}

// Bare reports whether the server is started without the script that asks the
// storage engine for its position first, as in a container.
func (h *Host) Bare() bool { return h.Environment().bare(h) }

// Remote reports whether the commands are typed on another machine than the one
// that has the files of the server.
func (h *Host) Remote() bool { return h.Environment().remote() }

// Together reports whether one command starts the servers of all hosts, in an
// order that nobody chooses. Only a Bootstrap starts one of them alone.
func (h *Host) Together() bool { return h.Environment().together() }

// Sealed reports whether the server has options from the time when its container
// was made: every start has them, and no file of the node names them.
func (h *Host) Sealed() bool { return h.Environment().sealed() }

// ServerPaths reports whether the commands see files under the paths that the
// server itself uses, as its options name them.
func (h *Host) ServerPaths() bool { return h.Environment().serverPaths(h) }

// Managed reports whether an operator writes the state files of the host's
// server and starts it: one command tells it which node has to be first.
func (h *Host) Managed() bool { return h.Environment().managed(h) }

// ElectsByFlag reports whether a manager starts all servers, and bootstraps the first that
// has safe_to_bootstrap: 1 with a seqno.
func (h *Host) ElectsByFlag() bool {
	_, byFlag := h.operator().(openStackOperator)
	return byFlag || h.Kind.HasAgent()
}

// NewVolume lets the server of a host start with an empty volume while others
// serve. It is for no host where the directory is emptied instead.
func (h *Host) NewVolume() Action { return h.Environment().newVolume(h) }

// Own is the command by which people in this environment bring a cluster back,
// beginning with this host; "" if there is none.
func (h *Host) Own() string { return h.Environment().own(h) }

// Mounted reports whether the data directory is the root of a volume: a mount
// point, which cannot be renamed.
func (h *Host) Mounted() bool { return h.Mount != "" && path.Clean(h.Data) == h.Mount }

// SetData notes the path that the server has for its data directory. It counts
// only where the commands see the same paths.
func (h *Host) SetData(dir string) {
	if !h.ServerPaths() {
		return
	}
	dir = path.Clean(dir)
	if h.Mounted() || h.Mount != "" && !strings.HasPrefix(dir, h.Mount+"/") {
		h.Mount = dir
	}
	h.Data = dir
}

// SetServerArguments notes what the unit or Pacemaker's resource passes to the server beside its option files: unquoted, in order,
// --defaults-* first, one word for each option. The caller leaves out secrets and the options of a bootstrap.
func (h *Host) SetServerArguments(words []string) {
	if len(words) > 0 {
		h.unitArguments = &words
	}
}

// traits are what plans may rely on in an environment. Code outside an environment's file asks for a trait, and compares no kinds.
type traits struct {
	IsPackaged    bool // the server runs from a package, with the option files and the start script of the host, and no agent
	usesSystemd   bool // systemd starts and stops it
	hasSnaps      bool // the host's shell has the snap command, and the programs of its products
	usesSnaps     bool // snapd starts and stops the server, also if its product has a package
	hasAgent      bool // the resource agent of a cluster manager starts it
	hasContainers bool // a container engine on the host starts it
	StartsByMount bool // its container is found by the volume that it mounts
	hasPods       bool

	Engine     string // the program that runs the container, if the image is the product's own
	optionFile string // the server's option file on the host, if the environment has its own
}

func (h *Host) Traits() traits { return h.Kind.Environment().Traits() }

// IsPackaged reports whether the server runs from a package, so that the option files of the host have all its options.
func (h *Host) IsPackaged() bool { return h.Traits().IsPackaged }

// UsesSystemd reports whether systemd starts and stops the servers of the host.
func (h *Host) UsesSystemd() bool { return h.Traits().usesSystemd }

// HasUnit reports whether systemd runs the server, under a known unit.
func (h *Host) HasUnit() bool { return h.UsesSystemd() && h.Service.Unit != "" }

// UsesSnaps reports whether snapd starts, stops and updates the servers.
func (k Kind) UsesSnaps() bool { return k.Environment().Traits().usesSnaps }

// HasAgent reports whether the resource agent of a cluster manager starts the servers.
func (k Kind) HasAgent() bool { return k.Environment().Traits().hasAgent }

// HasContainers reports whether a container engine on the host starts the servers.
func (k Kind) HasContainers() bool { return k.Environment().Traits().hasContainers }

// HasPods reports whether the servers run in pods.
func (k Kind) HasPods() bool { return k.Environment().Traits().hasPods }

// OptionFile returns the option file that the environment keeps on the host, without the leading slash; "" if it has none.
func (k Kind) OptionFile() string { return k.Environment().Traits().optionFile }

// HostOptions are what the operator, or collect, says about all hosts of a run. They reach NewHost by one way: as the text of
// analyze.Options.Host, which each node has as Node.Host. Collections and bundles store that text, so a new field goes at its end.
type HostOptions struct {
	Kind      Kind   // "" if the evidence decides
	Namespace string // of the pods
	Container string // of the database, if it is not the first of its pod
	Context   string // of kubectl, "" for the current one
}

// ParseHostOptions reads what HostOptions.String has written. A plain kind is such a text too.
func ParseHostOptions(text string) HostOptions {
	kind, rest, _ := strings.Cut(text, "/")
	namespace, rest, _ := strings.Cut(rest, "/")
	container, rest, _ := strings.Cut(rest, "/")
	context, _, _ := strings.Cut(rest, "/")
	context = strings.NewReplacer("%2F", "/", "%25", "%").Replace(context)
	return HostOptions{Kind: Kind(kind), Namespace: namespace, Container: container, Context: context}
}

func (o HostOptions) String() string {
	context := strings.NewReplacer("/", "%2F", "%", "%25").Replace(o.Context) // only this name may have a slash
	return strings.TrimRight(strings.Join([]string{string(o.Kind), o.Namespace, o.Container, context}, "/"), "/")
}

// Kubectl begins a command line for the Kubernetes cluster of the hosts.
func (o HostOptions) Kubectl() string {
	if o.Context == "" {
		return "kubectl"
	}
	return Line("kubectl --context=%s", o.Context)
}

// Or completes the operator's options by those that collect has found, unless the operator has named a kind.
func (o HostOptions) Or(found HostOptions) HostOptions {
	if o.Kind == "" {
		o.Kind, o.Namespace, o.Container = found.Kind, found.Namespace, found.Container
	}
	return o
}

// WithKind returns the options for a host whose kind the evidence tells better. All other options stay.
func WithKind(options string, kind Kind) string {
	o := ParseHostOptions(options)
	o.Kind = kind
	return o.String()
}
