package nodestate

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// Facts are read on a server's host, and stored in bundles. A nil field is unknown.
type Facts struct {
	Time      time.Time `json:"time,omitzero"`        // by the host's wall clock, like the times of its logs
	UTCOffset int       `json:"utc_offset,omitempty"` // of that clock, in seconds
	Booted    time.Time `json:"booted,omitzero"`      // by the same clock; it may be too late, but not too early
	Manager   *Manager  `json:"manager,omitempty"`
	Holds     []Hold    `json:"holds,omitempty"`
	Records   []Record  `json:"records,omitempty"`
	Reply     *Reply    `json:"reply,omitempty"`
	Transfer  *Transfer `json:"transfer,omitempty"`
	RaftLog   *RaftLog  `json:"raft_log,omitempty"`
	Storage   *Storage  `json:"storage,omitempty"`
	Version   string    `json:"version,omitempty"` // of the installed program, where the log has none

	EngineTimes *EngineTimes `json:"engine_times,omitempty"`

	HostName       string          `json:"host_name,omitempty"` // as uname -n prints it
	Addresses      []string        `json:"addresses,omitempty"` // of the host
	Routing        *Routing        `json:"routing,omitempty"`
	Unanswered     []string        `json:"unanswered,omitempty"` // IP:PORT to which the server or a helper has had to repeat a SYN
	Listeners      []Listener      `json:"listeners,omitempty"`  // other programs on the server's usual ports
	Kernel         []KernelEvent   `json:"kernel,omitempty"`
	Changes        []Change        `json:"changes,omitempty"` // the latest, oldest first
	BootstrapFlags []BootstrapFlag `json:"bootstrap_flags,omitempty"`
	Children       []string        `json:"children,omitempty"` // names of the programs that the server runs before its unit is active
	Programs       []Program       `json:"programs,omitempty"`
	OptionCheck    *OptionCheck    `json:"option_check,omitempty"`

	Unknown []string `json:"unknown,omitempty"` // each fact that could not be read, with the reason
}

// Zone returns that of the host's clock. It is unknown without facts, and for a container with a zone of its own.
func (f *Facts) Zone() wallclock.Zone {
	if f == nil || f.Time.IsZero() {
		return wallclock.Zone{}
	}
	return wallclock.East(time.Duration(f.UTCOffset) * time.Second)
}

// ReadAt returns when the facts were read, in UTC. It is zero if that is unknown.
func (f *Facts) ReadAt() time.Time {
	switch {
	case f == nil:
		return time.Time{}
	case f.EngineTimes != nil:
		return f.EngineTimes.Read
	}
	return f.Time.Add(-f.Zone().Offset())
}

// EngineTimes date the Records of a container, whose log may have an unknown time zone. They are in UTC.
type EngineTimes struct {
	Read    time.Time `json:"read"`
	Started time.Time `json:"started,omitzero"` // the last start of the container
}

// ServerStarted returns when the server in a container with records started, in UTC, or the zero time if it has not said so.
// A supervisor inside the container can restart the server without the engine's knowledge.
func (f *Facts) ServerStarted() time.Time {
	if f.EngineTimes == nil || f.Reply == nil || f.Reply.Uptime == 0 {
		return time.Time{}
	}
	return f.EngineTimes.Read.Add(-time.Duration(f.Reply.Uptime) * time.Second)
}

// A Manager is the systemd unit, container or pod that runs a server.
type Manager struct {
	Kind     string `json:"kind" redact:"keep"` // Systemd or Container
	Name     string `json:"name,omitempty"`
	State    string `json:"state" redact:"keep"`               // as ActiveState of systemd
	SubState string `json:"sub_state,omitempty" redact:"keep"` // AutoRestart during the pause before a restart
	Result   string `json:"result,omitempty" redact:"keep"`    // as Result of systemd
	Restarts int    `json:"restarts,omitempty"`                // automatic ones
	Error    string `json:"error,omitempty"`                   // why a container could not be started
	// Settings are the limits and the sandbox of a unit, or the image, user and memory limit of a container.
	Settings map[string]string `json:"settings,omitempty"`
	// RunsRecoveryScript says that the unit passes the output of galera_recovery to the server. That can be empty, so no plan relies on it.
	RunsRecoveryScript bool `json:"recovers_position,omitempty"`

	IsDisabled bool `json:"is_disabled,omitempty"` // a boot does not start the unit

	FailedCommand *Command `json:"failed_command,omitempty"`
	FailedUnits   []string `json:"failed_units,omitempty"` // among those that it requires
}

// A Command is a line of a unit, without its arguments.
type Command struct {
	Setting string `json:"setting" redact:"keep"` // such as ExecStartPre
	Program string `json:"program"`
	Status  int    `json:"status"`
}

// An OptionCheck has the names of the options with which the next start fails, according to the server's own program and its host.
type OptionCheck struct {
	Unknown      []string `json:"unknown,omitempty"`
	Invalid      []string `json:"invalid,omitempty"`       // their values
	MissingFiles []string `json:"missing_files,omitempty"` // the paths that they name
}

// KeepingWrongOptions returns redact, except for the misspelled and the removed names of options.
// The analysis rests on them, and they tell nothing about a site.
func KeepingWrongOptions(redact func(string) string) func(string) string {
	return func(text string) string {
		if optionfile.IsWrongName(text) {
			return text
		}
		return redact(text)
	}
}

// A Program is a helper that a state transfer may need.
type Program struct {
	Name    string `json:"name" redact:"keep"`
	Missing bool   `json:"missing,omitempty"`
}

// Values of a Manager.
const (
	Systemd      = "systemd"
	Container    = "container"
	Active       = "active"
	Activating   = "activating"
	Deactivating = "deactivating"
	Inactive     = "inactive"
	UnitFailed   = "failed"
	AutoRestart  = "auto-restart"
	OOMKill      = "oom-kill"
)

// A Hold keeps a unit from starting.
type Hold struct {
	Unit  string `json:"unit"`
	File  string `json:"file"`
	Mask  bool   `json:"mask,omitempty"` // otherwise File is the drop-in of recover.sh
	Since string `json:"since"`

	// Engine and Policy are set if Unit is the ID of a container, whose restart policy was Policy. It can still be started.
	Engine string `json:"engine,omitempty"`
	Policy string `json:"policy,omitempty"`
}

// A Reply is a server's own answer on a local socket.
type Reply struct {
	State   State             `json:"state,omitempty" redact:"keep"` // "" if the answer does not show it
	Stalled bool              `json:"stalled,omitempty"`             // it took a query of the database, and failed or did not answer in time
	Busy    bool              `json:"busy,omitempty"`                // it did not answer in time, but was working
	Alone   bool              `json:"alone,omitempty"`               // a Galera server without replication
	Frozen  bool              `json:"frozen,omitempty"`              // a Galera server committed nothing for several seconds, although something waited
	Values  map[string]string `json:"values,omitempty"`
	// Activity is nil unless the process list of a Galera server was read.
	Activity *Activity `json:"activity,omitempty"`
	// ChangesSchema is all that bundles up to 0.36.0 have of Activity: a server with a backlog was executing a schema change.
	ChangesSchema bool `json:"changes_schema,omitempty"`
	// Uptime is the age in seconds of a Galera server, 0 if it is unknown.
	Uptime uint32 `json:"uptime,omitempty"`

	RejectsQueries bool `json:"rejects_queries,omitempty"` // wsrep_reject_queries is set
	IsReadOnly     bool `json:"is_read_only,omitempty"`    // read_only or super_read_only is set on a Galera server
	// IsInMaintenance says that pxc_maint_mode is MAINTENANCE, for which proxies send the server no clients.
	IsInMaintenance bool `json:"is_in_maintenance,omitempty"`

	Sources []Source `json:"sources,omitempty"` // of a server without Galera
}

// A Source is the state of one connection of an asynchronous replica.
type Source struct {
	IsReceiving bool `json:"is_receiving,omitempty"`
	IsApplying  bool `json:"is_applying,omitempty"`
	Error       int  `json:"error,omitempty"` // the number of the last one
}

// clusterVariable matches the status variables of Manticore, which have the name of a cluster in theirs.
var clusterVariable = regexp.MustCompile(`^cluster_(.+)_(status|size|node_state)$`)

// Redacted returns a copy whose texts have gone through redact. The name of a cluster in a variable is
// redacted by itself, so that the analysis finds the variable under the cluster's pseudonym.
func (r Reply) Redacted(redact func(string) string) Reply {
	values := make(map[string]string, len(r.Values))
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		value := redact(r.Values[name])
		if parts := clusterVariable.FindStringSubmatch(name); parts != nil {
			values["cluster_"+redact(parts[1])+"_"+parts[2]] = value
		} else {
			values[redact(name)] = value
		}
	}

	r.Values = values
	return r
}

// A RaftLog shows whether a serving Raft member receives entries. It is observed after the member's files were read. Its times are in UTC.
type RaftLog struct {
	Written   time.Time `json:"written"`             // the last change of a segment or a snapshot
	IdleUntil time.Time `json:"idle_until,omitzero"` // set if that was long ago, and a second look at this time found no change
}

// A Transfer is the progress of the helpers that receive a state transfer.
type Transfer struct {
	Connected      bool  `json:"connected"`
	Bytes          int64 `json:"bytes"` // 0 if unknown
	BytesPerSecond int64 `json:"bytes_per_second"`
}

// IsConnected reports whether the donor is known to be connected.
func (t *Transfer) IsConnected() bool { return t != nil && t.Connected }

// Storage describes a data directory and its file system.
type Storage struct {
	Path         string `json:"path"`
	ServerPath   string `json:"server_path,omitempty"`   // the directory that the server is configured to use instead of Path
	DanglingLink string `json:"dangling_link,omitempty"` // on the way to the database
	MountPoint   string `json:"mount_point,omitempty"`
	MissingMount string `json:"missing_mount,omitempty"` // a mount point of /etc/fstab, at or above Path, on which nothing is mounted
	ReadOnly     bool   `json:"read_only,omitempty"`
	Bytes        uint64 `json:"bytes,omitempty"` // 0 if unknown
	FreeBytes    uint64 `json:"free_bytes,omitempty"`
	Inodes       uint64 `json:"inodes,omitempty"` // 0 if unknown or unlimited
	FreeInodes   uint64 `json:"free_inodes,omitempty"`
	Owner        string `json:"owner,omitempty"`
	Mode         string `json:"mode,omitempty"`

	SetAside []string `json:"set_aside,omitempty"` // directories that earlier recoveries have kept next to Path

	Kept []KeptDirectory `json:"kept,omitempty"` // those, and the ones within Path
}

// SpaceAdvice returns the sentences on how to free space.
func (s *Storage) SpaceAdvice() string {
	return "Free space on " + cmp.Or(s.MountPoint, s.Path) + ", without deleting files of the database." +
		prose.If(len(s.SetAside) > 0, " An earlier recovery has kept %s there: move that to another disk.", prose.Join(s.SetAside))
}

// A Listener is a process that listens on a TCP port.
type Listener struct {
	Port    int    `json:"port"`
	PID     int    `json:"pid"`
	Program string `json:"program"`
}

// A KernelEvent is an OOM kill of the server, or a denial by AppArmor or SELinux.
type KernelEvent struct {
	Time   time.Time `json:"time"`
	Denial bool      `json:"denial,omitempty"`
	Text   string    `json:"text"`
}

// Settings are the effective options of a server. A value that may be a secret is "".
type Settings struct {
	Options map[string]string `json:"options"`
	Files   map[string]string `json:"files,omitempty"` // in which each option is set, below the node's directory
	Loose   []string          `json:"loose,omitempty"` // the options that a server ignores if it does not know them
}

// A Change is the last modification of an option file or a drop-in of the unit, or an installation of a package that the server needs.
type Change struct {
	Time time.Time `json:"time"`         // by the host's wall clock
	Name string    `json:"name"`         // a path or a package
	To   string    `json:"to,omitempty"` // the version of a package, or "removed"
}

// RefusedLogin matches the errors with which MariaDB, MySQL and Manticore deny a login.
var RefusedLogin = regexp.MustCompile(`ERROR (1045|1698)`)

// WasLoginRefused reports whether the server did not let the collection ask for its status.
func (f *Facts) WasLoginRefused() bool {
	return f != nil && slices.ContainsFunc(f.Unknown, RefusedLogin.MatchString)
}
