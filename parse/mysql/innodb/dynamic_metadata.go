package innodb

// The kinds of a table's dynamic metadata (MySQL storage/innobase/include/dict0mem.h persistent_type_t).
const (
	metadataCorruptIndexes = 1
	metadataAutoIncrement  = 2
)

// UsedAutoIncrement returns the highest used value in the column metadata of MySQL's table innodb_dynamic_metadata, 0 if it has none.
func UsedAutoIncrement(metadata []byte) (used uint64, ok bool) {
	f := fields{b: metadata}
	for f.at >= 0 && f.at < len(metadata) {
		used = max(used, f.dynamicMetadata())
	}
	return used, f.at == len(metadata)
}

// dynamicMetadata reads one item, as the table and the redo log store it. It returns 0 unless that is a counter.
func (f *fields) dynamicMetadata() (autoIncrement uint64) {
	switch f.number(1) {
	case metadataCorruptIndexes:
		f.skip(12 * f.number(1))
	case metadataAutoIncrement:
		return f.muchCompressed()
	default:
		f.at = -1
	}
	return 0
}

// muchCompressed reads a number of 64 bits, whose upper half is stored only after the byte 0xff.
func (f *fields) muchCompressed() uint64 {
	var high uint64
	if f.at >= 0 && f.at < len(f.b) && f.b[f.at] == 0xff {
		f.skip(1)
		high = f.compressed()
	}
	return high<<32 | f.compressed()
}
