package frm

import "strconv"

// The flags and algorithms of an index (include/my_base.h).
const (
	duplicatesFlag, fulltextFlag, spatialFlag, commentFlag, parserFlag, blockSizeFlag = 1, 1 << 7, 1 << 10, 1 << 12, 1 << 14, 1 << 15

	btreeAlgorithm, rtreeAlgorithm, hashAlgorithm, fulltextAlgorithm, longHashAlgorithm, vectorAlgorithm = 1, 2, 3, 4, 5, 7
)

// readIndexes follows sql/table.cc create_key_infos.
func (p *parser) readIndexes(r *reader) {
	head := p.over(r.take(6))
	count := head.next(1)
	if count >= 0x80 {
		count = count&0x7f | head.next(1)<<7
	}
	var flags []int
	for len(p.Indexes) < count && !*p.malformed {
		flags, p.Indexes = append(flags, r.number(r.at, 2)), append(p.Indexes, Index{})
		p.readIndex(r, &p.Indexes[len(p.Indexes)-1])
	}
	names, hashField := r.names(), len(p.Fields)
	if *p.malformed || !p.require(len(names) >= count) {
		return
	}
	for i := range p.Indexes {
		x := &p.Indexes[i]
		if x.Name = names[i]; i == 0 && x.Name == "PRIMARY" {
			x.Kind = PrimaryIndex
		}
		if flags[i]&commentFlag != 0 {
			x.Comment = r.text(2)
		}
		if flags[i]&parserFlag != 0 {
			p.withParsers = append(p.withParsers, i)
		}
		if x.IsHashed && p.require(hashField > 1) { // the hashes are the last columns
			hashField--
			p.Fields[hashField].IsVirtual = true
		}
	}
}

func (p *parser) readIndex(r *reader, x *Index) {
	const partSize, descendingFlag = 9, 0x80
	flags, _, parts, algorithm, blockSize := r.next(2), r.next(2), r.next(1), r.next(1), r.next(2)
	switch x.IsHashed = algorithm == longHashAlgorithm; {
	case flags&duplicatesFlag == 0 || x.IsHashed:
		x.Kind = UniqueIndex
	case flags&fulltextFlag != 0 || algorithm == fulltextAlgorithm:
		x.Kind = FulltextIndex
	case flags&spatialFlag != 0 || algorithm == rtreeAlgorithm:
		x.Kind = SpatialIndex
	case algorithm == vectorAlgorithm:
		x.Kind = VectorIndex
	default:
		x.Kind = PlainIndex
	}
	switch algorithm {
	case btreeAlgorithm:
		x.Options = append(x.Options, "USING BTREE")
	case hashAlgorithm, longHashAlgorithm:
		x.Options = append(x.Options, "USING HASH")
	}
	if flags&blockSizeFlag != 0 && blockSize != p.number(62, 2) {
		x.Options = append(x.Options, "KEY_BLOCK_SIZE="+strconv.Itoa(blockSize))
	}
	for range parts {
		entry := p.over(r.take(partSize))
		part := IndexPart{KeyPart{entry.number(0, 2)&0x3fff - 1, entry.number(7, 2)}, entry.number(4, 1)&descendingFlag != 0}
		p.require(part.Column >= 0 && part.Column < len(p.Fields))
		x.Parts = append(x.Parts, part)
	}
}
