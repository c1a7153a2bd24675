package manticore

import (
	"cmp"
	"io"
)

// A chunkCheck follows the offsets that the files of a disk chunk have of each other.
type chunkCheck struct {
	*DiskChunk
	idSum        uint64 // over the pairs of ID and row in the .spt
	postings     int64  // pairs of word and document in the dictionary
	lastDoclist  int64  // offsets in the .spd, .spp and .spe
	lastHitlist  int64
	lastSkiplist int64
	skipEntries  int64 // of the last skiplist

	lastWithHits  int64 // offset of the last doclist that refers to a hitlist
	skippedBlocks int64 // at the start of the dictionary; their words are not read
}

// A chunkStep checks the file with one extension.
type chunkStep struct {
	extension string
	walk      func(*fileWalk)
}

// FindDamage reads the files of a chunk, by extension, and returns the extension of the first one that contradicts its own structure
// or another file; "" if none does. The files have no checksums. The header must come from ReadDiskChunk. The error is for reading.
func (c *DiskChunk) FindDamage(files map[string]*io.SectionReader) (extension string, err error) {
	k := &chunkCheck{DiskChunk: c}
	return k.run(files, []chunkStep{
		{".spt", k.lookup}, {".spa", k.attributes}, {".spb", k.blobs}, {".spds", k.docstore},
		{".spi", k.dictionary}, {".spd", k.doclists}, {".spp", k.hitlists}, {".spe", k.skiplists},
	})
}

func (k *chunkCheck) run(files map[string]*io.SectionReader, steps []chunkStep) (extension string, err error) {
	for _, step := range steps {
		if file := files[step.extension]; file != nil && k.Rows > 0 {
			w := newFileWalk(file, file.Size())
			if step.walk(w); w.failed {
				return step.extension, w.err
			}
		}
	}
	return "", nil
}

func pairHash(id, row int64) uint64 { return uint64(id) * uint64(2*row+1) }

func (k *chunkCheck) lookup(w *fileWalk) {
	k.walkLookup(w, func(id, row int64) { k.idSum += pairHash(id, row) })
}

// attributes compares the ID of each row with the lookup.
func (k *chunkCheck) attributes(w *fileWalk) {
	if k.format.rowBytes == 0 {
		return
	}
	var sum uint64
	for row := int64(0); row < k.Rows && !w.failed; row++ {
		sum += pairHash(w.qword(), row)
		w.skip(k.format.rowBytes - 8)
	}
	w.require(sum == k.idSum)
}

// blobs checks the used length. The rest is room for updates (src/attribute.cpp BlobRowBuilder_File_c::Done).
func (k *chunkCheck) blobs(w *fileWalk) {
	used := w.qword()
	w.require(8 <= used && used <= w.size)
}

// docstore reads the list of blocks at the end of the file (src/docstore.cpp Docstore_c::Init).
func (k *chunkCheck) docstore(w *fileWalk) {
	const bigBlock = 1
	version := w.dword()
	if w.require(version > 0); version > 1 {
		return
	}
	w.skip(5) // block size and compression
	for fields := w.dword(); fields > 0 && !w.failed; fields-- {
		w.skip(1)
		w.vector(1)
	}
	blocks := w.dword()
	list := w.qword()
	w.seek(list)
	for offset := int64(0); blocks > 0 && !w.failed; blocks-- {
		w.varint() // first row
		kind := w.byte()
		distance := w.varint()
		offset += distance
		w.require(distance > 0 && offset < list)
		if kind == bigBlock {
			w.varint()
		}
	}
}

// dictionary reads the checkpoints and their words (src/indexformat.cpp CWordlist::Preread).
func (k *chunkCheck) dictionary(w *fileWalk) {
	w.require(w.byte() == 1)
	if !k.format.hasKeywords || !k.format.hasInlineHits {
		return
	}
	words := newFileWalk(w.at, w.size)
	w.seek(k.MinSizes[".spi"])
	for i := int64(0); i < k.format.checkpoints && !w.failed; i++ {
		w.vector(1)
		offset := w.qword()
		if i < k.skippedBlocks {
			continue
		}
		words.require(offset > words.pos || offset == words.pos && i > 0)
		words.seek(offset)
		k.wordBlock(words)
		w.require(!words.failed)
	}
	w.err = cmp.Or(w.err, words.err)
}

// wordBlock follows src/indexformat.cpp KeywordsBlockReader_c::UnpackWord.
func (k *chunkCheck) wordBlock(w *fileWalk) {
	const hintThreshold = 256
	pack := w.byte()
	for w.require(pack != 0); pack != 0; pack = w.byte() {
		if pack >= 0x80 {
			pack = pack >> 4 & 7
		}
		w.skip(int64(pack) + 1)
		doclist := w.varint()
		k.lastDoclist = max(k.lastDoclist, doclist)
		documents := w.varint()
		k.postings += documents
		if hits := w.varint(); hits > documents { // a single hit is stored in the doclist
			k.lastWithHits = max(k.lastWithHits, doclist)
		}
		if documents >= hintThreshold {
			w.skip(1)
		}
		if documents <= k.format.skiplistBlock {
			continue
		}
		if offset := w.varint(); offset > k.lastSkiplist {
			k.lastSkiplist = offset
			k.skipEntries = (documents - 1) / k.format.skiplistBlock
		}
	}
}

// doclists reads all lists of documents (src/sphinxrt.cpp RtIndex_c::WriteDocs).
func (k *chunkCheck) doclists(w *fileWalk) {
	w.require(w.byte() == 1 && k.lastDoclist < w.size)
	var postings int64
	for k.format.hasInlineHits && w.pos < w.size && !w.failed {
		postings += k.doclist(w)
	}
	w.require(postings >= k.postings)
}

// doclist reads the documents of one word, and returns their number.
func (k *chunkCheck) doclist(w *fileWalk) (postings int64) {
	var rows, hitlist int64
	for step := w.varint(); step != 0; step = w.varint() {
		rows += step
		postings++
		hits := w.varint()
		w.varint() // the fields, or the position of the only hit
		if distance := w.varint(); hits != 1 {
			hitlist += distance
		}
	}

	w.require(rows <= k.Rows)
	k.lastHitlist = max(k.lastHitlist, hitlist)
	return postings
}

func (k *chunkCheck) hitlists(w *fileWalk) {
	w.require(w.byte() == 1)
	if k.lastHitlist > 0 {
		w.seek(k.lastHitlist)
		w.require(w.varint() != 0)
		w.seek(w.size - 1)
		w.require(w.byte() == 0)
	}
}

func (k *chunkCheck) skiplists(w *fileWalk) {
	const numbersPerEntry = 3
	w.require(w.byte() == 1)
	w.seek(k.lastSkiplist)
	for n := numbersPerEntry * k.skipEntries; n > 0 && !w.failed; n-- {
		w.varint()
	}
}
