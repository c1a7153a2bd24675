package plans

import (
	"io/fs"
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// guards check before an edit that the member is as it was analyzed.
func guards(g *state.Group) func(*recovery.Host) []recovery.Guard {
	members := map[string]*state.Member{}
	for _, m := range g.Members {
		members[m.Name()] = m
	}
	return func(h *recovery.Host) []recovery.Guard {
		if m := members[h.Node]; m != nil {
			return append(unchanged(m, h), identities(m, h)...)
		}
		return nil
	}
}

// identities tell the member from the others. A backup, or a member that is made from another one, is not on its host yet.
func identities(m *state.Member, h *recovery.Host) (guards []recovery.Guard) {
	if m.IsBackup() || m.Original != nil {
		return nil
	}
	add := func(file string, identity func(onHost string) recovery.Guard) {
		if onHost := m.Live(h, file); onHost != "" {
			guards = append(guards, identity(onHost))
		}
	}
	if info := m.Layout.Info; info != nil && info.ID.Set {
		const digits = 8 // of a random number
		id := strconv.FormatUint(info.ID.V, 10)
		add(info.At.File, func(file string) recovery.Guard { return recovery.HasSetting(file, "ID: *", id[:min(len(id), digits)]) })
	}
	if db := m.Layout.LocalDB; db != nil && db.ClusterAddress.V != "" && !db.WAL && !db.Journal { // a record of SQLite has its values side by side
		add(db.File, func(file string) recovery.Guard {
			return recovery.HasSetting(file, "cluster.https_address", db.ClusterAddress.V)
		})
	}
	if seen := &m.Node.Observed; seen.Fingerprint != "" && m.HasPeers() {
		add(seen.FingerprintFile, func(file string) recovery.Guard { return recovery.HasFingerprint(file, seen) })
	}
	return guards
}

// unchanged holds until the member's server has run again.
func unchanged(m *state.Member, h *recovery.Host) []recovery.Guard {
	return slices.Concat(termGuards(m, h), segmentGuards(m, h), logEndGuards(m, h))
}

// HasFixedLog reports whether a running member can be expected to add no entry until its stop, and guards can test that.
// It lacks a quorum while the absent voters stay away, or it is a standalone Incus or LXD, which has no heartbeats.
func HasFixedLog(g *state.Group, m *state.Member) bool {
	used := usedOpenSegments(m)
	endsCleanly := len(used) == 0 || len(used) == 1 && used[0].Segment.NonZero < 0
	if m.RunsShort {
		return m.IsIncusOrLXD() && m.StandsAlone() && endsCleanly && len(m.Load.SetAside) == 0
	}

	hasQuorum := slices.ContainsFunc(g.Members, (*state.Member).Serves) || len(g.Serving) > 0
	if !m.Node.Running || hasQuorum || g.Reference == nil || m.Home() != m.Data {
		return false
	}

	present := lists.Where(g.Reference.Servers, func(s cowsql.Server) bool { return state.IsVoter(s) && g.Owner(s) != nil && !g.DeclaredLost(s) })
	lacksQuorum := len(present) <= g.Reference.Voters()/2
	return lacksQuorum && endsCleanly && m.Log.Last > 0 && m.Log.Floating == ""
}

func usedOpenSegments(m *state.Member) []*ondisk.File {
	return lists.Where(m.Files, func(f *ondisk.File) bool {
		return f.Name.Kind == cowsql.KindOpen && f.Segment != nil && (f.Segment.Batches > 0 || f.Segment.NonZero >= 0)
	})
}

// logEndGuards let a plan rest on files that were copied before the stop. The term is not enough: a member that was only
// cut off receives entries again without an election.
func logEndGuards(m *state.Member, h *recovery.Host) []recovery.Guard {
	dir, last := m.Live(h, m.Data), m.Log.Last
	if dir == "" || !m.Node.HasFixedLog {
		return nil
	}
	if m.RunsShort { // its log also counts the entries of quarantined files
		last = m.Load.LastIndex
	}

	used := usedOpenSegments(m)
	if len(used) == 0 {
		return recovery.HasNoEntryAfter(dir, last, "", "", 0)
	}
	segment := used[0].Segment
	return recovery.HasNoEntryAfter(dir, last, used[0].Name.File, cowsql.ClosedName(last+1-uint64(segment.Len()), last), segment.End)
}

// segmentGuards are for a single server, which leads without an election and so keeps its term. They are about the directory
// that the server opens, also if the plan takes its data from another one.
func segmentGuards(m *state.Member, h *recovery.Host) []recovery.Guard {
	home := m.Home()
	dir := m.Live(h, home)
	isOnItsHost := dir != "" && !m.IsBackup() && m.Original == nil
	entries, err := fs.ReadDir(m.FS, home)
	if !isOnItsHost || m.Node.Running || m.HasPeers() || err != nil {
		return nil
	}
	files := lists.Map(entries, fs.DirEntry.Name)
	inUse := lists.Where(files, func(name string) bool {
		f := ondisk.FindFile(m.Files, name)
		isEmpty := m.IsInPlace() && f != nil && f.Segment != nil && f.Segment.Batches == 0
		return cowsql.ParseName(name).Kind == cowsql.KindOpen && !isEmpty
	})
	if !m.IsInPlace() { // these segments were not read, and a server writes to one at a time
		inUse = inUse[:min(len(inUse), 1)]
	}
	return []recovery.Guard{recovery.HasSegments(dir, files, len(inUse))}
}

// termGuards hold until the member takes part in a new term. After an outage no entry is
// written before an election, and a member stores the term before it accepts an entry.
func termGuards(m *state.Member, h *recovery.Host) []recovery.Guard {
	dir := m.Live(h, m.Data)
	if dir == "" || m.Node.Running && !m.Node.HasFixedLog || m.Home() != m.Data {
		return nil
	}
	var term uint64
	found := false
	for _, name := range []string{"metadata1", "metadata2"} {
		switch f := ondisk.FindFile(m.Files, name); {
		case f == nil:
		case f.Size != 0 && f.Size != cowsql.MetadataSize: // the server rewrites it, or does not start
			return []recovery.Guard{recovery.HasSize(path.Join(dir, name), f.Size)}
		default:
			term, found = max(term, f.Metadata.Term), true
		}
	}
	if !found {
		return []recovery.Guard{recovery.IsMissing(path.Join(dir, "metadata1"))}
	}
	return []recovery.Guard{recovery.HasNoTermAfter(dir, term)}
}
