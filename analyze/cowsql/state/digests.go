package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// PageDigests stand for the content of a node's databases at the end of its log. They let two nodes be compared
// without their pages, so that bundles get the answer of the directories.
type PageDigests struct {
	// From is the index after which the entries were applied.
	From uint64 `json:"from"`
	// Sums[i] covers every page of every database after the entry Indexes[i]. The indexes ascend.
	Indexes []uint64 `json:"indexes"`
	Sums    []uint64 `json:"sums"`
	// Live are the entries after From that are the last to write some page, in ascending order.
	Live []uint64 `json:"live"`
}

// digestStride is the number of last entries that each get a digest, and the distance between the earlier digests.
// Two logs that end at different entries so have digests at common indexes.
const digestStride = 64

// pageDigests returns nil if the log cannot be applied to its end, or if an older bundle lacks them.
// They cost a pass over the end of the log, and so are computed only on demand.
func (m *Model) pageDigests() *PageDigests {
	if !m.Kept && m.digestedLog != m.Log {
		m.digests, m.digestedLog = m.digestPages(), m.Log
	}
	return m.digests
}

func (m *Model) digestPages() *PageDigests {
	st := m.earliestState()
	if st == nil {
		return nil
	}

	type page struct {
		database string
		number   uint64
	}
	d := &PageDigests{From: st.Index}
	end := max(m.Log.End, st.Index)
	sum := st.sum()
	lastWriter := map[page]uint64{}
	record := func(index uint64) {
		if index%digestStride == 0 || end-index < digestStride {
			d.Indexes = append(d.Indexes, index)
			d.Sums = append(d.Sums, sum)
		}
	}

	record(st.Index)
	payloads := payloadReader{m: m}
	defer payloads.close()
	err := View{m}.Walk(st.Index+1, end, func(e EntryView) error {
		c, damage, err := payloads.command(e)
		if err != nil || damage != nil {
			return cmp.Or(err, errors.New("a command cannot be decoded"))
		}
		if c.Type == cowsql.CommandFrames {
			written := slices.Compact(slices.Sorted(slices.Values(c.Pages)))
			sum -= st.sumOf(c.Database, written)
			st.lay(c)
			sum += st.sumOf(c.Database, written)
			for _, number := range written {
				lastWriter[page{c.Database, number}] = e.Index
			}
		}
		record(e.Index)
		return nil
	})
	if err != nil { // without digests nothing counts as equal
		return nil
	}

	d.Live = slices.Compact(slices.Sorted(maps.Values(lastWriter)))
	return d
}

// earliestState returns the oldest state from which the log leads to what a start of the node would serve, nil if there is none.
func (m *Model) earliestState() (earliest *state) {
	if m.HasUnprovenOpenEntries() || (View{m}).Unsettled() > 0 {
		return nil
	}
	leadsToEnd := func(index uint64) bool {
		return m.Log.ContiguousFrom(index+1) >= m.Log.End && m.bytesBetween(index, m.Log.End) <= maxCrossCheck
	}
	if len(m.Pairs) == 0 && m.Log.End > 0 && leadsToEnd(0) {
		return &state{Databases: map[string][]uint32{}}
	}

	// A start loads the newest snapshot. An older one stands for it only because crossCheck has compared the two.
	for _, s := range slices.Backward(m.Pairs) {
		if !s.Readable() || !s.Sound() || !leadsToEnd(s.Index) {
			break
		}
		earliest = stateOf(s)
		if s.IsImported() {
			break
		}
	}
	return earliest
}

// sum is a digest of all pages. It adds one term for each page, so that a transaction changes only the terms of its pages.
func (st *state) sum() (sum uint64) {
	for database, pages := range st.Databases {
		for i, checksum := range pages {
			sum += pageTerm(database, uint64(i+1), checksum)
		}
	}
	return sum
}

// sumOf returns the part of sum that some pages contribute.
func (st *state) sumOf(database string, numbers []uint64) (sum uint64) {
	pages := st.Databases[database]
	for _, number := range numbers {
		if number > 0 && number <= uint64(len(pages)) {
			sum += pageTerm(database, number, pages[number-1])
		}
	}
	return sum
}

// ContentSum identifies a database by the checksums of its pages. It omits page 1, whose header a restore rewrites.
func ContentSum(checksums []uint32) (sum uint64) {
	for i := 1; i < len(checksums); i++ {
		sum += pageTerm("", uint64(i+1), checksums[i])
	}
	return sum
}

// ImageSum returns the ContentSum of a database.
func ImageSum(image *sqlite.Image) uint64 {
	checksums := make([]uint32, image.Pages())
	_ = image.Writes(func(number uint64, page []byte) { checksums[number-1] = cowsql.CRC(0, page) }) // the image keeps its error
	return ContentSum(checksums)
}

func pageTerm(database string, number uint64, checksum uint32) uint64 {
	if checksum == 0 { // a page that no entry wrote
		return 0
	}
	text := binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint64([]byte(database), number), checksum)
	hash := sha256.Sum256(text)
	return binary.LittleEndian.Uint64(hash[:])
}

// lastEqualPages returns the last index at which two nodes both have a digest, if their databases are identical there, and otherwise 0.
func lastEqualPages(a, b *Model) uint64 {
	ofA, ofB := a.pageDigests(), b.pageDigests()
	if ofA == nil || ofB == nil {
		return 0
	}
	for i, index := range slices.Backward(ofA.Indexes) {
		k, isCommon := slices.BinarySearch(ofB.Indexes, index)
		switch {
		case isCommon && ofA.Sums[i] == ofB.Sums[k]:
			return index
		case isCommon:
			return 0
		}
	}
	return 0
}

// isOverwritten reports whether the node's databases would be the same without an entry of its log.
func (m *Model) isOverwritten(index uint64) bool {
	if entry, _, ok := m.Log.At(index); ok && entry.Type != cowsql.Command {
		return true
	}
	d := m.pageDigests()
	return d != nil && d.From < index && index <= m.Log.End && !slices.Contains(d.Live, index)
}
