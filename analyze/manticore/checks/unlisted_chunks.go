package checks

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// checkUnlistedChunks reports disk chunks that were copied into the directory of a loaded table, whose .meta searchd then rewrote.
// A member of a cluster can have such chunks from an earlier life of the table.
func checkUnlistedChunks(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	if !state.InNone(h) {
		return nil
	}
	for _, name := range h.TablesWhere(h.TableNames(), func(t *ondisk.Table) bool { return t.HasChunks() && t.Refused == "" }) {
		t := h.Tables[name]
		numbers, documents := unlistedChunks(h, t)

		// A flush that a crash interrupted leaves a chunk too, but the table has its documents.
		if served := h.RecoverableDocuments(t); served == nil || documents <= *served {
			continue
		}

		chunks := prose.Verb(len(numbers), "disk chunk ", "disk chunks ") + prose.JoinFirst(lists.Map(numbers, prose.Number), 4)
		lost := fmt.Sprintf("%s of table %s that its .meta does not list", prose.Count(documents, "document"), name)
		p := check.New("LWM062", h.Name, h.File(t.ChunkBase(numbers[0])+".sph", "not in chunk_names"),
			"Table %s: its .meta does not list %s, with %s. searchd does not serve them, and its next flush can overwrite them. "+
				"Copy the directory now. If you restored a backup, restore it again while searchd is stopped.",
			name, chunks, prose.Count(documents, "document"))
		found = append(found, p.Loses(analyze.Loss{Node: h.Name, Text: lost, Brief: lost, Unextractable: true}))
	}
	return found
}

// unlistedChunks returns the complete disk chunks that are older than a table's .meta and that it does not list, and their live rows.
// The sources of a merge, which a crash can leave behind, have lower numbers than its result.
func unlistedChunks(h *ondisk.Host, t *ondisk.Table) (numbers []int64, documents int64) {
	highest := slices.Max(append([]int64{-1}, t.Meta.Chunks...))
	for file, header := range ondisk.Each(h.Files, func(f *ondisk.File) *manticore.DiskChunk { return f.DiskChunk }) {
		digits, isOfTable := strings.CutPrefix(strings.TrimSuffix(file, ".sph"), t.Base+".")
		number, err := strconv.ParseInt(digits, 10, 64)
		isUnlisted := isOfTable && err == nil && number > highest
		if !isUnlisted || !header.Known || header.Created > t.Meta.Created {
			continue
		}
		if dead := h.Files.At(t.ChunkBase(number) + ".spm").DeadRows; dead != nil && h.UnloadableChunk(t.ChunkBase(number)) == nil {
			numbers = append(numbers, number)
			documents += header.Rows - *dead
		}
	}
	slices.Sort(numbers)
	return numbers, documents
}
