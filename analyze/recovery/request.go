package recovery

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Request is the command line of an analysis. Suggested commands repeat it, so that they reach the same answer.
// The flags are made with Line, each with a space before it.
type Request struct {
	Paths      []string // as arguments
	InputFlags string   // decide which directories are nodes; all commands take them
	PlanFlags  string   // decide the plans; analyze, plan and repair take them
	LiveOK     bool
	Redact     string // "" for the default

	// IsOfThisHost says that Paths were found on this machine. analyze and plan find them again without being told.
	IsOfThisHost bool
	NeedsSudo    bool

	// IsRestore says that the command was restore, which does the work of both analyze and plan.
	IsRestore    bool
	RestoreFlags string // only restore takes them

	// ScriptName is a name for the script that no file has. Without one, it is recover.sh.
	ScriptName string

	// TableFetch is the command line that collects the same nodes with their tables into TableDir. It is set for a collection without them.
	TableFetch, TableDir string

	// Repairs returns the commands that write the repaired copies of a plan, and bring them to the hosts. It gets those
	// for files that are at hand, and may be nil.
	Repairs func(p *analyze.Plan, write, send analyze.Command) []analyze.Command
}

// ScriptOutput returns the option of plan that writes a script, after a space.
func (r Request) ScriptOutput() string { return Line(" -o %s", cmp.Or(r.ScriptName, "recover.sh")) }

// Line returns a command line for the same inputs, with the flags that the command takes.
func (r Request) Line(command string) string {
	isPlanning := command == "analyze" || command == "plan"
	findsPaths := r.IsOfThisHost && isPlanning

	line := prose.If(r.NeedsSudo, "sudo ") + "lastwrite " + prose.Either(r.IsRestore && isPlanning, "restore", command)
	if !findsPaths {
		line += " " + Words(r.Paths)
	}
	line += r.InputFlags
	if isPlanning || command == "repair" {
		line += r.PlanFlags
	}
	if r.IsRestore && isPlanning {
		line += r.RestoreFlags
	}

	// repair must keep refusing a directory in use: its copy would replace later writes.
	if r.LiveOK && command != "repair" && !findsPaths {
		line += " --live-ok"
	}

	if r.Redact != "" && command == "analyze" {
		line += Line(" --redact %s", r.Redact)
	}
	return line
}

// WithPaths returns the request for other inputs.
func (r Request) WithPaths(paths []string) Request {
	r.Paths, r.IsOfThisHost = paths, false
	return r
}

// WithoutRestore returns the request for what only analyze or plan can do.
func (r Request) WithoutRestore() Request {
	r.IsRestore = false
	return r
}

// KeptRehearsal returns the commands that restore the backups on a private server, and leave that running. flags are quoted, and begin with a space.
func (r Request) KeptRehearsal(flags string) string {
	return r.Line("restore") + flags + " --rehearse -o rehearse.sh && sh rehearse.sh --keep"
}
