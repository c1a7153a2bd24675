package cowsql

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/plans"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	pasted "github.com/lastwrite/lastwrite/parse/text/listing"
)

// Recognises takes the listing of a raft directory, its member files, the directory in which
// LXD kept its database up to 3.14, and the log of a daemon.
func (System) Recognises(e *analyze.Excerpt) bool {
	return isListing(e) || hasOnlyMemberFiles(e) || e.HasLogOf("cowsql")
}

// hasOnlyMemberFiles reports whether a folder has go-dqlite's two files about members, and no text that lists more.
func hasOnlyMemberFiles(e *analyze.Excerpt) bool {
	isText := func(f pasted.File) bool { return path.Ext(f.Name) == ".out" || path.Ext(f.Name) == ".txt" }
	return !e.Pasted && e.Has("cluster.yaml") && e.Has("info.yaml") && !slices.ContainsFunc(e.Listing.Files, isText)
}

// HasOnlyNames reports whether all segment and snapshot files of a directory are empty. A crash can leave
// one closed file so, but not several, and not the metadata with it.
func (System) HasOnlyNames(entries analyze.Listing) bool {
	numbered, hasMetadata := 0, false
	for _, e := range entries {
		isEmpty := func() bool {
			info, err := e.Info()
			return err == nil && info.Mode().IsRegular() && info.Size() == 0
		}
		switch kind := cowsql.ParseName(e.Name()).Kind; kind {
		case cowsql.KindMetadata:
			hasMetadata = hasMetadata || !isEmpty()
		case cowsql.KindClosed, cowsql.KindSnapshotData, cowsql.KindOpen:
			if !isEmpty() {
				return false
			}
			if kind != cowsql.KindOpen {
				numbered++
			}
		}
	}
	return numbered > 1 || numbered == 1 && !hasMetadata
}

func isListing(e *analyze.Excerpt) bool {
	if e.Listing == nil || strings.HasSuffix(e.Listing.Path, ".bak") {
		return false
	}
	return slices.ContainsFunc(e.Listing.Files, func(f pasted.File) bool {
		n := cowsql.ParseName(f.Name)
		return n.Kind == cowsql.KindClosed && !n.Short || n.Kind == cowsql.KindSnapshotData || n.Kind == cowsql.KindMetadata
	}) || ancient(e.Listing)
}

// ancient reports whether a directory is of the raft library that LXD used up to 3.14:
// logs.db (hashicorp/raft with BoltDB) and a directory with snapshots.
func ancient(d *pasted.Directory) bool {
	has := func(name string, dir bool) bool {
		return slices.ContainsFunc(d.Files, func(f pasted.File) bool { return f.Name == name && f.IsDir == dir })
	}
	return has("logs.db", false) && (has("snapshots", true) || has("snapshots", false))
}

// JudgeExcerpts says what the names and sizes of files prove.
func (System) JudgeExcerpts(list []*analyze.Excerpt, o analyze.Options) []analyze.Cluster {
	var out []analyze.Cluster
	var nodes []*listed
	var logs []*analyze.Excerpt
	for _, e := range list {
		switch {
		case !isListing(e):
			logs = append(logs, e)
		case ancient(e.Listing):
			out = append(out, ancientCluster(e))
		default:
			l := newListed(e, o)
			l.node.Host = o.Host
			nodes = append(nodes, l)
		}
	}
	if len(nodes)+len(logs) > 0 {
		out = append(out, judgeWithLogs(nodes, logs, o))
	}
	return out
}

// ancientCluster is a node of LXD before 3.15. What to do is from canonical/lxd
// issue 6980.
func ancientCluster(e *analyze.Excerpt) analyze.Cluster {
	n, found := listedNode(e, "lxd"), analyze.Findings{}
	why := "This directory belongs to LXD 3.14 or older, which stored its database in logs.db and snapshots. lastwrite does not read this format."
	found.Add("LWC068", n.Name, e.Quote(path.Join(e.Listing.Path, "logs.db"), ""), "%s LXD 3.15 to 4.24 convert it from a dump that the old version "+
		"writes at a clean shutdown. \"No database dump found\" means that it crashed before the upgrade.", why)

	// Names of files show neither the installed release nor a failed upgrade.
	found.Found[0].Title = "The database has the logs.db format of LXD 3.14 or older"
	found.Found[0].Severity = analyze.Warning
	request := plans.AskToUpgrade(n.Name)
	request.Title.SetOpening("LXD 3.0 to 3.14 write these files, so the listing shows no fault. Provide the daemon's complete log. " +
		"Only if a newer LXD refuses to start on them, see lastwrite explain LWC068.")

	return analyze.Cluster{
		System: "cowsql", Product: "lxd", Nodes: []*analyze.Node{n}, Verdict: analyze.Verdict{Reason: why}, Findings: found.Found, Plans: plan.Build(request),
	}
}

func listedNode(e *analyze.Excerpt, product string) *analyze.Node {
	n := e.Node("cowsql", product)
	n.Start.Why, n.Facts = "only file names were provided", state.NewFacts()
	return n
}

// A listed is a raft directory of which only the names are known.
type listed struct {
	*analyze.Excerpt
	*ondisk.Directory
	node    *analyze.Node
	load    *ondisk.Load
	sorted  bool // the names are in order: what is between two of them is not there
	whole   bool // nothing suggests that names were left out
	cut     bool // the text ends before the snapshots do
	holes   []ondisk.Hole
	first   uint64 // index of the closed segments, 0 without any
	last    uint64
	advised string   // what the log and the names advise together
	hollow  []string // closed segments that end before they begin
	analyze.Findings
}

func newListed(e *analyze.Excerpt, o analyze.Options) *listed {
	l := &listed{Excerpt: e, Directory: &ondisk.Directory{}, node: listedNode(e, productListed(e.Listing))}
	names := l.readNames()
	omits := e.Incomplete() != ""
	l.sorted = !omits && slices.IsSortedFunc(names, func(a, b pasted.File) int { return cmp.Compare(a.Name, b.Name) })
	for _, f := range names {
		if f.IsDir {
			l.Dirs = append(l.Dirs, f.Name)
			continue
		}
		l.Files = append(l.Files, namedFile(f))
		l.whole = l.whole || l.Files[len(l.Files)-1].Name.Kind == cowsql.KindMetadata // every node has one
	}
	slices.SortFunc(l.Files, func(a, b *ondisk.File) int { return cmp.Compare(a.Name.File, b.Name.File) })
	l.Index()
	l.findHoles()
	l.whole = l.whole && !l.endsInColumn() && !omits
	l.cut = l.Pasted && !e.Listing.Ended && l.endsEarly()
	im, ok := ondisk.ImplementationNamed(o.Server)
	if !ok {
		im, _ = ondisk.ImplementationNamed("dqlite")
		if l.node.Product == "incus" {
			im, _ = ondisk.ImplementationNamed("cowsql")
		}
	}
	l.load = ondisk.Simulate(l.Directory, im, 0)
	if other, _ := ondisk.ImplementationNamed("cowsql"); !ok && !l.load.Starts() && l.node.Product == unnamed {
		l.load = ondisk.Simulate(l.Directory, other, 0) // the milder of the two
	}
	l.describe()
	l.judge()
	return l
}

// lookalikes are letters that a scan puts for digits.
var lookalikes = strings.NewReplacer("O", "0", "o", "0", "l", "1", "I", "1", "i", "1", "|", "1")

// scanned is a name that was one of a closed segment before a scan, or a person,
// changed it.
var scanned = regexp.MustCompile(`^[\dOolIiBSZQDG|]{12,20}[-_][\dOolIiBSZQDG|]{12,20}$`)

// readNames returns the listed files. The name of a closed segment has two numbers
// of 16 digits, so that letters in it can only stand for digits; where it isn't
// certain for which, the line counts as unread.
func (l *listed) readNames() []pasted.File {
	out := slices.Clone(l.Listing.Files)
	for i, f := range out {
		if !scanned.MatchString(f.Name) || cowsql.ParseName(f.Name).Kind == cowsql.KindClosed {
			continue
		}
		if name := lookalikes.Replace(f.Name); cowsql.ParseName(name).Kind == cowsql.KindClosed && len(name) == len(cowsql.ClosedName(1, 1)) {
			out[i].Name = name
		} else {
			l.Listing.Refuse(f.Name)
		}
	}
	return out
}

// endsInColumn reports whether a hole may only be what was cut off below a
// column of names: the next segment begins another column.
func (l *listed) endsInColumn() bool {
	return l.Listing.Cut && !l.sorted && slices.ContainsFunc(l.holes, func(h ondisk.Hole) bool {
		return slices.ContainsFunc(l.Listing.Files, func(f pasted.File) bool {
			n := cowsql.ParseName(f.Name)
			return f.Top && n.Kind == cowsql.KindClosed && n.First == h.Last+1
		})
	})
}

// namedFile is a file as the loader finds it if nothing is wrong with its
// content. Only what has no content tells something of its own.
func namedFile(f pasted.File) *ondisk.File {
	out := &ondisk.File{Name: cowsql.ParseName(f.Name), Size: f.Size}
	switch out.Name.Kind {
	case cowsql.KindMetadata:
		if f.Size < 0 {
			out.Size = cowsql.MetadataSize
		}
		out.Metadata = cowsql.MetadataFile{Format: 1, Version: out.Name.Counter}
	case cowsql.KindSnapshotMeta:
		out.Meta = &cowsql.SnapshotMeta{Stop: cowsql.MetaGood}
	case cowsql.KindClosed, cowsql.KindOpen:
		if f.Size == 0 {
			out.Segment = &cowsql.Segment{File: f.Name, Stop: cowsql.EmptyFile}
		}
	}
	return out
}

// productListed names the program that a path or a neighbour belongs to.
func productListed(d *pasted.Directory) string {
	for _, p := range []struct{ mark, product string }{
		{"/incus", "incus"}, {"/lxd", "lxd"}, {"microk8s", "microk8s"}, {"k8s-dqlite", "k8s-dqlite"}, {"juju", "juju"}, {"microceph", "microceph"}, {"microovn", "microovn"}, {"microcloud", "microcloud"},
	} {
		if strings.Contains(d.Path, p.mark) {
			return p.product
		}
	}
	if slices.ContainsFunc(d.Files, func(f pasted.File) bool { return strings.HasPrefix(f.Name, "kine.sock") }) {
		return "microk8s"
	}
	return unnamed
}

// unnamed is the product of a directory that could be either library's.
const unnamed = "cowsql or dqlite"

// findHoles looks for indexes that no closed segment holds, after the newest
// snapshot.
func (l *listed) findHoles() {
	next := uint64(0)
	if n := len(l.Pairs); n > 0 {
		next = l.Pairs[n-1].Index + 1
	}
	for _, f := range l.Closed {
		if f.Name.Last < f.Name.First {
			l.hollow = append(l.hollow, f.Name.File)
			continue
		}
		l.first = cmp.Or(l.first, f.Name.First)
		next = cmp.Or(next, f.Name.First)
		if f.Name.First > next {
			l.holes = append(l.holes, ondisk.Hole{First: next, Last: f.Name.First - 1})
		}
		next = max(next, f.Name.Last+1)
		l.last = max(l.last, f.Name.Last)
	}
}

// endsEarly reports whether a snapshot, or the .meta file of one, may follow the
// last name: a log that doesn't begin at index 1 needs a snapshot.
func (l *listed) endsEarly() bool {
	n := l.Files[len(l.Files)-1].Name
	isInSnapshot := strings.HasPrefix(n.File, "snapshot-") && n.Kind != cowsql.KindSnapshotMeta // the name itself may be truncated
	isPastSnapshots := len(l.Pairs) > 0 || l.sorted && n.File > "snapshot-"
	return isInSnapshot || !isPastSnapshots && l.first > 1
}

// showsOpenSegments reports whether the listing continues past the place of their names.
func (l *listed) showsOpenSegments() bool {
	return !l.Pasted || l.Listing.Ended || len(l.Pairs) > 0
}

// proven reports whether what isn't listed isn't there.
func (l *listed) proven() bool { return l.whole || l.sorted }

// describe fills what the report says about the node.
func (l *listed) describe() {
	f := l.node.Facts.(*state.Facts)
	p := analyze.Position{Index: l.last, Bound: analyze.AtLeast}
	var newest *ondisk.Snapshot
	if n := len(l.Pairs); n > 0 {
		newest = l.Pairs[n-1]
		p.Term, p.Index = newest.Term, max(p.Index, newest.Index)
	}
	if p.Index == 0 {
		p.Bound = analyze.None
	}
	l.node.Position = p
	m := &state.Model{Directory: l.Directory, Log: &ondisk.History{}}
	f.AddSegments(m)
	f.AddSnapshots(m, newest)
	f.AddNames(m)
	f.FirstIndex, f.LastIndex, f.LastTerm = l.first, p.Index, p.Term
	l.node.Picture = lists.Map(l.Closed, func(x *ondisk.File) analyze.Stretch {
		return analyze.Stretch{Mark: analyze.MarkStored, First: x.Name.First, Last: max(x.Name.First, x.Name.Last), Label: x.Name.File}
	})
	for _, h := range l.holes {
		if l.proven() {
			l.node.Picture = append(l.node.Picture, analyze.Stretch{Mark: analyze.MarkGap, First: h.First, Last: h.Last, Label: "not listed"})
		}
	}
	if l.whole && !l.cut && !l.load.Starts() {
		l.node.Start = analyze.Start{Outcome: l.load.Outcome, Server: l.load.Implementation.Describe(), Why: "based on the file names", Error: l.load.Err()}
	}
}

func (l *listed) add(id, file, quote, format string, args ...any) {
	var evidence []analyze.Evidence
	if file != "" {
		evidence = l.Quote(path.Join(l.Listing.Path, file), quote)
	}
	l.Add(id, l.Name, evidence, format, args...)
}

// judge writes the findings that names alone prove.
func (l *listed) judge() {
	refuses := l.node.Start.Outcome == analyze.Refuses || l.node.Start.Outcome == analyze.Crashes
	for _, h := range l.holes {
		n := h.Last - h.First + 1
		if !l.proven() {
			continue
		}
		id, words := "LWC010", ""
		if l.load.PastSnapshot {
			id = "LWC011"
		}
		if refuses {
			words = fmt.Sprintf(" The server does not start: %q.", l.load.Err())
		}
		l.add(id, cowsql.ClosedName(h.First, h.Last), "not listed", "%s %s missing (%s): no listed segment contains %s, and the log continues after the "+
			"gap.%s Another node or a backup may have the missing %s. Do not delete the segment after the gap.",
			prose.Sentence(prose.Range("index", h.First, h.Last)), prose.Verb(n, "is", "are"), prose.Count(n, "entry"), prose.Verb(n, "it", "them"), words,
			prose.Verb(n, "entry", "entries"))
	}
	for i, f := range l.Closed {
		if i > 0 && f.Name.First <= l.Closed[i-1].Name.Last && f.Name.Last >= f.Name.First {
			l.add("LWC016", f.Name.File, "", "%s and %s cover the same indexes. Do not choose one by size or date: "+
				"their contents must be compared.", l.Closed[i-1].Name.File, f.Name.File)
		}
	}
	for _, name := range l.hollow {
		l.add("LWC017", name, "", "%s has an inverted range, so it contains no entries. dqlite 1.17 and later crashes on it. "+
			"It can be removed while the node is stopped.", name)
	}
	l.snapshots()
	l.leftovers()
	l.judgeLoggedDamage()
	l.add("LWC077", "", "", "%s", l.summary())
}

// snapshots judges snapshots of which one of the two files is missing.
func (l *listed) snapshots() {
	var left []string
	var size int64
	for i, f := range l.Files {
		n := f.Name
		if n.Kind != cowsql.KindSnapshotData || l.File(n.File+".meta") != nil {
			continue
		}
		switch {
		case !l.proven() && len(l.Pairs) == 0, l.Listing.Cut && !l.sorted, l.cut && i >= len(l.Files)-2:
			// its .meta may be where the text was cut, or be the last name, truncated
		case len(l.Pairs) > 0 && n.Index < l.Pairs[len(l.Pairs)-1].Index:
			left, size = append(left, n.File), size+max(f.Size, 0)
		default:
			l.add("LWC030", n.File, n.File+".meta is not listed", "The latest snapshot has no .meta file, so the next start deletes it. "+
				"Copy the directory before this node is started.")
		}
	}
	if len(left) > 0 {
		room := ""
		if size > 0 {
			room = ", which frees " + prose.Size(size)
		}
		l.add("LWC030", left[0], "no .meta", "%s (%s) %s no .meta file and %s older than the latest complete snapshot. These are leftovers: "+
			"the next start deletes them%s, and they may be deleted by hand while the node is stopped.",
			prose.Count(len(left), "snapshot"), prose.Join(left), prose.Verb(len(left), "has", "have"), prose.Verb(len(left), "is", "are"), room)
	}
}

// leftovers names the files of earlier starts.
func (l *listed) leftovers() {
	var aside, unfinished []string
	for _, f := range l.Files {
		switch f.Name.Kind {
		case cowsql.KindCorrupt:
			aside = append(aside, f.Name.File)
		case cowsql.KindTemporary:
			unfinished = append(unfinished, f.Name.File)
		}
	}
	if len(aside) > 0 {
		l.add("LWC027", aside[0], "", "An earlier start quarantined %s because of damage and continued without the entries that %s. Keep %s: "+
			"those transactions may exist "+
			"nowhere else.", prose.Count(len(aside), "segment"), prose.Verb(len(aside), "it contains", "they contain"), prose.Verb(len(aside), "it", "them"))
	}
	if len(unfinished) > 0 {
		l.add("LWC028", unfinished[0], "", "%s %s never finished. "+
			"The server deletes "+
			"%s at startup.", prose.Count(len(unfinished), "file"), prose.Verb(len(unfinished), "was", "were"), prose.Verb(len(unfinished), "it", "them"))
	}
}

// summary says what the names show, and what they can't.
func (l *listed) summary() string {
	var s []string
	say := func(format string, args ...any) { s = append(s, fmt.Sprintf(format, args...)) }
	if l.HasOnlyNames() {
		say("All its segment and snapshot files are empty, so this is from their names only. If they are empty on the host too, the node has no data.")
	}
	if l.first > 0 {
		say("The closed segments cover indexes %s to %s.", prose.Number(l.first), prose.Number(l.last))
	}
	if n := len(l.Pairs); n > 0 {
		say("The latest complete snapshot ends at index %s.", prose.Number(l.Pairs[n-1].Index))
	}
	switch {
	case len(l.Open) > 0:
		names := lists.Map(l.Open, func(f *ondisk.File) string { return f.Name.File })
		say("%s (%s): the server was running, or had been killed, when the listing was made. "+
			"The names do not show "+
			"which entries %s.", prose.Count(len(l.Open), "open segment"), prose.Join(names), prose.Verb(len(names), "it contains", "they contain"))
	case l.whole && l.showsOpenSegments() && len(l.Closed) > 0 && len(l.holes) == 0:
		say("There is no open segment, so the node was stopped cleanly.")
	}
	if l.cut {
		say("The listing ends before the last snapshot, so it does not show whether the node starts.")
	}
	if !l.whole {
		text := "The listing is incomplete: it has neither metadata1 nor metadata2."
		switch {
		case l.Incomplete() != "":
			text = l.Incomplete()
		case l.endsInColumn():
			text = "The listing is incomplete: its last line has fewer columns than the others."
		}
		if len(l.holes) > 0 && !l.proven() {
			h := l.holes[0]
			text += fmt.Sprintf(" %s not in this listing, which does not mean that %s lost.",
				prose.Sentence(prose.Range("index", h.First, h.Last))+prose.Verb(h.Last-h.First+1, " is", " are"), prose.Verb(h.Last-h.First+1, "it is", "they are"))
		}
		say("%s", text)
	}
	say("File names cannot prove that the content is intact, and they omit the term of the last entry.")
	return strings.Join(s, " ")
}

// judgeListed puts all listed nodes into one cluster: names don't tell whether
// they belong together.
func judgeListed(nodes []*listed) analyze.Cluster {
	c := analyze.Cluster{System: "cowsql", Product: nodes[0].node.Product}
	var stopped []*listed
	for _, l := range nodes {
		c.Nodes = append(c.Nodes, l.node)
		c.Findings = append(c.Findings, l.Found...)
		if o := l.node.Start.Outcome; o == analyze.Refuses || o == analyze.Crashes {
			stopped = append(stopped, l)
		}
	}
	analyze.SortFindings(c.Findings)
	c.Verdict.Reason = reach(nodes)
	markHighestIndex(nodes)
	title := "Do not start anything yet: file names alone do not show whether a start is safe. Back up the directories, then collect bundles."
	unread := slices.IndexFunc(nodes, func(l *listed) bool { return l.Listing.Unread > 0 })
	switch {
	case len(stopped) > 0:
		title = stopped[0].advice()
	case unread >= 0:
		title = fmt.Sprintf("Copy the files before you start anything: part of the listing of %s cannot be parsed.", nodes[unread].Name)
	}
	if hollow := lists.Where(nodes, func(l *listed) bool { return l.HasOnlyNames() }); len(hollow) > 0 {
		title += " This is from names only: the files of " + prose.Join(lists.Map(hollow, func(l *listed) string { return l.Name })) + " are empty."
	}
	var hosts []*recovery.Host
	for _, l := range nodes {
		hosts = append(hosts, recovery.ExcerptHost(l.Excerpt, l.node.Product, l.node.Host))
	}
	c.Plans = plan.Build(plan.AskForFiles(title, hosts).Because(describeListings(nodes)))
	return c
}

// advice says what to do about a node that doesn't start.
func (l *listed) advice() string {
	switch {
	case l.advised != "":
		return l.advised
	case len(l.holes) > 0:
		h := l.holes[0]
		return fmt.Sprintf("Node %s cannot start without log %s. Look for the missing segment files on the other nodes.",
			l.Name, prose.Range("entry", h.First, h.Last))
	case len(l.hollow) > 0:
		return fmt.Sprintf("Stop %s and move %s out of its directory: the file has no entries, and the node crashes on it.", l.Name, l.hollow[0])
	}
	return fmt.Sprintf("Copy the directory of %s before you change anything: the node does not start.", l.Name)
}

// markHighestIndex marks the nodes whose file names reach furthest. That is no verdict: names
// have no terms, and show nothing of the open segments.
func markHighestIndex(nodes []*listed) {
	var highest uint64
	for _, l := range nodes {
		highest = max(highest, l.node.Position.Index)
	}
	if len(nodes) < 2 || highest == 0 {
		return
	}

	for _, l := range nodes {
		if l.node.Position.Index == highest {
			l.node.Holds = "highest index by file names"
		}
	}
}

// reach says which node goes furthest, as far as names tell.
func reach(nodes []*listed) string {
	last := func(l *listed) uint64 { return l.node.Position.Index }
	order := slices.Clone(nodes)
	slices.SortStableFunc(order, func(a, b *listed) int { return cmp.Compare(last(b), last(a)) })
	if len(order) == 1 || last(order[0]) == 0 {
		return "Only file names were provided, and they do not show which node is the most advanced."
	}
	var first, behind []string
	for _, l := range order {
		if last(l) == last(order[0]) {
			first = append(first, l.Name)
		} else {
			behind = append(behind, fmt.Sprintf("%s is at %s (%s behind)", l.Name, prose.Number(last(l)), prose.Count(last(order[0])-last(l), "entry")))
		}
	}
	text := fmt.Sprintf("Judging by file names, %s %s the most advanced, at "+
		"index %s or later", prose.Join(first), prose.Verb(len(first), "is", "are"), prose.Number(last(order[0])))
	if len(behind) > 0 {
		text += "; " + prose.Join(behind)
	}
	return text + "."
}

// listedElsewhere reports whether a directory holds no file of the library, but
// a text that lists them: that is how reports of MicroK8s come.
func listedElsewhere(fsys fs.FS, dir string) bool {
	entries, _ := fs.ReadDir(fsys, dir) // what can't be read is reported with the node
	text := false
	for _, e := range entries {
		if cowsql.ParseName(e.Name()).Kind != cowsql.KindOther {
			return false
		}
		text = text || e.Type().IsRegular() && (path.Ext(e.Name()) == ".out" || path.Ext(e.Name()) == ".txt")
	}
	return text
}
