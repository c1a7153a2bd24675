package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An Op is what an Action does.
type Op uint8

// The operations. Those on files are for a server that does not run.
const (
	Stop      Op = iota // the server
	Disable             // keep the server from starting by itself, at a boot for example
	Enable              // undo Disable
	Bootstrap           // start the server as the first member of its cluster
	Start               // start the server as a member that joins others
	Restart             // the server, without options of an earlier start
	Settle              // from the service that bootstraps to the ordinary one
	SetAside            // Path becomes Path.before-recovery-TIME; without the time if a later action needs it
	Place               // the file From, below what repair wrote, becomes Path
	PlaceTree           // the directory From, below what repair wrote, becomes Path, which is not there
	PutBack             // the file Path, from what SetAside made of its directory: a key that no copy holds
	Empty               // an empty directory at Path that the server may write to
	Own                 // Path gets the owner of the file From
	CutLine             // the lines of Path that end with Text, after a copy of it was made
	Keep                // a copy of the file Path beside it, or beside To
	Remove              // the file Path
	Rename              // Path becomes To
	Edit                // lines of Path, after a copy of it was made
	EditList            // Lists of the JSON file Path, after a copy of it was made
	Cut                 // the file Path to its first Size bytes, after a copy of it was made
	Write               // the file Path, with Lines and nothing else
	Configure           // options in the option file Path, after a copy of it was made: each of Lines is "name = value", or a name to comment out
	Clone               // the directory Path of Source becomes that of the host, without the files Lines
	Query               // run SQL on the running server
	Check               // Query whose answer decides whether to go on, as Why says
	Run                 // the command line Text, on the host
	Renew               // SetAside and Empty in one: what depends on the first must not happen without it
	Join                // wait until the server, which was started, has joined its cluster: it says what is in Expect
	CarryOver           // the files named in Lines, from what Renew set aside into the new directory Path
	Permit              // the owner may read and write Path and everything below it
	Append              // Lines to the file Path
	Replace             // Path is set aside, and its Replacement takes its place
	Recover             // the Galera server recovers its Position. Then Lines of its state file Path change, as for Edit
)

// An Action is one thing that is done on one host. It is the common form of all operations: the families state them with
// the types of analyze/internal/do, each of which has only its own fields.
type Action struct {
	Op   Op
	Host *Host
	Path string // on the host, for operations on files
	To   string // Rename, Keep; Run: the file that the line makes
	// Recursive applies Own, Permit or Keep to the directory Path. No content changes, so a script keeps no copy.
	Recursive bool
	// From is slash separated, below the directory that repair wrote: for Place and
	// PlaceTree; for SetAside what takes the place of Path, without which it stays.
	From string
	// Replacement is the copy of a Replace, or of a SetAside and a PlaceTree that are its two parts.
	Replacement *Replacement
	// Position is what a Recover demands of the server's position, and does with it.
	Position *PositionRecovery
	// Source is the host that Clone copies from. Its server has to be stopped.
	Source *Host
	Lists  []List   // EditList
	Lines  []string // Edit: the new lines, "key: value", each in the place of the one with its key
	Only   string   // Edit: "key: pattern" of the only line with that key that stays
	Also   string   // Edit: another file that has such lines. Renew: the file to set aside where Path cannot be renamed
	Size   int64    // Cut
	List   string   // SetAside: a list of files; Path stays where the last one that it names is there
	// Text is statements made with SQL for Query and Check, a line made with Line for Run,
	// and for Bootstrap and Start options of this start alone, made with Line.
	Text    string
	Code    shell.Code // Run: the commands, in the place of Text. For Stop, see UnlessJoining
	Dir     string     // Run: the directory in which they run, "" for that of the operator's shell
	Failure string     // Run: what a failure prints after "STOP: ". With guards or results it defaults to "analyze again"
	Else    string     // Query: the statement to run if the server refuses Text
	When    string     // Query: a script runs Text only where this statement returns a row
	Edits   prose.Text // Run: how the line changes the file To, as the heading of its command
	Does    prose.Text // Run: the heading of a command that changes no file
	Title   prose.Text // Run: how the title of a plan names it, where no file name does
	Decides bool       // Run: what it prints decides how to go on, as with Check
	Expect  Said       // Check, Join: what the server has to say, where a program can tell
	Force   bool       // Stop, Disable: kill a server that ignores it
	Unlock  bool       // Bootstrap, Start: undo Disable first
	Why     prose.Text // for the person who types it
	// Within is when or how the action is forbidden, for one that must not be done:
	// "before n2 is up". At other times it is right.
	Within string
	Later  bool // to be done once the first node serves again
	// Order says how a Start relates to those of the other nodes. Why explains it.
	Order analyze.StartOrder
	// Guards are the assumptions of the action. All must hold, or its command does nothing. See Guarded.
	Guards []Guard
	// Leaves hold from the end of the action until the server runs. A start that has guards tests them.
	Leaves []Guard
	// Overwrites marks a Start after which a transfer replaces the data of the node.
	Overwrites bool
	// Pending hold before a Run and not after it, where its Guards would let a second paste through.
	Pending []Guard
	// Results must all hold after a Run, or it fails. The other operations know theirs.
	Results []Guard
	// Promotes marks a Query that makes the running server Primary, or changes the members, and a Stop that lets
	// other servers become Primary. Like a start, it cannot be undone.
	Promotes bool
	// InTurn marks a Stop that its hosts do one after another, in the order of the actions.
	InTurn bool
	// IsTest marks a Run that changes nothing, and has to succeed before the plan continues. It needs Decides.
	IsTest bool
	// TestsSpace marks the test of the free space of a joiner, after the other nodes serve.
	TestsSpace bool
	// NeedsServer marks a Run that waits for a server which an earlier step has started.
	NeedsServer bool
	// IsCompared marks a Run whose one line of output must be the same on all its hosts. It needs Decides.
	IsCompared bool
	// IsHarmless marks a Run that changes no data and no service, such as a flush.
	IsHarmless bool
	// Recovers marks an action that lets the server recover from its crash, which rewrites data files as a start does.
	Recovers bool

	// Stated has the parts of its step that do not follow from the other fields.
	Stated step.Step

	usesHelper bool // Run: it calls as_server
	recreates  bool // Run: it replaces the container, and would stop its server

	Restore   *analyze.RestoreWork // Run: its part in the restore of a backup
	HasMarker bool                 // Renew: a guard tells whether it has run, so a new attempt may repeat it on an empty directory

	// See Guarded.
	isBound       bool    // it tests its node
	testsAnalysis bool    // its guards on files are those of the analysis, which Failure does not explain
	unguarded     *Action // Start, Bootstrap: the action before it got its guards
}

// RunWith makes a Run of the action. Nothing else in this package does, so none lacks its effect.
func (a Action) RunWith(effect step.Effect) Action {
	a.Op, a.IsHarmless = Run, effect.Has(step.Prepares)
	return a.withEffect(effect)
}

func (a Action) withEffect(effect step.Effect) Action {
	a.Stated.Effect = effect
	return a
}

func (a Action) WithTraits(traits step.Traits) Action {
	a.Stated.Traits = traits
	return a
}

// A List is a list of strings in a JSON file.
type List struct {
	Name     string
	Object   string // that it is in, "" where the file has one list of that name
	Elements []string
	Joined   bool // it is one text, with commas between the elements

	IsNew  bool   // Object lacks the list, and no other object has its name
	Unsets string // a later key of the object, which changes from true to false
}

func (a Action) startsServer() bool { return a.Op == Start || a.Op == Bootstrap || a.Op == Restart }

// alike reports whether two actions are the same for different hosts.
func alike(a, b Instruction) bool {
	return a.Op == b.Op && a.Later == b.Later && a.reason() == b.reason()
}

func (a Action) reason() string {
	if a.Within != "" {
		return a.Within + ": " + a.Why
	}
	sentences := []string{a.Why, a.Host.stopWarning(a.Op), a.Host.dumpWarning(a.Op), a.Host.podWarning(a.Op)}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), ". ")
}

// Each returns the same action for several hosts.
func Each(hosts []*Host, a Action) []Action {
	out := make([]Action, len(hosts))
	for i, h := range hosts {
		out[i] = a
		out[i].Host = h
	}
	return out
}

// FixUnlessDone returns the task for the cause of an earlier failure, which a start in progress may or may not have.
func FixUnlessDone(node, fix string) analyze.Command {
	return analyze.Command{Node: node, Why: "unless that was done since the last failure", Run: analyze.Task(fix)}
}

// A Replacement is the copy that takes the place of a file or a directory. The original is kept beside it.
//
// A Replace does it all. Where other actions have to come in between, a SetAside and a later PlaceTree share one Replacement.
type Replacement struct {
	IsFile bool
	From   string // slash separated, below the directory that repair wrote; "" with a Source

	Source     *Host    // the stopped node that has the directory
	SourcePath string   // the directory on that host
	Without    []string // the files that are not taken from there

	Keys []string   // the files that a directory takes from its original, because no copy holds them
	Does prose.Text // the heading of the installation, "" for the usual one
	Why  prose.Text // about the copy. The Why of the action is about the original

	KeepIn string // the directory that gets the original of a file, "" for its own
}

// SetsAside reports whether an action renames Path, to keep it.
func (a Action) SetsAside() bool { return a.Op == SetAside || a.Op == Replace }

// Installs reports whether an action puts something that repair wrote on its host.
func (a Action) Installs() bool {
	return slices.Contains([]Op{Place, PlaceTree, Replace}, a.Op) && a.From != ""
}

// replacesDirectory reports whether an action is the replacement of a directory, or the first part of it.
func (a Action) replacesDirectory() bool {
	return a.SetsAside() && a.Replacement != nil && !a.Replacement.IsFile
}
