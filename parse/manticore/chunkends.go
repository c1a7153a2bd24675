package manticore

import "io"

// endBlocks is how many blocks at the end of a dictionary are read for the last offsets in the other files. Each has 64 words.
const endBlocks = 1024

// FindTruncation is FindDamage for the ends of the files. It reads their lists of blocks, and the data of the last words and rows.
func (c *DiskChunk) FindTruncation(files map[string]*io.SectionReader) (extension string, err error) {
	k := &chunkCheck{DiskChunk: c, skippedBlocks: c.format.checkpoints - endBlocks}
	return k.run(files, []chunkStep{
		{".spt", k.lookupEnd}, {".spb", k.blobs}, {".spds", k.docstore},
		{".spi", k.dictionary}, {".spd", k.doclistsEnd}, {".spp", k.hitlists}, {".spe", k.skiplists},
	})
}

// lookupEnd reads the rows after the last checkpoint of a .spt file; see walkLookup.
func (k *chunkCheck) lookupEnd(w *fileWalk) {
	const checkpointSize = 16
	perCheckpoint := k.readLookupHeader(w)
	if w.failed {
		return
	}

	last := (k.Rows - 1) / perCheckpoint
	w.skip(last*checkpointSize + 8)
	w.seek(w.qword())
	w.dword()
	for row := last*perCheckpoint + 1; row < k.Rows && !w.failed; row++ {
		w.varint()
		w.dword()
	}
}

// doclistsEnd reads the last list of documents, and the last one with hits. Each ends with a zero (src/sphinxrt.cpp RtIndex_c::WriteDocs).
func (k *chunkCheck) doclistsEnd(w *fileWalk) {
	w.require(w.byte() == 1)
	for _, offset := range []int64{k.lastWithHits, k.lastDoclist} {
		if offset > 0 {
			w.seek(offset)
			k.doclist(w)
		}
	}

	if w.size > 1 { // this also holds for the dictionaries that are not decoded
		w.seek(w.size - 1)
		w.require(w.byte() == 0)
	}
}
