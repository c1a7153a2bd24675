package cowsql

import "encoding/binary"

// BatchHeader returns the 32 bytes in front of the payload of a batch that
// holds one entry: both checksums, the count, and the entry's term, type and
// size. The payload's checksum is that of the entry.
func BatchHeader(e Entry) []byte {
	out := make([]byte, 8, 32)
	out = binary.LittleEndian.AppendUint64(out, 1)
	out = binary.LittleEndian.AppendUint64(out, e.Term)
	out = append(out, byte(e.Type), 0, 0, 0)
	out = binary.LittleEndian.AppendUint32(out, e.Size)
	binary.LittleEndian.PutUint32(out, CRC(0, out[8:]))
	binary.LittleEndian.PutUint32(out[4:], e.CRC)
	return out
}

// EncodeSegment returns a segment with one entry in one batch.
func EncodeSegment(term uint64, t EntryType, payload []byte) []byte {
	out := binary.LittleEndian.AppendUint64(nil, 1)
	out = append(out, BatchHeader(Entry{Term: term, Type: t, Size: uint32(len(payload)), CRC: CRC(0, payload)})...)
	return append(out, payload...)
}

// LZ4MaxBlock is the largest block in a frame of LZ4FrameBounds.
const LZ4MaxBlock = 4 << 20

// LZ4FrameBounds returns the bytes before and after the blocks of an LZ4 frame with size bytes of content (lz4/lz4 doc/lz4_Frame_format.md).
func LZ4FrameBounds(size int64) (header, endMark []byte) {
	const (
		flags     = 0x68 // version 1, independent blocks, and the size of the content, by which the servers allocate
		blockSize = 0x70 // LZ4MaxBlock
	)
	descriptor := binary.LittleEndian.AppendUint64([]byte{flags, blockSize}, uint64(size))
	header = append([]byte{0x04, 0x22, 0x4d, 0x18}, descriptor...)
	return append(header, byte(checksumXXH32(descriptor)>>8)), make([]byte, 4)
}

// LZ4StoredBlockHeader returns the bytes before an uncompressed block of 1 to LZ4MaxBlock bytes.
func LZ4StoredBlockHeader(size int64) []byte {
	return binary.LittleEndian.AppendUint32(nil, uint32(size)|lz4NotCoded)
}
