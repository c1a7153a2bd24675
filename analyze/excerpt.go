package analyze

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// An Excerpt is what was given of a node in place of its data files.
type Excerpt struct {
	Name   string // unique in a run
	Path   string // where it was found, as the user would write it
	Input  int    // number of the input that holds it
	Host   string // as a prompt or a heading in a text names it, "" if nothing does
	Origin string // path of the state file, as a text names it
	Pasted bool   // it comes from a text, which may be a part of what was there

	// ClusterDir is where Manticore keeps State below its data directory; "" if in that directory itself.
	ClusterDir string

	Listing *listing.Directory // names and sizes, nil if there are none
	State   []byte             // grastate.dat, nil if it was not given
	View    []byte             // gvwstate.dat, nil if it was not given
	Log     []byte             // lines of logs
	Status  map[string]string  // what a running server says of its cluster, nil if it was not given

	Logs    []LogFile // of the directory
	Refused []Problem // its texts in a form that is not read, by their paths within the input
	Sent    string    // the name of the file that State is from
	Stem    string    // what the name of the only file tells, "" if it holds several nodes

	Dir             string // within the input
	TextFiles       int    // files of the directory that were read as texts
	ShortText       []byte // the last of them, unless it is longer than maxTicket
	IsHost          bool   // it was merged from the directories of one host
	IsNamedByFile   bool   // Host comes from the name or the content of a log file
	IsWholeText     bool   // Log is a text in which nothing else was recognised
	IsAdopted       bool   // it is a log of a node whose directory was provided
	IsDataDirectory bool   // or it is below one: its files have rows and records, and only its logs are texts
	Diagnosed       *startlog.Diagnosis
	System          string           // the family that recognised it
	Facts           *nodestate.Facts // what the copy of a host shows
}

// Size returns the length of a listed file, -1 if the list doesn't tell it, and
// whether the file is listed.
func (e *Excerpt) Size(name string) (int64, bool) {
	if e.Listing != nil {
		for _, f := range e.Listing.Files {
			if f.Name == name {
				return f.Size, true
			}
		}
	}
	return 0, false
}

// Has reports whether a file or directory is listed.
func (e *Excerpt) Has(name string) bool { _, ok := e.Size(name); return ok }

// Empty reports whether a file is listed with no content.
func (e *Excerpt) Empty(name string) bool { size, ok := e.Size(name); return ok && size == 0 }

// Lacks reports whether a file is missing: the list goes on after its place.
func (e *Excerpt) Lacks(name string) bool {
	const fewest = 4 // names that make a list of a directory
	if e.Has(name) || e.Listing == nil || e.Listing.Omits || len(e.Listing.Files) < fewest {
		return false
	}

	// The end of a text may be cut off. In another order than by name, any file could follow.
	mayContinue := e.Pasted && !e.Listing.Ended
	if e.Listing.Unread > 0 || mayContinue && !isOrderedByName(e.Listing) {
		return false
	}
	return slices.ContainsFunc(e.Listing.Files, func(f listing.File) bool { return f.Name > name })
}

var punctuation = regexp.MustCompile(`[^\pL\d]`)

// isOrderedByName reports whether a listing has complete columns, or lines in the order of some locale.
func isOrderedByName(d *listing.Directory) bool {
	if d.Files[0].Top {
		return !d.Cut
	}

	// A directory that is only known from the paths below it has no line of its own.
	files := lists.Where(d.Files, func(f listing.File) bool { return !f.IsDir || f.Size >= 0 })
	names := lists.Map(files, func(f listing.File) string { return f.Name })
	collated := lists.Map(names, func(name string) string { return strings.ToLower(punctuation.ReplaceAllString(name, "")) })
	return slices.IsSorted(names) || slices.IsSorted(collated)
}

// OfManticore reports whether a path, the state file or the user names Manticore Search,
// which has the files of the Galera library too.
func (e *Excerpt) OfManticore() bool {
	isInItsDirectory := strings.Contains(e.Path+"/"+e.Origin, "/manticore/") || e.Has("manticore.json")
	hasItsHeader := bytes.Contains(e.State, []byte("# saved replication state"))
	return isInItsDirectory || hasItsHeader || e.ClusterDir != "" || e.System == "manticore"
}

// Incomplete says why a list doesn't tell what is missing; "" if nothing is known
// against it.
func (e *Excerpt) Incomplete() string {
	if e.Listing != nil && e.Listing.Unread > 0 {
		return fmt.Sprintf("%s %s but cannot be parsed; the first is %q. Send the listing again, as a file.",
			prose.Count(e.Listing.Unread, "line"), prose.Verb(e.Listing.Unread, "looks like a file", "look like files"), e.Listing.UnreadLine)
	}
	if e.Listing == nil || !e.Listing.Omits {
		return ""
	}
	return "This listing is incomplete, or it mixes the files of several nodes. Put the node's name before each listing."
}

// Node is the node of a report of which there are no data files.
func (e *Excerpt) Node(system, product string) *Node {
	return &Node{
		Name: e.Name, Path: e.Path, Input: e.Input, System: system, Product: product, Member: "unknown", IsExcerpt: true,
		Position: Position{Bound: None}, Start: Start{Outcome: Unknown, Why: "no data files were provided"},
	}
}

// Quote names a file as evidence.
func (e *Excerpt) Quote(file, quote string) []Evidence {
	return Quote(e.Name, parse.Span{File: file}, quote)
}

const UnnamedPrefix = "unnamed-"

// Diagnosis returns what the excerpt's log shows about the server's last start.
func (e *Excerpt) Diagnosis() *startlog.Diagnosis {
	if e.Diagnosed == nil {
		log, _ := startlog.ReadLog(bytes.NewReader(e.Log)) // memory can be read
		e.Diagnosed = log.Diagnose()
		if e.IsWholeText && e.Diagnosed.Quote == nil && e.Diagnosed.Past == nil {
			e.Diagnosed = log.QuoteLastError()
		}
	}
	return e.Diagnosed
}

// ContainerProgram returns "kubectl", "docker" or "podman" if the text shows that a server of a family runs under it, and otherwise "".
func (e *Excerpt) ContainerProgram(family string) string {
	text := e.ShortText
	if text == nil {
		text = e.Log
	}
	return string(startlog.EnvironmentOf(family, text))
}

// HasLogOf reports whether the excerpt has a log of a family that shows a state or a known error.
func (e *Excerpt) HasLogOf(family string) bool {
	if e.Log == nil {
		return false
	}
	d := e.Diagnosis()
	hasKnownLine := d.Quote != nil || d.Remark != nil && e.IsWholeText
	return d.Family == family && (hasKnownLine || d.Run.State != startlog.UnknownState)
}

// IsBackupLog reports whether the excerpt is only the log of a donor's backup, and no node.
func (e *Excerpt) IsBackupLog() bool { return e.IsOnlyLog() && e.Diagnosis().Run.IsBackup }

func (e *Excerpt) IsOnlyLog() bool {
	hasListing := e.Listing != nil && (e.Pasted || e.TextFiles < len(e.Listing.Files))
	hasState := e.State != nil || e.View != nil || e.Status != nil
	return e.Log != nil && !hasState && !hasListing
}

// HasGaleraLog reports whether the excerpt has lines of a MariaDB or Percona server's replication.
func (e *Excerpt) HasGaleraLog() bool { return galeraLine.Match(e.Log) }

// A LogFile is a log without a name of its own in it.
type LogFile struct {
	Stem string // the name of the file without what logrotate adds
	Text []byte
}

var (
	Rotated = regexp.MustCompile(`(?i)(?:[-_.](?:log|txt|err|json|gz|old|previous|current|\d+))+$`)
	// LogTime is a time that sorts as text, nodeName the name that a server prints
	// of itself.
	LogTime  = regexp.MustCompile(`\d{4}-\d\d-\d\d[ T]+\d?\d:\d\d:\d\d`)
	NodeName = regexp.MustCompile(`Server (\S+) connected to cluster`)
	// galeraLine is a line of the Galera library or of the code around it.
	galeraLine = regexp.MustCompile(`WSREP: |\[WSREP\] |\[Galera\] `)
)

// A QuotedLine is a line of a log, a status or a state file, and what that line means.
type QuotedLine struct {
	Source  string `json:"source"`                       // the file, prompt or heading under which it is; "" if the text has no name
	Time    string `json:"time,omitempty" redact:"keep"` // as in Moment
	Text    string `json:"text"`                         // without its time and level, secrets and rows; a long one is shortened
	Meaning string `json:"meaning"`
	Minor   bool   `json:"minor,omitempty"` // the first screen omits it
}

// Label returns what the input calls the excerpt, or "". The name of a lone file tells nothing about a host.
func (e *Excerpt) Label(isOneOfSeveral bool) string {
	if strings.HasPrefix(e.Host, UnnamedPrefix) || e.Host == "" && !isOneOfSeveral {
		return ""
	}
	return e.Name
}
