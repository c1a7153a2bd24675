package analyze

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/internal/kit/interrupt"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/listing"
	"github.com/lastwrite/lastwrite/parse/paste"
	"github.com/lastwrite/lastwrite/parse/plain"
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

	logs    []logFile // of the directory
	refused []Problem // its texts in a form that is not read, by their paths within the input
	sent    string    // the name of the file that State is from
	stem    string    // what the name of the only file tells, "" if it holds several nodes

	dir             string // within the input
	textFiles       int    // files of the directory that were read as texts
	shortText       []byte // the last of them, unless it is longer than maxTicket
	isHost          bool   // it was merged from the directories of one host
	isNamedByFile   bool   // Host comes from the name or the content of a log file
	isWholeText     bool   // Log is a text in which nothing else was recognised
	isAdopted       bool   // it is a log of a node whose directory was provided
	isDataDirectory bool   // or it is below one: its files have rows and records, and only its logs are texts
	diagnosis       *startlog.Diagnosis
	system          string           // the family that recognised it
	facts           *nodestate.Facts // what the copy of a host shows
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
	return isInItsDirectory || hasItsHeader || e.ClusterDir != "" || e.system == "manticore"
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

// excerptsOf reads an input that holds no data directory: for each directory the
// names, the small state files and the logs, and what was pasted into texts.
func excerptsOf(ctx context.Context, src Source, input int, logs *longLogs) (out []*Excerpt, err error) {
	if hasMoreFiles(src.FS(), maxTextFiles) {
		return nil, fmt.Errorf("it has no node directory, and more than %s to search for logs; pass the logs themselves", prose.Count(maxTextFiles, "file"))
	}
	progress := func(int64) {}
	if w, ok := src.(WatchedSource); ok {
		add, done := w.Reading()
		defer done()
		progress = add
	}
	byDir := map[string]*Excerpt{}
	buffer := bufio.NewReaderSize(nil, maxTicket) // one for all files, of which an archive can have millions
	err = fs.WalkDir(src.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == ".":
			return nil
		}
		dir := path.Dir(name)
		e := byDir[dir]
		if e == nil {
			e = &Excerpt{Path: path.Join(src.Path(), dir), Input: input, Listing: &listing.Directory{Path: dir}, dir: dir}
			parent := byDir[path.Dir(dir)]
			e.isDataDirectory = hasEngineFiles(List(src.FS(), dir)) || parent != nil && parent.isDataDirectory
			byDir[dir] = e
			logs.search(dir)
			out = append(out, e)
		}
		if !d.Type().IsRegular() {
			e.Listing.Files = append(e.Listing.Files, listing.File{Name: d.Name(), Size: -1, IsDir: d.IsDir()})
			return nil
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		e.Listing.Files = append(e.Listing.Files, listing.File{Name: d.Name(), Size: info.Size()})
		if logs.isOlder[name] {
			return nil
		}
		found, err := e.read(ctx, logs, name, buffer, progress)
		out = append(out, found...)
		return err
	})
	for _, e := range out { // a folder precedes its subfolders
		e.moveLogsBeside(byDir)
		out = append(out, e.takeLogs()...)
	}
	return placeClusterStates(out, byDir), err
}

// hasEngineFiles reports whether a directory has the tables or the logs of a storage engine.
func hasEngineFiles(l Listing) bool {
	return l.File("ib_logfile0", "aria_log_control", "backup-my.cnf") || slices.ContainsFunc(l, func(e fs.DirEntry) bool {
		return slices.Contains([]string{".frm", ".ibd", ".MAD", ".MYD", ".sph", ".ram"}, path.Ext(e.Name()))
	})
}

// textName matches the logs of servers, rotated or not, and the texts that people save.
var textName = regexp.MustCompile(`(?i)\.(log|err|txt|out)([-._][\w.-]*)?$`)

// maxTextFiles is the most files of an input without a data directory, each of which is read as a text.
const maxTextFiles = 100_000

func hasMoreFiles(fsys fs.FS, limit int) bool {
	_ = fs.WalkDir(fsys, ".", func(_ string, d fs.DirEntry, err error) error { // reading them reports the errors
		if err == nil && d.Type().IsRegular() {
			limit--
		}
		if limit < 0 {
			return fs.SkipAll
		}
		return nil
	})
	return limit < 0
}

// read takes what a file of the directory tells, and returns the nodes that a
// text in it names.
func (e *Excerpt) read(ctx context.Context, fsys fs.FS, name string, text *bufio.Reader, progress func(int64)) ([]*Excerpt, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text.Reset(plain.NewReader(progressReader{interrupt.Reader(ctx, f), progress}))
	for _, own := range []struct {
		name string
		into *[]byte
	}{{"grastate.dat", &e.State}, {"gvwstate.dat", &e.View}} {
		base := path.Base(name)
		if kept.MatchString(base) && *own.into != nil {
			return nil, nil // of the same node, from before an edit
		}
		if !strings.EqualFold(sentAs(base), own.name) {
			continue
		}
		content, err := io.ReadAll(io.LimitReader(text, maxState)) // a power loss may have left zeros
		if e.refuses(name, content) {
			return nil, err
		}
		content = withLastLineEnded(append([]byte{}, plain.Fold(content)...))
		if *own.into != nil { // a browser saved the files of several nodes in one folder
			return e.beside(base, content), err
		}
		if *own.into = content; own.into == &e.State {
			e.sent = base
		}
		return nil, err
	}
	if e.isDataDirectory && !textName.MatchString(path.Base(name)) || !plain.IsText(text) {
		return nil, context.Cause(ctx)
	}
	head, _ := text.Peek(text.Size()) // an error comes again with the first read
	if e.refuses(name, head) {
		return nil, context.Cause(ctx)
	}
	e.textFiles++
	isShort := len(head) < text.Size()
	if isShort {
		e.shortText = bytes.Clone(head)
	}
	nodes, err := paste.Read(text)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil // a compressed log that was cut
	}

	// People quote a message without its time and level. Among several nodes nothing shows whose it is, and it must not become one itself.
	if isShort && len(nodes) == 1 {
		if again := paste.ParseWith(e.shortText, startlog.ReportsFailure); len(again) == 1 {
			nodes = again
		}
	}
	return e.pasted(nodes, path.Base(name)), err
}

// nodeWords match a text or a file name that may be about a node.
var nodeWords = regexp.MustCompile(`seqno|WSREP|wsrep_|grastate|gvwstate|metadata[12]`)

// refuses reports whether a text would be misread, and records it as unread if it may be about a node.
func (e *Excerpt) refuses(name string, start []byte) bool {
	err := plain.Refusal(start)
	if err == nil {
		return false
	}

	// The copy of a host has mails and odd texts of other programs. Those must not withdraw the verdict.
	wasSent := e.dir == "." || path.Dir(e.dir) == "." && textName.MatchString(name) || path.Ext(name) == ".eml"
	if wasSent || nodeWords.MatchString(name) || nodeWords.Match(plain.WithoutZeros(start)) {
		e.refused = append(e.refused, Problem{name, err})
	}
	return true
}

// lastStateLine matches the lines with which a state file ends. Each of them is complete: unlike a seqno, no further digit can be missing.
var lastStateLine = regexp.MustCompile(`(?:^|\n)(?:safe_to_bootstrap:[ \t]*[01]|cert_index:|#vwend)[ \t\r]*$`)

// withLastLineEnded restores the final newline of a state file that was sent without its directory. Editors and mail programs drop it.
func withLastLineEnded(content []byte) []byte {
	if lastStateLine.Match(content) {
		return append(content, '\n')
	}
	return content
}

// beside returns a further node whose state file lies in the directory of e. Then the
// names of the files tell the nodes apart.
func (e *Excerpt) beside(file string, state []byte) []*Excerpt {
	if !strings.HasPrefix(strings.ToLower(file), "grastate") {
		return nil
	}
	e.Host = cmp.Or(e.Host, e.sent)
	return []*Excerpt{{Path: e.Path, Input: e.Input, Host: file, Pasted: true, State: state, dir: e.dir}}
}

// kept is what editors, people and the commands of a recovery call the state file from
// before a change.
var kept = regexp.MustCompile(`(?i)^(?:grastate|gvwstate)\.(?:dat)?(?:~|[-_.]?(?:bak|backup|old|orig|save|sav|before|tmp|swp|\d{6,}).*)$`)

// maxState is more than any state file has.
const maxState = 1 << 20

// resent is what browsers, mail programs and Explorer add to the name of a file.
var resent = regexp.MustCompile(`(?i)^(?:copy of|kopie von|copie de) |(?: ?\(\d+\)| - [^.]*(?:copy|kopie|copie|copia)[^.]*| copy(?: \d+)?)|(\.dat)(?:\.txt|_|~|\.download)+$`)

// sentAs returns the name that a file had before it was sent.
func sentAs(name string) string { return resent.ReplaceAllString(name, "$1") }

// A WatchedSource shows how much of its texts has been read: a log may have
// gigabytes.
type WatchedSource interface {
	Reading() (add func(bytes int64), done func())
}

// A progressReader reports how much it has read.
type progressReader struct {
	io.Reader
	progress func(bytes int64)
}

func (r progressReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.progress(int64(n))
	return n, err
}

var (
	// stateName and extensions are what a name has beside that of a node.
	stateName  = regexp.MustCompile(`(?i)[-_. ]*(?:grastate|gvwstate)(?:\.dat)?[-_. ]*`)
	extensions = regexp.MustCompile(`(?i)(?:\.(?:txt|dat|log|md|out|gz|zst|download))+$`)
)

// pasted returns the nodes of a text that lies in the directory of e. Lines of a
// log without a name are of that directory. A state file that was renamed, like
// grastate-db1.dat, tells the node by its own name.
func (e *Excerpt) pasted(nodes []*paste.Node, file string) (out []*Excerpt) {
	stem := ""
	if len(nodes) == 1 {
		stem = stateName.ReplaceAllString(extensions.ReplaceAllString(file, ""), "")
		if strings.HasPrefix(file, "grastate") {
			nodes[0].Name = cmp.Or(nodes[0].Name, stem)
		}
	}
	alone := func(n *paste.Node) bool { return n.Name == "" && n.State == nil && n.View == nil && n.Status == nil }
	logs := len(lists.Where(nodes, func(n *paste.Node) bool { return alone(n) && n.Log != nil }))
	for _, n := range nodes {
		if alone(n) && logs < 2 { // several are of nodes that the text keeps apart
			if n.Log != nil {
				e.logs = append(e.logs, logFile{rotated.ReplaceAllString(file, ""), n.Log})
			}
			n.Log = nil
		}
		first := Excerpt{Path: e.Path, Input: e.Input, Host: n.Name, Origin: n.Path, Pasted: true, State: n.State, View: n.View, Log: n.Log, Status: n.Status, stem: stem, dir: e.dir}
		first.shortText = e.shortText
		for _, d := range n.Directories {
			next := first
			next.Listing = d
			next.Host = cmp.Or(n.Name, d.Host)
			out = append(out, &next)
			first.State, first.View, first.Log, first.Status = nil, nil, nil, nil
		}
		if first.State != nil || first.View != nil || first.Log != nil || first.Status != nil {
			out = append(out, &first)
		}
	}
	return out
}

// join adds the nodes of excerpts to a cluster whose directories were given: a
// list of names beside directories is of another member. It fails if the
// excerpts tell of another history. Who may be ahead follows from the
// directories, but one that certainly is has to be waited for.
func (c *Cluster) join(partial *Cluster, lost []string) bool {
	// Arbitrators have no data, so the answer is that of the excerpts.
	hasServer := slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Role != "arbitrator" })
	if !hasServer && len(partial.Nodes) > 0 {
		for _, n := range c.Nodes {
			n.isOutsider = true
		}
		partial.Nodes = append(partial.Nodes, c.Nodes...)
		*c = *partial
		return true
	}

	i := slices.IndexFunc(c.Nodes, func(n *Node) bool { return n.Name == c.Verdict.Recommended })
	if i < 0 {
		return false
	}
	best := c.Nodes[i].Position
	for _, n := range partial.Nodes {
		if h := n.Position.History; h != "" && best.History != "" && h != best.History {
			return false
		}
	}
	for _, n := range partial.Nodes {
		ahead := cmp.Or(cmp.Compare(n.Position.Term, best.Term), cmp.Compare(n.Position.Index, best.Index)) > 0
		if ahead && !c.Verdict.Provisional && !slices.Contains(lost, n.Name) {
			c.Verdict.Provisional, c.Verdict.Missing = true, append(c.Verdict.Missing, n.Name)
		}
		n.isOutsider = true
		c.Nodes = append(c.Nodes, n)
	}
	c.Findings = append(c.Findings, partial.Findings...)
	SortFindings(c.Findings)
	return true
}

const unnamedPrefix = "unnamed-"

// unnamed names a node by its place in a text.
func unnamed(i int) string { return fmt.Sprint(unnamedPrefix, i+1) }

// recognised returns the excerpts in an input that some family knows.
func (r *run) recognised(ctx context.Context, number int) (out []*found, err error) {
	src, systems, o := r.sources[number], r.systems, r.options
	logs := newLongLogs(src.FS())
	list, err := excerptsOf(ctx, src, number, logs)
	r.result.UnreadLogs = append(r.result.UnreadLogs, logs.failures(src.Path())...)
	for _, e := range list {
		for _, text := range e.refused {
			isWholeInput := len(list) == 1 && len(e.Listing.Files) == 1
			r.failed(number, prose.Either(isWholeInput, ".", text.Path), text.Err)
		}
	}

	for n, e := range append(list, wholeText(list)...) {
		if n >= len(list) && len(out) > 0 {
			break
		}
		if e.State != nil { // two families have this file
			e.system = o.System
		}
		i := slices.IndexFunc(systems, func(s System) bool { return (o.System == "" || o.System == s.Name()) && s.Recognises(e) })
		if i < 0 {
			continue
		}
		out = append(out, &found{system: systems[i], source: number, candidate: Candidate{Dir: "."}, excerpt: e})
	}
	out = attachLogs(mergeHosts(src, out))
	times := map[string]int{} // that a directory was listed without the name of a host
	for _, f := range out {
		if e := f.excerpt; e.Listing != nil && e.Host == "" {
			times[e.Listing.Path]++
		}
	}
	for i, f := range out {
		e := f.excerpt
		switch {
		case len(out) == 1 && e.Pasted, e.isHost: // as the input, or as its directory
		case e.Listing != nil && e.Pasted && e.Host == "" && times[e.Listing.Path] > 1:
			e.Host = unnamed(i)
		case e.Listing != nil && e.Listing.Path != "": // several are told apart by their paths
			f.candidate.Dir = path.Join(".", strings.TrimPrefix(e.Listing.Path, "/"))
		case e.Host == "":
			e.Host = cmp.Or(e.stem, unnamed(i)) // the latter is no name that a host may have
		}
	}
	return out, err
}
