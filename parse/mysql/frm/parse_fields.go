package frm

import (
	"encoding/hex"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// The flags of a field (sql/field.h FIELDFLAG_*).
const (
	signedFlag    = 1
	zerofillFlag  = 4
	hexLabelsFlag = 1 << 12 // of an ENUM or SET
	wholeByteFlag = 1 << 12 // of a BIT: none of it is stored among the NULL bits
	noDefaultFlag = 1 << 14
	nullableFlag  = 1 << 15
)

// GeometryTypes has the names of the spatial types by their number.
var GeometryTypes = []string{"geometry", "point", "linestring", "polygon", "multipoint", "multilinestring", "multipolygon", "geometrycollection"}

// readFields reads the columns. defaults is a record with their default values.
func (p *parser) readFields(defaults []byte) {
	r, count := p.from(p.form+formInfoSize+p.number(p.form+260, 2)), p.number(p.form+258, 2)
	section := func(sizeAt int) *reader { return p.over(r.take(p.number(p.form+sizeAt, 2))) }
	fields, names := p.over(r.take(count*fieldSize)), section(268).names()
	var labels, hexLabels [][]string
	for lists := section(274); lists.has(1); {
		list := lists.names()
		labels, hexLabels = append(labels, list), append(hexLabels, decodeLabels(list))
	}
	comments, expressions := section(284), section(286)
	if *p.malformed || !p.require(len(names) == count && count > 0) {
		return
	}
	record, nullBit := p.over(defaults), 1-p.number(30, 1)&1 // without HA_OPTION_PACK_RECORD, the first bit is reserved
	p.Fields = make([]Field, 0, count)
	for _, name := range names {
		entry := p.over(fields.take(fieldSize))
		f, flags, offset := p.parseField(entry), entry.number(8, 2), entry.number(5, 3)-1
		f.Name, f.Comment = name, string(comments.take(entry.number(15, 2)))
		if n := entry.number(12, 1); n > 0 && n <= len(labels) {
			f.Labels = labels[n-1]
			if c, _ := charset.ByID(f.Collation, false); c.MinBytes > 1 || flags&hexLabelsFlag != 0 {
				f.Labels = hexLabels[n-1]
			}
		}
		isNull := f.IsNullable && record.number(nullBit/8, 1)>>(nullBit%8)&1 != 0
		if !f.HasNoDefault && !isNull {
			f.Default = record.bytes(offset, len(defaults)-offset)
		}
		if f.IsNullable {
			nullBit++
		}
		if f.Type == rowlog.Bit && flags&wholeByteFlag == 0 {
			nullBit += f.Length % 8
		}
		p.Fields = append(p.Fields, f)
	}
	if p.number(2, 1) >= 11 {
		p.readExpressions(expressions.from(16))
	} else if expressions.has(1) {
		p.Unsupported = "it has generated columns in an old format"
	}
}

// decodeLabels returns nil unless all labels are hexadecimal.
func decodeLabels(list []string) (labels []string) {
	for _, text := range list {
		label, err := hex.DecodeString(text)
		if err != nil {
			return nil
		}
		labels = append(labels, string(label))
	}
	return labels
}

func (p *parser) parseField(entry *reader) Field {
	const nextNumber, defaultNow, updateNow, bothNow, compressed = 15, 21, 22, 23, 24 // sql/field.h Field::utype
	b, flags := entry.file, entry.number(8, 2)
	f := Field{
		Type: rowlog.ColumnType(b[13]), Length: entry.number(3, 2), Scale: flags >> 8 & 63, Collation: uint16(b[11])<<8 | uint16(b[14]),
		IsUnsigned: flags&signedFlag == 0, IsZerofill: flags&zerofillFlag != 0, IsNullable: flags&nullableFlag != 0,
		IsAutoIncrement: b[10] == nextNumber, IsCompressed: b[10] == compressed, HasNoDefault: flags&noDefaultFlag != 0,
		DefaultsToNow: b[10] == defaultNow || b[10] == bothNow, UpdatesToNow: b[10] == updateNow || b[10] == bothNow,
	}
	if p.ServerVersion < 100200 { // FIELDFLAG_LONG_DECIMAL had another meaning
		f.Scale &= 31
	}
	if f.Type == rowlog.Geometry && p.require(int(b[14]) < len(GeometryTypes)) {
		f.DeclaredType = GeometryTypes[b[14]]
	}
	return f
}

func (p *parser) readExpressions(r *reader) {
	const virtual, stored, defaultValue, fieldCheck, tableCheck = 0, 1, 2, 3, 4 // sql/field.h enum_vcol_info_type
	for r.has(1) {
		kind, column, length := r.next(1), r.next(2), r.next(2)
		name, text := r.text(1), string(r.take(length))
		switch {
		case kind == tableCheck:
			p.Checks = append(p.Checks, Check{Name: name, Expression: text})
		case !p.require(column < len(p.Fields) && text != ""):
		case kind == virtual, kind == stored:
			p.Fields[column].Generation, p.Fields[column].IsVirtual = text, kind == virtual
		case kind == defaultValue:
			p.Fields[column].DefaultExpression = text
		case kind == fieldCheck:
			p.Fields[column].Check = text
		default:
			p.Unsupported = "its definition has an unknown kind of expression"
		}
	}
}
