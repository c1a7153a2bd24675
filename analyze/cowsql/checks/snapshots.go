package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkSnapshots examines the snapshots and their .meta files.
func checkSnapshots(g *state.Parting, m *state.Member) (found check.Problems) {
	var unneeded []*ondisk.File // snapshots without a .meta file
	newest := m.NewestState()
	base, ok := m.Base()
	for _, f := range m.Files {
		n := f.Name
		name := cowsql.SnapshotName(n.Term, n.Index, n.Timestamp)
		switch n.Kind {
		case cowsql.KindSnapshotMeta:
			if m.File(name) == nil {
				found = append(found, check.New("LWC031", m.Name(), m.QuoteFile(n.File, "data file missing"),
					"A crash between writing the two files of a snapshot leaves this file. The server deletes it at startup, without data loss."))
			} else if f.Size >= 0 && f.Meta.Stop != cowsql.MetaGood {
				found = append(found, damagedMeta(g, m, f)...)
			}
		case cowsql.KindSnapshotData:
			if state.HasWAL(f) && m.Default.Name != "cowsql" {
				found = append(found, snapshotWithWAL(m, f))
			}
			if f.Size == 0 {
				found = append(found, raftDamage(m, "LWC035", m.QuoteFile(n.File, "0 bytes"),
					"The server skips an empty snapshot and uses the previous one, which together with the log must reach index %s.",
					prose.Number(n.Index)))
				continue
			}
			if m.File(name+".meta") == nil {
				// Can the state up to there be had without it?
				alone := newest != nil && newest.Data == f
				if ok && !(alone && base == n.Index) && max(base, m.Log.ContiguousFrom(base+1)) >= n.Index {
					unneeded = append(unneeded, f)
				} else {
					way := "The .meta can be rebuilt: term and index are in the name, the configuration is in the log or in another node's .meta."
					if g.Describe(m, f) == nil {
						way = "No file lists the members, so the .meta cannot be rebuilt."
						if alone {
							way += " lastwrite extract can still export the databases."
						}
					}
					found = append(found, raftDamage(m, "LWC030", m.QuoteFile(n.File, n.File+".meta is missing"),
						"The server, and every tool that uses the raft library, first deletes any snapshot without a .meta file. "+
							"This one is the directory's only copy of the state at index %s, so a start destroys that state. %s",
						prose.Number(n.Index), way))
					found[len(found)-1].Severity = analyze.Error
				}
			}
			if f.Snapshot != nil {
				found = append(found, snapshotContent(g, m, f)...)
			}
		}
	}
	found = append(found, unneededSnapshots(g, m, unneeded)...)
	s := m.NewestSnapshot()
	if s == nil || s.Data.Snapshot == nil || s.Data.Snapshot.LZ4.Used {
		return found
	}
	plain := check.New("LWC037", m.Name(), m.At(s.Data.Name.File, 0, 4, "", "no LZ4 frame"),
		"%s is uncompressed. dqlite 1.18.3 and later reads only LZ4 frames and fails with \"LZ4F_getFrameInfo ERROR_frameType_unknown\". "+
			"Use the library version that wrote the directory.", s.Data.Name.File)
	if m.Default.LZ4Only {
		plain = plain.With(check.NeedsFix | NeedsOtherRelease).Harmless("the server rejects the snapshot and leaves it unchanged")
		plain.Severity = analyze.Error
	}
	return append(found, plain)
}

// snapshotWithWAL is an error if the forecast is for a release that crashes on the snapshot.
func snapshotWithWAL(m *state.Member, f *ondisk.File) check.Problem {
	p := check.New("LWC081", m.Name(), m.QuoteFile(f.Name.File, "a write-ahead log in a snapshot"),
		"This snapshot was written by dqlite 1.16 or earlier. 1.18.3 and 1.18.4 crash on it at every start. "+
			"Install an earlier release, or 1.18.5 or later.")
	if s := m.Load.Snapshot; m.Default.NoWAL && s != nil && s.Data == f {
		p = p.With(check.NeedsFix | NeedsOtherRelease).Harmless("the server crashes and leaves the snapshot unchanged")
		p.Severity = analyze.Error
	}
	return p
}

func damagedMeta(g *state.Parting, m *state.Member, f *ondisk.File) check.Problems {
	effect := "cowsql starts from the previous snapshot. dqlite and the old raft library refuse to start until the .meta file is repaired."
	if !m.Load.Starts() {
		effect = "No other snapshot can be used, so the node refuses to start."
	}
	return check.Problems{raftDamage(m, "LWC032", m.FirstDamage(f),
		"The snapshot data itself is not affected. %s The file can be rebuilt: "+
			"its name has the term and index, and the log or another node's .meta file has the configuration.", effect)}
}

func unneededSnapshots(g *state.Parting, m *state.Member, list []*ondisk.File) check.Problems {
	if len(list) == 0 {
		return nil
	}
	size := int64(0)
	for _, f := range list {
		size += max(f.Size, 0)
	}
	return check.Problems{raftDamage(m, "LWC030", m.QuoteFile(list[len(list)-1].Name.File, list[len(list)-1].Name.File+".meta is missing"),
		"%s no .meta file. The data is also in other files, so deleting %s is safe and frees %s. "+
			"The server also deletes them at startup.",
		prose.Count(len(list), "leftover snapshot")+prose.Verb(len(list), " has", " have"),
		prose.Verb(len(list), "the snapshot", "these snapshots"), prose.Size(size))}
}

func snapshotContent(g *state.Parting, m *state.Member, f *ondisk.File) (found check.Problems) {
	s, n := f.Snapshot, f.Name
	used := m.Load.Snapshot != nil && m.Load.Snapshot.Data == f
	back := "No older snapshot of this node connects to the log."
	if base, ok := m.Base(); ok && base < n.Index && m.Log.ContiguousFrom(base+1) >= m.Log.End {
		back = fmt.Sprintf("The older state at index %s plus the log yields the same data, so this snapshot can be dropped "+
			"without data loss.", prose.Number(base))
	}
	damage := m.FirstDamage(f)
	switch {
	case s.LZ4.Err != "":
		effect := "The server stops with an LZ4 error."
		if s.LZ4.Cut {
			effect = "The file is truncated: cowsql and dqlite up to 1.18.2 loop forever at 100 % CPU, and dqlite 1.18.3 and later fails with " +
				"\"short read\"."
		}
		found = append(found, raftDamage(m, "LWC036", damage, "%s %s", effect, back))
	case s.Missing > 0:
		effect := "cowsql does not check the length and reads past the end of its buffer: it crashes, or starts with garbage or fewer rows."
		if !used {
			effect = "The server does not currently use this snapshot."
		}
		found = append(found, raftDamage(m, "LWC033", damage, "According to its header, the snapshot is %d bytes too short. %s %s", s.Missing, effect, back))
	case s.Format != 1:
		found = append(found, raftDamage(m, "LWC039", damage, "The restore fails with a bare raft_start() error. %s", back))
	case len(f.Damage) > 0:
		found = append(found, damagedPages(g, m, f, used, back)...)
	case f.Suspect != "":
		found = append(found, raftDamage(m, "LWC038", m.QuoteFile(n.File, f.Suspect),
			"%s. One of them is wrong; log entries have checksums, but an uncompressed snapshot has none. %s", f.Suspect, back))
	}
	return found
}

func damagedPages(g *state.Parting, m *state.Member, f *ondisk.File, used bool, back string) check.Problems {
	detail := "It contains invalid SQLite pages or sizes."
	for _, d := range f.Snapshot.Databases {
		if len(d.WAL.Damage) > 0 {
			after := d.WAL.Slots - min(d.WAL.Slots, d.WAL.Frames+1)
			detail = fmt.Sprintf(
				"In database %q, WAL frame %d of %d is invalid. SQLite ignores it%s, so committed rows disappear although integrity_check reports ok.",
				d.Name, d.WAL.Frames+1, d.WAL.Slots, prose.If(after > 0, " and the %s after it", prose.Count(after, "frame")))
		}
	}
	effect := "The server does not check this and starts."
	if !used {
		effect = "The server does not currently use this snapshot."
	}
	return check.Problems{raftDamage(m, "LWC034", m.FirstDamage(f), "%s %s %s", detail, effect, back)}
}
