package invocation

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// InputOptions are the flags of every command that reads nodes.
type InputOptions struct {
	ClusterYAML string // the file with the members after the recovery

	System     string
	Server     string
	Lost       []string
	Running    []string
	Deep       bool // read all pages of the members
	Choose     string
	Cluster    string // the only one that counts, "" for all
	Plan       string // the only one that counts, "" for all
	Host       string
	Namespace  string            // of the pods
	Context    string            // of kubectl
	Members    map[string]string // which member the directory of a node is of
	Addresses  map[string]string // new ones of members whose hosts moved
	Database   string            // path of an SQLite file that is to become the database
	Until      string            // the last moment to restore from backups
	Onto       []string          // the hosts or volumes that a backup is restored onto
	LiveOK     bool
	Texts      bool // pasted listings, state files and logs are inputs too
	Repaired   bool // of copies that repair wrote, say that they are that
	NoProgress bool
	Quiet      bool
	Digests    bool // read and hash every file, also what the answer does not depend on
	Custody    bool // say when and with what was read, and hash it again

	Copies  backups.Role
	Exclude []string // patterns of entries that do not count
	Latest  bool     // verify each job only back to its newest good backup

	BaselineOf time.Time // see backups.Options
	BackupAge  time.Duration

	Chooser choice.Func // nil for choice.Newest
	Names   []string    // of the nodes that other flags or a plan refer to

	SSHNodes   []string // of plan --ssh; they stand for Onto
	SSHFlags   string   // of restore, whose next commands need them too
	RedactFlag string   // --redact of the command, "" for the default

	PrintsSteps bool // the flags about members are checked against the plans
	ShowsChoice bool // Choose also selects the plan of the answer

	AdmitsMissingData bool     // see pathlist.Options
	vacant            []string // server directories in which a first analysis has found files, but no data

	ChecksBackups bool // read all pages of the backups that get a verdict

	SkipsPages func(tablespace string) bool // see source.Options.SkipPages
	SkipsTable func(file string) bool       // see analyze.Options.SkipsTable
	RowUse     rowUse
	SkipsUsage bool // see analyze.Options.SkipsUsage

	StopsAtBackup  bool // without --until, the command applies no binary log
	SkipsWriteSets bool // see analyze.Options.SkipsWriteSets
	IsLastReading  bool // the command reads little after the analysis, which can therefore have the progress bar

	IsOfThisHost bool // the paths were found on this machine
	NeedsSudo    bool // with isOfThisHost: the command runs under sudo, and so must the next ones
	IsRestore    bool // the command is restore

	product   string             // that --system named instead of its family
	NoDigests bool               // the command neither prints nor stores digests of the files that it analyzes
	Checksums bool               // nor does it, but see pathlist.OnlyChecksums
	OnHost    bool               // the input is a data directory that was found on its host
	Container *collect.Container // with onHost: of the server, nil on a host
	Pages     analyze.PageBudget // replaces that of RowUse
	Earlier   *previous.Report   // to compare with, nil for none
	Opened    []*pathlist.Input  // the inputs, if they are open already
	Outage    *Analysis          // of the collection that previous was made from, nil for a JSON report

	BeforeReading func(activity string, bytes int64) // gets the size of each pass over an input
	// BeforeAnalysis runs when the inputs are open. shallow analyzes them without Deep.
	BeforeAnalysis func(a *Analysis, shallow func() (*pipeline.Result, error))
}

func (o *InputOptions) AddFlags(f *pflag.FlagSet) {
	f.StringVar(&o.System, "system", "", "read only this `FAMILY`: "+strings.Join(Families(), ", ")+"; or that of a product, such as mariadb or incus")
	f.StringVar(&o.Server, "server", "", "predict startup behavior for this `SERVER` version: "+strings.Join(Servers(), ", ")+
		", or any release of Manticore (default: detected from the files)")
	f.StringVar(&o.Host, "host", "", "print commands for hosts of this `KIND`: "+strings.Join(recovery.Kinds(), ", ")+
		" (default: detected from the paths)")
	f.StringSliceVar(&o.Lost, "lost", nil, "these `MEMBERS` are permanently lost: names or addresses, separated by commas")
	f.StringSliceVar(&o.Running, "running", nil, "the servers of these `NODES` are up, although their copies look crashed")
	o.AddBackupFlag(f)
	f.BoolVar(&o.LiveOK, "live-ok", false, "read directories even if a server is running on them")
	f.BoolVar(&o.NoProgress, "no-progress", false, "hide the progress bar")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "hide the progress bar and warnings about individual files")
}

// AddMemberFlags adds the flags of commands that offer ways out.
func (o *InputOptions) AddMemberFlags(f *pflag.FlagSet) {
	o.PrintsSteps = true
	o.Chooser, o.ChecksBackups = choice.ForRecovery, true
	o.AddUntilFlag(f)
	f.StringSliceVar(&o.Onto, "onto", nil, "restore a backup onto these `HOSTS`, the first receiving it; with --host docker, onto these volumes")
	f.StringVar(&o.Plan, "plan", "", "use the recovery plan with this `ID`, as listed by analyze -v (default: the first)")
	f.StringVar(&o.Cluster, "cluster", "", "only the cluster with this `ID`, name or product, if there are several")
	f.StringVar(&o.Namespace, "namespace", "", "the nodes are pods in the Kubernetes namespace `NAME` (default: detected from the paths)")
	f.StringVar(&o.Context, "context", "", "the steps for pods use the kubectl context with this `NAME` (default: that of collect --context, or the current one)")
	f.StringToStringVar(&o.Members, "id", nil, "assign a node's directory to a member, by ID, name or address: `NODE=MEMBER` (repeatable)")
	f.StringToStringVar(&o.Addresses, "address", nil, "a member has moved to a new address, or to a new host with the same port: "+
		"`MEMBER=HOST:PORT` (repeatable)")
	f.StringVar(&o.Database, "database", "", "cowsql and dqlite: use this SQLite `FILE`, SQL dump of Incus or output of extract as the database")
	f.StringVar(&o.ClusterYAML, "cluster-yaml", "", "cowsql and dqlite: write one directory for each member in this `FILE`, named after its address")
}

// An Argument is one [NAME=]PATH of the command line.
type Argument struct{ Name, Path string }

func (a Argument) String() string {
	if a.Name == "" {
		return a.Path
	}
	return a.Name + "=" + a.Path
}

func Arguments(args []string) []Argument {
	out := make([]Argument, len(args))
	for i, a := range args {
		out[i].Name, out[i].Path = SplitName(a)
	}
	return out
}

// SplitName takes NAME=PATH apart.
func SplitName(arg string) (name, file string) {
	if name, file, ok := strings.Cut(arg, "="); ok && name != "" && !strings.ContainsAny(name, `/\`) {
		return name, file
	}
	return "", arg
}

// CheckOutput refuses an output path that exists, or lies inside an input.
func CheckOutput(out string, args []string) error {
	if err := CheckNew(out); err != nil {
		return err
	}
	return OutsideInputs(out, args)
}

// CheckOutputDirectory is CheckOutput for a directory. Whoever names it like an SQL file expects a file.
func CheckOutputDirectory(out string, args []string) error {
	if strings.EqualFold(filepath.Ext(out), ".sql") {
		return Usage("--out %s: this flag names a new directory for several files\nleave out .sql; to get one file from dump, redirect its output with >", out)
	}
	return CheckOutput(out, args)
}

// OutsideInputs refuses an output path that lies inside an input.
func OutsideInputs(out string, args []string) error {
	abs, err := filepath.Abs(out)
	if err != nil {
		return &Exit{ExitUsage, err}
	}
	parent, err := filepath.EvalSymlinks(filepath.Dir(abs))
	if err != nil {
		return &Exit{ExitUsage, err}
	}
	for _, arg := range args {
		_, file := SplitName(arg)
		in, err := filepath.Abs(file)
		if err == nil {
			in, err = filepath.EvalSymlinks(in)
		}
		if err != nil {
			continue // opening it will say what is wrong
		}
		if rel, err := filepath.Rel(in, parent); err == nil && filepath.IsLocal(rel) {
			return Usage("%s is inside the input %s, which lastwrite never writes to\nchoose a path outside it", out, file)
		}
	}
	return nil
}

func Families() []cobra.Completion { return lists.Map(systems.All(), analyze.System.Name) }

// Servers are the values of --server, of all families.
func Servers() []cobra.Completion { return analyze.Gather(systems.All(), analyze.System.Servers) }
