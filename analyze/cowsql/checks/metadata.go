package checks

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkMetadata examines metadata1 and metadata2, which hold the term and the vote.
func checkMetadata(g *state.Parting, m *state.Member) (found check.Problems) {
	if m.Layout.Link != "" || m.HasNewerMetadata() {
		return nil
	}
	files := [2]*ondisk.File{m.File("metadata1"), m.File("metadata2")}
	usable := 0
	for _, f := range files {
		if f == nil || f.Size < 0 {
			continue
		}
		name := f.Name.File
		switch {
		case f.Size > cowsql.MetadataSize:
			found = append(found, raftDamage(m, "LWC001", m.At(name, cowsql.MetadataSize, f.Size-cowsql.MetadataSize, "size", fmt.Sprintf("%d bytes", f.Size)),
				"%s has %d bytes instead of 32. The server rejects it even if the other file is valid. "+
					"The log is not affected, so a new metadata file is enough.", name, f.Size))
		case f.Size < cowsql.MetadataSize:
			found = append(found, raftDamage(m, "LWC006", m.At(name, 0, f.Size, "size", fmt.Sprintf("%d bytes", f.Size)),
				"%s has %d of 32 bytes. The server treats it as never written and deletes it. "+
					"The node then continues with the other file, or with no term and no vote.", name, f.Size))
		case f.Metadata.Format != 1 || f.Metadata.Version == 0:
			found = append(found, raftDamage(m, "LWC002",
				m.At(name, 0, 16, "format, version", fmt.Sprintf("format %d, version %d", f.Metadata.Format, f.Metadata.Version)),
				"%s is zeroed or is not a metadata file. One bad file stops the node even if the other is valid. The log is not affected.", name))
		default:
			usable++
		}
	}
	found = append(found, metadataVersions(g, m, files, usable)...)
	if m.Load.Metadata != "" && m.Log.EndTerm > m.Load.Term {
		found = append(found, raftDamage(m, "LWC008", m.At(m.Load.Metadata, 16, 8, "term", fmt.Sprint(m.Load.Term)),
			"The current term %d is lower than the term %d of entry %s. The file, which has no checksum, is stale or damaged. "+
				"Release builds still start, and the node may vote twice in one term.",
			m.Load.Term, m.Log.EndTerm, prose.Number(m.Log.End)))
	}
	if m.Load.Bootstraps && !m.Layout.OldLog {
		outcome := "and then starts as the only voter, ignoring the real log"
		harm := "it would create a new, empty database"
		if m.Load.Stage == "raft_bootstrap" {
			harm = "it cannot start without its metadata, and a second try would reset its term"
			outcome = "and the first start fails with a bare raft_bootstrap() error. " +
				"It has written metadata1 by then, so the second start succeeds, with term 1 and no vote"
		}
		found = append(found, raftDamage(m, "LWC005", m.Itself(fmt.Sprintf("no metadata; id %d", m.ID)),
			"ID %d bootstraps whenever its metadata is missing: it writes term 1 and its own initial configuration, %s. "+
				"Write a metadata file before you start it.", m.ID, outcome).
			Forbids(do.Start{Within: "before the repair", Why: harm}.On(nil)))
	}
	return found
}

func metadataVersions(g *state.Parting, m *state.Member, files [2]*ondisk.File, usable int) (found check.Problems) {
	versions := func() []analyze.Evidence {
		return analyze.Gather(files[:], func(f *ondisk.File) []analyze.Evidence {
			return m.At(f.Name.File, 8, 8, "version", fmt.Sprint(f.Metadata.Version))
		})
	}
	switch {
	case g.StartsWithoutMetadata(m):
		p := check.New("LWC004", m.Name(), m.Itself("metadata1 and metadata2 are missing"),
			"The node needs none: no election was held with its new configuration, and no term is above 1.")
		p.Severity = analyze.Info
		found = append(found, p)
	case files[0] == nil && files[1] == nil:
		if m.Node.Position.Index > 0 {
			found = append(found, raftDamage(m, "LWC004", m.Itself("metadata1 and metadata2 are missing"),
				"The node has lost its term and vote, but not its log, so it could vote twice in one term. "+
					"The lowest safe term is %d, the term of its last entry.", m.Node.Position.Term))
		}
	case usable == 2:
		a, b := files[0].Metadata, files[1].Metadata
		if a.Version == b.Version {
			found = append(found, raftDamage(m, "LWC003", versions(),
				"Both files are at version %d: one was copied over the other. The server refuses to choose. The log is not affected.", a.Version))
		} else if a.Version%2 == 0 && b.Version%2 == 1 {
			found = append(found, check.New("LWC009", m.Name(), versions(),
				"Odd versions belong in metadata1 and even versions in metadata2. The server does not check this and uses the higher version."))
		}
	case files[0] == nil || files[1] == nil:
		f := cmp.Or(files[0], files[1])
		if f.Size == cowsql.MetadataSize && f.Metadata.Version >= 2 { // the versions alternate between the files, so the other one existed
			found = append(found, raftDamage(m, "LWC007", m.At(f.Name.File, 8, 8, "version", fmt.Sprint(f.Metadata.Version)),
				"%s is at version %d, so metadata%d existed but is missing. It may have been the newer file, so term %d and the vote may be out of date.",
				f.Name.File, f.Metadata.Version, rank.Int(files[0] != nil)+1, f.Metadata.Term))
		}
	}
	return found
}
