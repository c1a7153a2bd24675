package recovery

// traits are what plans may rely on in an environment. Code outside an environment's file asks for a trait, and compares no kinds.
type traits struct {
	isPackaged    bool // the server runs from a package, with the option files and the start script of the host, and no agent
	usesSystemd   bool // systemd starts and stops it
	hasSnaps      bool // the host's shell has the snap command, and the programs of its products
	usesSnaps     bool // snapd starts and stops the server, also if its product has a package
	hasAgent      bool // the resource agent of a cluster manager starts it
	hasContainers bool // a container engine on the host starts it
	startsByMount bool // its container is found by the volume that it mounts
	hasPods       bool

	engine     string // the program that runs the container, if the image is the product's own
	optionFile string // the server's option file on the host, if the environment has its own
}

func (h *Host) traits() traits { return h.Kind.environment().traits() }

// IsPackaged reports whether the server runs from a package, so that the option files of the host have all its options.
func (h *Host) IsPackaged() bool { return h.traits().isPackaged }

// UsesSystemd reports whether systemd starts and stops the servers of the host.
func (h *Host) UsesSystemd() bool { return h.traits().usesSystemd }

// HasUnit reports whether systemd runs the server, under a known unit.
func (h *Host) HasUnit() bool { return h.UsesSystemd() && h.Service.Unit != "" }

// UsesSnaps reports whether snapd starts, stops and updates the servers.
func (k Kind) UsesSnaps() bool { return k.environment().traits().usesSnaps }

// HasAgent reports whether the resource agent of a cluster manager starts the servers.
func (k Kind) HasAgent() bool { return k.environment().traits().hasAgent }

// HasContainers reports whether a container engine on the host starts the servers.
func (k Kind) HasContainers() bool { return k.environment().traits().hasContainers }

// HasPods reports whether the servers run in pods.
func (k Kind) HasPods() bool { return k.environment().traits().hasPods }

// OptionFile returns the option file that the environment keeps on the host, without the leading slash; "" if it has none.
func (k Kind) OptionFile() string { return k.environment().traits().optionFile }
