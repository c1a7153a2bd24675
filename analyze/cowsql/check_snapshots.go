package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkSnapshots examines the snapshots and their .meta files.
func checkSnapshots(g *parting, m *member) (found check.Problems) {
	var unneeded []*file // snapshots without a .meta file
	newest := m.newestState()
	base, ok := m.base()
	for _, f := range m.Files {
		n := f.Name
		name := cowsql.SnapshotName(n.Term, n.Index, n.Timestamp)
		switch n.Kind {
		case cowsql.KindSnapshotMeta:
			if m.file(name) == nil {
				found = append(found, check.New("LWC031", m.name(), m.whole(n.File, "data file not there"),
					"A crash between the two files of a snapshot leaves this behind. Every start deletes it; nothing is lost by that."))
			} else if f.Size >= 0 && f.Meta.Stop != cowsql.MetaGood {
				found = append(found, g.damagedMeta(m, f)...)
			}
		case cowsql.KindSnapshotData:
			if f.hasWAL() && m.Default.Name != "cowsql" {
				found = append(found, check.New("LWC081", m.name(), m.whole(n.File, "a write-ahead log in a snapshot"),
					"dqlite up to 1.16 wrote this snapshot. 1.18.3 and 1.18.4 crash on it at every start; "+
						"the releases before them read it, and so do 1.18.5 and newer: install one of these."))
			}
			if f.Size == 0 {
				found = append(found, m.raftDamage("LWC035", m.whole(n.File, "0 bytes"),
					"The loader skips an empty snapshot and takes the next older one. That one and the log must lead up to index %s.",
					prose.Number(n.Index)))
				continue
			}
			if m.file(name+".meta") == nil {
				// Can the state up to there be had without it?
				alone := newest != nil && newest.Data == f
				if ok && !(alone && base == n.Index) && max(base, m.Log.contiguousFrom(base+1)) >= n.Index {
					unneeded = append(unneeded, f)
				} else {
					way := "The .meta can be rebuilt: term and index are in the name, the configuration is in the log or in another node's .meta."
					if g.describe(m, f) == nil {
						way = "No file names the members, so the .meta can't be rebuilt."
						if alone {
							way += " lastwrite extract still writes the databases."
						}
					}
					found = append(found, m.raftDamage("LWC030", m.whole(n.File, n.File+".meta is not there"),
						"Every start, and every tool that opens the directory with the library, "+
							"deletes a snapshot without its .meta before it does anything else: the state at index %s. "+
							"Nothing else in this directory holds the state up to that index: the start destroys the only copy here. %s",
						prose.Number(n.Index), way))
					found[len(found)-1].Severity = analyze.Error
				}
			}
			if f.Snapshot != nil {
				found = append(found, g.snapshotContent(m, f)...)
			}
		}
	}
	found = append(found, g.unneededSnapshots(m, unneeded)...)
	s := m.newestSnapshot()
	if s == nil || s.Data.Snapshot == nil || s.Data.Snapshot.LZ4.Used {
		return found
	}
	plain := check.New("LWC037", m.name(), m.at(s.Data.Name.File, 0, 4, "", "no LZ4 frame"),
		"%s is stored plain. dqlite since 1.18.3 reads LZ4 frames only and stops with \"LZ4F_getFrameInfo ERROR_frameType_unknown\". "+
			"Keep to the library that wrote the directory.", s.Data.Name.File)
	if m.Default.LZ4Only {
		plain = plain.With(check.NeedsFix).Harmless("the server refuses the snapshot and leaves it unchanged")
		plain.Severity = analyze.Error
	}
	return append(found, plain)
}

func (g *parting) damagedMeta(m *member, f *file) check.Problems {
	effect := "cowsql takes the next older snapshot and replays more of the log; dqlite and the old raft library look at the newest only and refuse."
	if !m.Load.starts() {
		effect = "No other snapshot can be used, so the node refuses to start."
	}
	return check.Problems{m.raftDamage("LWC032", m.firstDamage(f),
		"The snapshot data itself is not affected. %s The file can be rebuilt: "+
			"term and index are in its name, the configuration is in the log or in another node's .meta.", effect)}
}

func (g *parting) unneededSnapshots(m *member, list []*file) check.Problems {
	if len(list) == 0 {
		return nil
	}
	size := int64(0)
	for _, f := range list {
		size += max(f.Size, 0)
	}
	return check.Problems{m.raftDamage("LWC030", m.whole(list[len(list)-1].Name.File, list[len(list)-1].Name.File+".meta is not there"),
		"%s left over without the .meta file that belongs to %s. Other files hold the same data, so %s can be deleted: that frees %s. "+
			"A start deletes them too.",
		prose.Count(len(list), "snapshot")+prose.Verb(len(list), " is", " are"), prose.Verb(len(list), "it", "each"),
		prose.Verb(len(list), "it", "they"), prose.Size(size))}
}

func (g *parting) snapshotContent(m *member, f *file) (found check.Problems) {
	s, n := f.Snapshot, f.Name
	used := m.Load.Snapshot != nil && m.Load.Snapshot.Data == f
	back := "No older snapshot of this node leads up to the log."
	if base, ok := m.base(); ok && base < n.Index && m.Log.contiguousFrom(base+1) >= m.Log.End {
		back = fmt.Sprintf("The older state at index %s and the log after it give the same data: leaving this snapshot out loses nothing.", prose.Number(base))
	}
	damage := m.firstDamage(f)
	switch {
	case s.LZ4.Err != "":
		effect := "The loader stops with an LZ4 error."
		if s.LZ4.Cut {
			effect = "The file is cut short: cowsql and dqlite up to 1.18.2 loop for ever at 100 % CPU, dqlite since 1.18.3 stops with \"short read\"."
		}
		found = append(found, m.raftDamage("LWC036", damage, "%s %s", effect, back))
	case s.Missing > 0:
		effect := "cowsql has no length to check and reads past the end of its buffer: it crashes, or starts with garbage or fewer rows, depending on memory."
		if !used {
			effect = "The loader does not get to this one now."
		}
		found = append(found, m.raftDamage("LWC033", damage, "By its own sizes the snapshot lacks %d bytes. %s %s", s.Missing, effect, back))
	case s.Format != 1:
		found = append(found, m.raftDamage("LWC039", damage, "The restore stops with raft_start() and no text after it. %s", back))
	case len(f.Damage) > 0:
		found = append(found, g.damagedPages(m, f, used, back)...)
	case f.Suspect != "":
		found = append(found, m.raftDamage("LWC038", m.whole(n.File, f.Suspect),
			"%s. One of them is wrong, and the entries have checksums where a plain snapshot has none. %s", f.Suspect, back))
	}
	return found
}

func (g *parting) damagedPages(m *member, f *file, used bool, back string) check.Problems {
	detail := "Pages or sizes in it are not what SQLite writes."
	for _, d := range f.Snapshot.Databases {
		if len(d.WAL.Damage) > 0 {
			after := d.WAL.Slots - min(d.WAL.Slots, d.WAL.Frames+1)
			detail = fmt.Sprintf(
				"In database %q frame %d of %d of the WAL part is bad. SQLite ignores it%s, so committed rows vanish while integrity_check says ok.",
				d.Name, d.WAL.Frames+1, d.WAL.Slots, prose.If(after > 0, " and the %s after it", prose.Count(after, "frame")))
		}
	}
	effect := "The loader checks nothing of this and starts."
	if !used {
		effect = "The loader does not get to this snapshot now."
	}
	return check.Problems{m.raftDamage("LWC034", m.firstDamage(f), "%s %s %s", detail, effect, back)}
}
