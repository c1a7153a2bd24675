package cowsql

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkMetadata examines metadata1 and metadata2, which hold the term and the vote.
func checkMetadata(g *parting, m *member) (found check.Problems) {
	if m.Layout.Link != "" {
		return nil
	}
	files := [2]*file{m.file("metadata1"), m.file("metadata2")}
	usable := 0
	for _, f := range files {
		if f == nil || f.Size < 0 {
			continue
		}
		name := f.Name.File
		switch {
		case f.Size > cowsql.MetadataSize:
			found = append(found, m.raftDamage("LWC001", m.at(name, cowsql.MetadataSize, f.Size-cowsql.MetadataSize, "size", fmt.Sprintf("%d bytes", f.Size)),
				"%s has %d bytes instead of 32. The loader refuses this even if the other file is fine. "+
					"The log is not affected: a new metadata file is enough.", name, f.Size))
		case f.Size < cowsql.MetadataSize:
			found = append(found, m.raftDamage("LWC006", m.at(name, 0, f.Size, "size", fmt.Sprintf("%d bytes", f.Size)),
				"%s has %d of 32 bytes. The loader treats it as never written and deletes it; "+
					"the node then goes on with the other file, or with no term and no vote at all.", name, f.Size))
		case f.Metadata.Format != 1 || f.Metadata.Version == 0:
			found = append(found, m.raftDamage("LWC002",
				m.at(name, 0, 16, "format, version", fmt.Sprintf("format %d, version %d", f.Metadata.Format, f.Metadata.Version)),
				"%s is zeroed or foreign. One bad file stops the start even if the other one is fine. The log is not affected.", name))
		default:
			usable++
		}
	}
	found = append(found, g.metadataVersions(m, files, usable)...)
	if m.Load.Metadata != "" && m.Log.EndTerm > m.Load.Term {
		found = append(found, m.raftDamage("LWC008", m.at(m.Load.Metadata, 16, 8, "term", fmt.Sprint(m.Load.Term)),
			"The current term %d is lower than the term %d of entry %s. "+
				"A healthy node never looks like this: the file is old or damaged, and there is no checksum over it. "+
				"Release builds still start, and the node may vote in a term in which it voted before.",
			m.Load.Term, m.Log.EndTerm, prose.Number(m.Log.End)))
	}
	if m.Load.Bootstraps && !m.Layout.OldLog {
		outcome := "and then starts with itself as the only voter, beside the real log"
		if m.Load.Stage == "raft_bootstrap" {
			outcome = "and the first start ends with raft_bootstrap() and no text after it. " +
				"By then it has written metadata1, so the second start passes, with term 1 and no vote"
		}
		found = append(found, m.raftDamage("LWC005", m.itself(fmt.Sprintf("no metadata; id %d", m.ID)),
			"Id %d bootstraps whenever its metadata is missing: it writes term 1 and its own first configuration, %s. "+
				"Write a metadata file before any start.", m.ID, outcome).
			Forbids(recovery.Action{Op: recovery.Start, Why: "as it is, it would make a new, empty database"}))
	}
	return found
}

func (g *parting) metadataVersions(m *member, files [2]*file, usable int) (found check.Problems) {
	versions := func() []analyze.Evidence {
		return analyze.Gather(files[:], func(f *file) []analyze.Evidence {
			return m.at(f.Name.File, 8, 8, "version", fmt.Sprint(f.Metadata.Version))
		})
	}
	switch {
	case files[0] == nil && files[1] == nil:
		if m.Node.Position.Index > 0 {
			found = append(found, m.raftDamage("LWC004", m.itself("metadata1 and metadata2 are not there"),
				"The node has forgotten its term and its vote, but not its log: it could vote twice in one term. "+
					"The lowest safe term is %d, that of the last entry.", m.Node.Position.Term))
		}
	case usable == 2:
		a, b := files[0].Metadata, files[1].Metadata
		if a.Version == b.Version {
			found = append(found, m.raftDamage("LWC003", versions(),
				"Both files are at version %d: one was copied over the other. The loader refuses to choose. The log is not affected.", a.Version))
		} else if a.Version%2 == 0 && b.Version%2 == 1 {
			found = append(found, check.New("LWC009", m.name(), versions(),
				"Odd versions belong in metadata1, even ones into metadata2. The loader does not look at that and takes the higher version."))
		}
	case files[0] == nil || files[1] == nil:
		f := cmp.Or(files[0], files[1])
		if f.Size == cowsql.MetadataSize && f.Metadata.Version >= 2 { // the versions alternate between the files, so the other one existed
			found = append(found, m.raftDamage("LWC007", m.at(f.Name.File, 8, 8, "version", fmt.Sprint(f.Metadata.Version)),
				"%s is at version %d, so metadata%d was written once and is not here. "+
					"It may have been the newer one: term %d and the vote in it may be out of date.",
				f.Name.File, f.Metadata.Version, rank.Int(files[0] != nil)+1, f.Metadata.Term))
		}
	}
	return found
}
