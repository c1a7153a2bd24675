package plans

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A directory is the repaired data directory of one host.
type directory struct {
	host       *ondisk.Host
	begin      begin
	groups     []*state.Group
	unproven   map[claim]bool // whose position the written files do not bear out
	steps      []analyze.Step
	promise    []analyze.Promise
	warnings   []string
	done       map[string]bool              // files that have their step
	edits      map[string][]recovery.Action // how to come to a file's new content where it lies, if a line does it
	configured *manticore.Config            // manticore.json as it is written
	result     *ondisk.Host                 // the directory, read again
	asksAll    bool                         // it finds the node that begins only if no other one answers
	baseRuns   bool                         // it joins running nodes
	dropped    []recovery.Action            // remove files where they lie; their paths are those of the copy
	repaired   map[string]*ondisk.File      // the .meta files as they are written
	repairs    []string                     // clauses for the title

	rebuildsRegistry bool // it gets a manticore.json without clusters, from its table directories
}

// make fills the directory. It returns why none can be written, "" if one is.
func (d *directory) make() string {
	h := d.host
	d.done, d.edits = map[string]bool{}, map[string][]recovery.Action{}
	if blocking := d.problems().With(check.BlocksStart); len(blocking) > 0 {
		return cmp.Or(blocking[0].Reason, blocking[0].ID)
	}
	if why := d.config(); why != "" {
		return why
	}
	d.repairTables()
	if !d.dropLogs() && !h.HasUnreadLogs {
		d.logs()
	}
	for _, g := range d.groups {
		for _, m := range g.Members {
			if m.Host == h && (m.Entry != nil || m.Counts) {
				d.state(g, m)
			}
		}
	}
	for _, name := range h.Below(".") {
		movedConf := h.Moved() && name == h.Conf.File
		inData := ondisk.Below(name, h.Data) && name != ondisk.PackagedConf && name != ondisk.PackagedLog // on a host they are listed with the data
		belongs := inData || ondisk.Below(name, h.BinlogDir) || movedConf
		if d.done[name] || !belongs {
			continue
		}
		if why := leftOut(name); why != "" {
			d.leaveOut(name, why)
			continue
		}
		d.add(analyze.Step{Op: analyze.Copy, File: name, Parts: []analyze.Part{d.whole(name)}})
	}
	d.result = d.forecast()
	return ""
}

// problems returns the problems of the host in all its clusters.
func (d *directory) problems() (found check.Problems) {
	for _, g := range d.groups {
		if m := g.MemberOn(d.host); m != nil {
			found = append(found, m.Problems...)
		}
	}
	return found
}

func (d *directory) add(s analyze.Step) {
	s.Node = d.host.Name
	d.done[s.File] = true
	d.steps = append(d.steps, s)
}

func (d *directory) whole(name string) analyze.Part {
	return analyze.Part{Node: d.host.Name, File: name, Length: -1}
}

func (d *directory) leaveOut(name, why string) {
	d.add(analyze.Step{Op: analyze.LeaveOut, File: name, Because: why})
}

func leftOut(name string) string {
	if why, ok := recovery.LeftOut(name); ok {
		return string(why)
	}
	base := path.Base(name)
	switch {
	case strings.HasSuffix(base, ".spl"):
		return string(recovery.Process)
	case strings.HasSuffix(base, ".meta.new"), strings.HasSuffix(base, ".ram.new"):
		return "an unfinished save of a table"
	case strings.HasPrefix(base, "grastate.dat."):
		return "LWM006"
	case strings.HasPrefix(base, "manticore.json."):
		return "LWM002"
	case manticore.IsSharedMemory(base):
		return "belongs in /dev/shm, not in this directory"
	}
	return ""
}

// An edit replaces bytes of a JSON file.
type edit struct {
	at, length int64
	insert     string
}

// config writes manticore.json: a host that begins a cluster has no nodes in
// its entry, and all others have the address of that host alone. With the whole
// list, two that start together find each other closed and begin clusters of
// their own (measured with 29.0.2).
func (d *directory) config() string {
	h := d.host
	name := path.Join(h.Data, "manticore.json")
	src, from, because := h.Salvage, h.Name, ""
	switch {
	case h.IsPlain:
		return ""
	case d.rebuildsRegistry:
		d.rebuildRegistry()
		return ""
	case !h.IsUsable(src):
		src, from = d.borrowed()
		if src == nil {
			return "LWM001: its manticore.json is damaged, and no other node has the same tables"
		}
		because = "LWM001: the file of " + from + ", which has the same clusters and tables"
	}
	written := *src
	written.File, written.Clusters = name, slices.Clone(src.Clusters)
	d.configured = &written
	var edits []edit
	var lists []recovery.List
	whole := from != h.Name || src.File != name // the file cannot be changed where it lies
	for i := range src.Clusters {
		c, to := &src.Clusters[i], &written.Clusters[i]
		w, known := d.beginner(c.Name)
		if tables := d.tablesOf(c); known && len(tables) > len(c.Tables) {
			to.Tables = tables
			edits = append(edits, setMember(c, "indexes", c.TablesAt, tables))
			because = cmp.Or(because, "LWM031: puts a table back into the cluster")
			whole = true
		}
		if user := d.lostUser(c); known && user != "" {
			to.User = user
			edits = append(edits, setMember(c, "user", parse.Span{}, user))
			because = cmp.Or(because, "the replication user of its peers, without which a start drops the cluster")
			whole = true
		}
		ofItself := c.SelfBootstrap && len(c.Nodes) == 1 && h.Server.Version.AtLeast(ondisk.KeepsEntries)
		switch {
		case !known, w.Host == h && (len(c.Nodes) == 0 || ofItself):
			continue // it begins the cluster by itself
		case d.baseRuns && reaches(c, w):
			continue
		case w.Host == h:
			to.Nodes = nil
			because = cmp.Or(because, "an empty node list, to bootstrap the cluster")
		default:
			to.Nodes = d.nodesFor(c, w)
			if len(to.Nodes) == 0 {
				return fmt.Sprintf("LWM034: neither its manticore.json nor that of another node lists other members of %s", c.Name)
			}
			because = cmp.Or(because, "lists only the bootstrap node")
		}
		if c.SelfBootstrap && w.Host != h { // with one address it would begin a cluster, or refuse to
			to.SelfBootstrap = false
			edits = append(edits, edit{c.SelfAt.Offset, c.SelfAt.Length, "false"})
		}
		if slices.Equal(to.Nodes, c.Nodes) && to.SelfBootstrap == c.SelfBootstrap {
			continue
		}
		var value any = append([]string{}, to.Nodes...)
		if c.NodesJoined {
			value = strings.Join(to.Nodes, ",")
		}
		edits = append(edits, setMember(c, "nodes", c.NodesAt, value))
		list, ok := editInPlace(src, c, to)
		lists, whole = append(lists, list), whole || !ok
	}
	if len(edits) == 0 && from == h.Name && src.File == name {
		d.add(analyze.Step{Op: analyze.Copy, File: name, Parts: []analyze.Part{d.whole(name)}})
		return ""
	}
	if !whole {
		d.edits[name] = []recovery.Action{do.EditList{Lists: lists, Why: "the command reduces the list of peers to " +
			prose.Either(d.baseRuns, "a running node", "the node that will bootstrap")}.On(nil)}
	} else if h.Broken() {
		d.edits[name] = d.rewriteRegistry(name)
	}
	d.add(analyze.Step{Op: analyze.Assemble, File: name, Because: because, Parts: editedParts(from, src.File, edits)})
	return ""
}

// editInPlace returns the edit that turns a cluster's entry into another one. ok is false if sed could not locate it.
// searchd omits an empty node list (src/searchdconfig.cpp ClusterDesc_t::Save).
func editInPlace(file *manticore.Config, c, to *manticore.Cluster) (list recovery.List, ok bool) {
	list = recovery.List{Name: "nodes", Elements: to.Nodes, Joined: c.NodesJoined, IsNew: c.NodesAt.Length == 0}
	ok = !strings.ContainsAny(strings.Join(c.Nodes, ""), `]"\`)
	ok = ok && (list.IsNew || isOnOneLine(c))
	if to.SelfBootstrap != c.SelfBootstrap {
		list.Unsets = "self_bootstrap_on_startup"
		ok = ok && c.SelfAt.Length == int64(len("true")) && (len(file.Clusters) == 1 || !list.IsNew)
	}
	switch {
	case list.IsNew:
		isTable := slices.ContainsFunc(file.Tables, func(t manticore.Table) bool { return t.Name == c.Name })
		ok = ok && !isTable && !slices.Contains([]string{"clusters", "indexes", "options"}, c.Name)
	case len(file.Clusters) > 1:
		ok = ok && c.NodesAt.Offset-c.Span.Offset == int64(len("{\n\"nodes\":")) // as the server writes it
	default:
		return list, ok
	}
	list.Object = c.Name
	return list, ok && identifier.MatchString(c.Name)
}

// isOnOneLine reports whether a node list has no room for the line breaks and indentation that a formatter adds.
func isOnOneLine(c *manticore.Cluster) bool {
	compact, _ := json.Marshal(append([]string{}, c.Nodes...)) // strings always have a text
	return c.NodesJoined || c.NodesAt.Length <= int64(len(compact)+max(0, len(c.Nodes)-1))
}

// reaches reports whether a normal start with a cluster's entry asks a member, and does not bootstrap.
func reaches(c *manticore.Cluster, m *state.Member) bool {
	if len(m.Host.Addresses) == 0 {
		return len(c.Nodes) > 1
	}
	return !c.SelfBootstrap && slices.ContainsFunc(c.Nodes, func(address string) bool { return slices.Contains(m.Host.Addresses, address) })
}

// editsNodeList reports whether the directory gets another manticore.json.
func (d *directory) editsNodeList() bool {
	return slices.ContainsFunc(d.steps, func(s analyze.Step) bool { return s.Op == analyze.Assemble && d.repaired[s.File] == nil })
}

// beginner is the member that begins the cluster of that name on this host.
func (d *directory) beginner(cluster string) (*state.Member, bool) {
	for _, g := range d.groups {
		if g.Name == cluster && d.begin[g] != nil && slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Host == d.host }) {
			return d.begin[g], true
		}
	}
	return nil, false
}

func (d *directory) borrowed() (*manticore.Config, string) {
	have := slices.Sorted(maps.Keys(d.host.Tables))
	for _, g := range d.groups {
		for _, m := range g.Members {
			c := m.Host.Salvage
			if m.Host == d.host || m.Entry == nil || c == nil || !c.Whole {
				continue
			}
			if slices.Equal(slices.Sorted(maps.Keys(m.Host.Tables)), have) {
				return c, m.Host.Name
			}
		}
	}
	return nil, ""
}

// nodesFor is the address under which the beginner of a cluster can be asked.
// Where no file tells it, that is the longest list of nodes, without the host's
// own address. Containers get their numeric addresses in the order of their
// starts, so that only a name means one of them.
func (d *directory) nodesFor(c *manticore.Cluster, w *state.Member) []string {
	all := c.Nodes
	for _, g := range d.groups {
		for _, m := range g.Members {
			if g.Name == c.Name && m.Entry != nil && len(m.Entry.Nodes) > len(all) {
				all = m.Entry.Nodes
			}
		}
	}
	moving := w.Host.OnHost().Bare() && slices.ContainsFunc(all, isNumeric)
	for _, known := range []func(string) bool{
		func(a string) bool { return slices.Contains(all, a) && !(moving && isNumeric(a)) },
		func(a string) bool { return !state.IsLoopback(a) && !moving },
	} {
		if i := slices.IndexFunc(w.Host.Addresses, known); i >= 0 {
			return w.Host.Addresses[i : i+1]
		}
	}
	others := slices.DeleteFunc(slices.Clone(all), func(a string) bool { return slices.Contains(d.host.Addresses, a) })
	isOnOneMachine := len(all) > 0 && state.IsLoopback(all[0]) && len(w.Host.Addresses) > 0 && !slices.Contains(d.host.Addresses, w.Host.Addresses[0])
	if len(others) == 0 && isOnOneMachine { // an unfinished recovery has reduced the lists to this host
		return w.Host.Addresses[:1]
	}
	d.asksAll = true
	if moving {
		d.warnings = append(d.warnings, fmt.Sprintf("Containers get new addresses in the order in which they start, so a joiner contacts all nodes of %s. "+
			"Start each only after the previous node is synced.", c.Name))
		return slices.Clone(all)
	}
	d.warnings = append(d.warnings, fmt.Sprintf("The address of %s is unknown, so a joiner contacts all nodes of %s. "+
		"Start each only after the previous node is synced.", w.NodeName(), c.Name))
	return others
}

// isNumeric reports whether an address has a number and no name.
func isNumeric(address string) bool {
	_, err := netip.ParseAddrPort(address)
	return err == nil
}

// state writes the grastate.dat of one cluster. Who begins it may; all others
// may not, and have the position that their tables prove, or none.
func (d *directory) state(g *state.Group, m *state.Member) {
	if d.rebuildsRegistry {
		d.dropClusterState(m)
		return
	}
	w := d.begin[g]
	if m.Dir == "" || w == nil {
		return
	}
	if d.needsReset(g, m) {
		d.reset(g, m)
		if d.baseRuns && mayOverstatePosition(g, m) {
			d.warnings = append(d.warnings, "The tables of "+m.NodeName()+" may end before the position that it has recorded. An IST would skip the difference.")
		}
		return
	}
	if d.baseRuns || m.IsErased() { // the provider takes such a node for new
		return
	}
	name := m.StatePath()
	id, ok := galera.ParseUUID(m.UUID)
	if !ok {
		return // the provider takes the node for new
	}
	if m.State != nil && len(m.State.Faults()) == 0 && m.UUID != w.UUID && !m.State.SafeToBootstrap {
		return // of another history: it takes a full state transfer as it is
	}
	s := galera.SavedState{Version: galera.StateVersion, UUID: id, Seqno: -1, SafeToBootstrap: m == w}
	seqno, _, writable := g.Seqno(m)
	switch {
	case m.Zeroed():
		s.UUID = galera.UUID{}
	case d.unproven[claim{g.Name, d.host.Name}]:
		if m != w {
			d.warnings = append(d.warnings, fmt.Sprintf("%s needs an SST in %s: its recoverable data does not match its seqno.", d.host.Name, g.Name))
		}
	case m.UUID != w.UUID:
	case writable:
		s.Seqno = seqno
	case m.Clean() && g.Ahead(m) == 0:
		s.Seqno = m.State.Seqno
	}
	if s.Seqno >= 0 {
		d.promise = append(d.promise, analyze.Promise{Node: d.host.Name, Cluster: g.Name, Index: uint64(s.Seqno)})
	}
	if m.State != nil && m.State.SavedState == s && len(m.State.Faults()) == 0 && !m.IsUp() {
		return // as it is
	}
	because := fmt.Sprintf("LWM039: %s", prose.Seqno(s.Seqno))
	switch {
	case m == w && s.Seqno >= 0:
		because = fmt.Sprintf("bootstraps %s at %s", g.Name, prose.Seqno(s.Seqno))
	case m == w:
		because = fmt.Sprintf("bootstraps %s; its seqno is not proven", g.Name)
	case s.Seqno < 0:
		because = "joins by SST: the tables of this directory do not prove a seqno"
	}
	if provider.IsEditable(m.State) && m.State.UUID == s.UUID {
		why := prose.If(s.Seqno >= 0, "write the position recovered from the tables, and ") + "allow the bootstrap on one node only"
		d.edits[name] = []recovery.Action{do.Edit{Lines: stateLines(g, m, w, s), Guards: stateGuards(m), Why: why}.On(nil)}
	}
	d.add(analyze.Step{Op: analyze.Write, File: name, Because: because, Parts: []analyze.Part{{Data: s.Encode()}}})
}

// stateLines are the lines of a member's grastate.dat that have to change where
// it lies. Who joins needs a seqno only to be spared a state transfer, if its
// server does not remember it, and must not keep one that its tables do not
// hold.
func stateLines(g *state.Group, m, w *state.Member, s galera.SavedState) (out []string) {
	if m.IsUp() { // its stop writes the exact seqno, and may set the flag
		return provider.StateLines(s, "safe_to_bootstrap")
	}
	start, _, _ := g.Seqno(w)
	spared := s.Seqno == start && !remembers(g, m)
	needed := m == w || s.Seqno < 0 || spared
	if m.State.Seqno != s.Seqno && m.UUID == w.UUID && needed {
		out = append(out, provider.StateLines(s, "seqno")...)
	}
	if m.State.SafeToBootstrap != s.SafeToBootstrap { // only one node may have it
		out = append(out, provider.StateLines(s, "safe_to_bootstrap")...)
	}
	return out
}

// remembers reports whether the shared memory of the member's host has the
// position that its tables prove.
func remembers(g *state.Group, m *state.Member) bool {
	seqno, proven, _ := g.Seqno(m)
	return proven && m.Memory != nil && m.Memory.UUID == m.UUID && m.Memory.Seqno == seqno
}

// logs cuts damaged logs at their last valid record, and lists the files that
// a start has to replay.
func (d *directory) logs() {
	h := d.host
	var numbers []uint64
	changed := h.Meta != nil && h.Meta.Damage != nil && !h.HasNewerLogs()
	version := h.Server.ListVersion()
	digits := 4
	for _, l := range h.Logs {
		gains := !l.Listed && l.Transactions > 0 && h.Gains(l)
		switch {
		case l.Missing:
			changed = true
			d.warnings = append(d.warnings, fmt.Sprintf("%s of %s is missing, and its transactions are lost.", path.Base(l.Path), h.Name))
			continue
		case slices.Contains(d.removableLogs(), l):
			changed = true
			d.dropLog(l.Path)
			continue
		case !l.Listed && !gains:
			d.leaveOut(l.Path, "searchd does not replay it, and the tables already contain its transactions")
			continue
		case gains:
			changed = true
		}
		if hasKnownFormat := l.End >= 8 && 9 <= l.Version && l.Version <= manticore.LogVersion; hasKnownFormat {
			version = l.Version
		}
		numbers = append(numbers, l.Number)
		digits = len(path.Base(l.Path)) - len("binlog.")
		switch {
		case l.Damage == nil:
		case l.End >= 8:
			d.edits[l.Path] = []recovery.Action{do.Cut{Size: l.End, Guards: []recovery.Guard{recovery.HasSize("", l.Size)}, Why: "this " +
				"removes the damage after its last valid record"}.On(nil)}
			d.add(analyze.Step{Op: analyze.Cut, File: l.Path, Because: "truncated at the last " +
				"valid record", Parts: []analyze.Part{{Node: h.Name, File: l.Path, Length: l.End}}})
		default:
			d.add(analyze.Step{Op: analyze.Write, File: l.Path, Because: "an empty binlog, because the header " +
				"cannot be parsed", Parts: []analyze.Part{{Data: binary.LittleEndian.AppendUint32([]byte("SPBL"), version)}}})
		}
	}
	if !changed || h.BinlogDir == "" {
		return
	}
	d.add(analyze.Step{
		Op: analyze.Write, File: path.Join(h.BinlogDir, "binlog.meta"), Because: "lists the existing binlogs",
		Parts: []analyze.Part{{Data: binlogMeta(version, digits, numbers)}},
	})
}

// binlogMeta encodes a binlog.meta.
func binlogMeta(version uint32, digits int, numbers []uint64) []byte {
	if version < 15 {
		digits = 1 // the byte means "64-bit document IDs" there (6.2.12 src/binlog.cpp Binlog_c::SaveMeta)
	}
	out := binary.LittleEndian.AppendUint32([]byte("SPLI"), version)
	out = append(out, byte(digits))
	out = appendVarint(out, uint64(len(numbers)))
	for _, n := range numbers {
		out = appendVarint(out, n)
	}
	return out
}

// appendVarint writes a number in groups of seven bits, the most significant
// first.
func appendVarint(out []byte, n uint64) []byte {
	for shift := 63; shift > 0; shift -= 7 {
		if n>>shift != 0 {
			out = append(out, byte(n>>shift)|0x80)
		}
	}
	return append(out, byte(n)&0x7f)
}
