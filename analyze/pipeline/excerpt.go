package pipeline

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

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/listing"
	"github.com/lastwrite/lastwrite/parse/text/paste"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// excerptsOf reads an input that holds no data directory: for each directory the
// names, the small state files and the logs, and what was pasted into texts.
func excerptsOf(ctx context.Context, src analyze.Source, input int, logs *longLogs) (out []*analyze.Excerpt, err error) {
	if hasMoreFiles(src.FS(), maxTextFiles) {
		return nil, fmt.Errorf("it has no node directory, and more than %s to search for logs; pass the logs themselves", prose.Count(maxTextFiles, "file"))
	}
	progress := func(int64) {}
	if w, ok := src.(WatchedSource); ok {
		add, done := w.Reading()
		defer done()
		progress = add
	}
	byDir := map[string]*analyze.Excerpt{}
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
			e = &analyze.Excerpt{Path: path.Join(src.Path(), dir), Input: input, Listing: &listing.Directory{Path: dir}, Dir: dir}
			parent := byDir[path.Dir(dir)]
			e.IsDataDirectory = hasEngineFiles(analyze.List(src.FS(), dir)) || parent != nil && parent.IsDataDirectory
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
		found, err := read(e, ctx, logs, name, buffer, progress)
		out = append(out, found...)
		return err
	})
	for _, e := range out { // a folder precedes its subfolders
		moveLogsBeside(e, byDir)
		out = append(out, takeLogs(e)...)
	}
	return placeClusterStates(out, byDir), err
}

// hasEngineFiles reports whether a directory has the tables or the logs of a storage engine.
func hasEngineFiles(l analyze.Listing) bool {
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
func read(e *analyze.Excerpt, ctx context.Context, fsys fs.FS, name string, text *bufio.Reader, progress func(int64)) ([]*analyze.Excerpt, error) {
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
		if refuses(e, name, content) {
			return nil, err
		}
		content = withLastLineEnded(append([]byte{}, plain.Fold(content)...))
		if *own.into != nil { // a browser saved the files of several nodes in one folder
			return beside(e, base, content), err
		}
		if *own.into = content; own.into == &e.State {
			e.Sent = base
		}
		return nil, err
	}
	if e.IsDataDirectory && !textName.MatchString(path.Base(name)) || !plain.IsText(text) {
		return nil, context.Cause(ctx)
	}
	head, _ := text.Peek(text.Size()) // an error comes again with the first read
	if refuses(e, name, head) {
		return nil, context.Cause(ctx)
	}
	e.TextFiles++
	isShort := len(head) < text.Size()
	if isShort {
		e.ShortText = bytes.Clone(head)
	}
	nodes, err := paste.Read(text)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil // a compressed log that was cut
	}

	// People quote a message without its time and level. Among several nodes nothing shows whose it is, and it must not become one itself.
	if isShort && len(nodes) == 1 {
		if again := paste.ParseWith(e.ShortText, startlog.ReportsFailure); len(again) == 1 {
			nodes = again
		}
	}
	return pasted(e, nodes, path.Base(name)), err
}

// nodeWords match a text or a file name that may be about a node.
var nodeWords = regexp.MustCompile(`seqno|WSREP|wsrep_|grastate|gvwstate|metadata[12]`)

// refuses reports whether a text would be misread, and records it as unread if it may be about a node.
func refuses(e *analyze.Excerpt, name string, start []byte) bool {
	err := plain.Refusal(start)
	if err == nil {
		return false
	}

	// The copy of a host has mails and odd texts of other programs. Those must not withdraw the verdict.
	wasSent := e.Dir == "." || path.Dir(e.Dir) == "." && textName.MatchString(name) || path.Ext(name) == ".eml"
	if wasSent || nodeWords.MatchString(name) || nodeWords.Match(plain.WithoutZeros(start)) {
		e.Refused = append(e.Refused, analyze.Problem{Path: name, Err: err})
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
func beside(e *analyze.Excerpt, file string, state []byte) []*analyze.Excerpt {
	if !strings.HasPrefix(strings.ToLower(file), "grastate") {
		return nil
	}
	e.Host = cmp.Or(e.Host, e.Sent)
	return []*analyze.Excerpt{{Path: e.Path, Input: e.Input, Host: file, Pasted: true, State: state, Dir: e.Dir}}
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
func pasted(e *analyze.Excerpt, nodes []*paste.Node, file string) (out []*analyze.Excerpt) {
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
				e.Logs = append(e.Logs, analyze.LogFile{Stem: analyze.Rotated.ReplaceAllString(file, ""), Text: n.Log})
			}
			n.Log = nil
		}
		first := analyze.Excerpt{Path: e.Path, Input: e.Input, Host: n.Name, Origin: n.Path, Pasted: true, State: n.State, View: n.View, Log: n.Log, Status: n.Status, Stem: stem, Dir: e.Dir}
		first.ShortText = e.ShortText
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
func join(c *analyze.Cluster, partial *analyze.Cluster, lost []string) bool {
	// Arbitrators have no data, so the answer is that of the excerpts.
	hasServer := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Role != "arbitrator" })
	if !hasServer && len(partial.Nodes) > 0 {
		for _, n := range c.Nodes {
			n.IsOutsider = true
		}
		partial.Nodes = append(partial.Nodes, c.Nodes...)
		*c = *partial
		return true
	}

	i := slices.IndexFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == c.Verdict.Recommended })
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
		n.IsOutsider = true
		c.Nodes = append(c.Nodes, n)
	}
	c.Findings = append(c.Findings, partial.Findings...)
	analyze.SortFindings(c.Findings)
	return true
}

// unnamed names a node by its place in a text.
func unnamed(i int) string { return fmt.Sprint(analyze.UnnamedPrefix, i+1) }

// recognised returns the excerpts in an input that some family knows.
func (r *run) recognised(ctx context.Context, number int) (out []*found, err error) {
	src, systems, o := r.sources[number], r.systems, r.options
	logs := newLongLogs(src.FS())
	list, err := excerptsOf(ctx, src, number, logs)
	r.result.UnreadLogs = append(r.result.UnreadLogs, logs.failures(src.Path())...)
	for _, e := range list {
		for _, text := range e.Refused {
			isWholeInput := len(list) == 1 && len(e.Listing.Files) == 1
			r.failed(number, prose.Either(isWholeInput, ".", text.Path), text.Err)
		}
	}

	for n, e := range append(list, wholeText(list)...) {
		if n >= len(list) && len(out) > 0 {
			break
		}
		if e.State != nil { // two families have this file
			e.System = o.System
		}
		i := slices.IndexFunc(systems, func(s analyze.System) bool { return (o.System == "" || o.System == s.Name()) && s.Recognises(e) })
		if i < 0 {
			continue
		}
		out = append(out, &found{system: systems[i], source: number, candidate: analyze.Candidate{Dir: "."}, excerpt: e})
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
		case len(out) == 1 && e.Pasted, e.IsHost: // as the input, or as its directory
		case e.Listing != nil && e.Pasted && e.Host == "" && times[e.Listing.Path] > 1:
			e.Host = unnamed(i)
		case e.Listing != nil && e.Listing.Path != "": // several are told apart by their paths
			f.candidate.Dir = path.Join(".", strings.TrimPrefix(e.Listing.Path, "/"))
		case e.Host == "":
			e.Host = cmp.Or(e.Stem, unnamed(i)) // the latter is no name that a host may have
		}
	}
	return out, err
}
