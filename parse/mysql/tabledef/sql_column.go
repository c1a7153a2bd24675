package tabledef

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

var (
	typeAliases      = map[string]string{"integer": "int", "bool": "tinyint", "boolean": "tinyint", "numeric": "decimal", "json": "longtext"}
	oldTemporalTypes = map[rowlog.ColumnType]rowlog.ColumnType{
		rowlog.Time: rowlog.OldTime, rowlog.DateTime: rowlog.OldDateTime, rowlog.Timestamp: rowlog.OldTimestamp,
	}
	typeModifiers = []string{"VARYING", "BYTE", "ASCII", "UNICODE", "SERIAL"}
	labelEscapes  = strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\0`, "\x00", `\n`, "\n", `\r`, "\r", `\t`, "\t")
)

func (p *sqlParser) readColumn(s *ddl.Phrase) {
	f := frm.Field{Name: s.Next(), Collation: p.Collation, IsNullable: true}
	typeName, _, isOld := strings.Cut(s.Source(), " /* mariadb-5.3 */")
	isOld = isOld && !strings.Contains(typeName, " ")
	p.setType(&f, strings.ToLower(s.Next()))
	var arguments []string
	for argument := range s.Group().Split(",") {
		arguments = append(arguments, argument.Next())
	}
	key := p.readAttributes(s, &f)
	p.setLength(&f, arguments)
	if isOld {
		f.Type = oldTemporalTypes[f.Type]
	}
	position := len(p.Fields)
	p.positions[strings.ToLower(f.Name)], p.Fields = position, append(p.Fields, f)
	if key != "" {
		p.addUniqueKey(frm.Index{Kind: key, Parts: []frm.IndexPart{{KeyPart: frm.KeyPart{Column: position}}}})
	}
}

func (p *sqlParser) setType(f *frm.Field, name string) {
	if name == "json" && p.isMySQL {
		f.Type = rowlog.JSON
		return
	}
	if name == "vector" && p.isMySQL {
		f.Type, f.Collation = rowlog.Vector, sqltext.BinaryCollation
		return
	}
	if name == xmlType {
		f.Type, f.Plugin = rowlog.LongBlob, name
		return
	}
	if name == "json" {
		f.Collation, _ = charset.Find("utf8mb4_bin")
	}
	if standard, ok := typeAliases[name]; ok {
		name = standard
	}
	for kind, text := range typeNames {
		switch {
		case oldTemporalSizes[kind] != nil:
		case name == text:
			f.Type = kind
		case name == binaryTypeNames.Replace(text):
			f.Type, f.Collation = kind, sqltext.BinaryCollation
		}
	}
	if slices.Contains(frm.GeometryTypes, name) {
		f.Type, f.Collation = rowlog.Geometry, sqltext.BinaryCollation
	} else if f.Type == 0 {
		f.Type, f.Plugin = rowlog.Char, name
	}
}

// readAttributes returns the kind of the key that the column declares, or "".
func (p *sqlParser) readAttributes(s *ddl.Phrase, f *frm.Field) (key frm.IndexKind) {
	saysNull := false
	for !s.IsEmpty() {
		switch {
		case p.acceptCollation(s, &f.Collation):
		case s.Accept("UNSIGNED"), s.Accept("ZEROFILL"):
			f.IsUnsigned = true
		case s.Accept("NOT", "NULL"):
			f.IsNullable = false
		case s.Accept("AUTO_INCREMENT"):
			f.IsAutoIncrement = true
		case s.Accept("NULL"):
			saysNull = true
		case s.Accept("COMPRESSED"):
			f.IsCompressed = true
		case s.Accept("UNIQUE", "KEY"), s.Accept("UNIQUE"):
			if key == "" {
				key = frm.UniqueIndex
			}
		case s.Accept("KEY"):
			key = frm.PrimaryIndex
		case s.Accept("AS"):
			f.Generation = s.Group().SQL()
			f.IsVirtual = !s.Accept("STORED") && !s.Accept("PERSISTENT")
		case s.Accept("ON", "UPDATE"):
			f.UpdatesToNow = f.Type == rowlog.Timestamp || f.Type == rowlog.DateTime // else it is the action of a foreign key
			s.Skip()
		case s.Accept("WITH", "SYSTEM"):
			p.fail(errNeedsFRM)
		case slices.ContainsFunc(typeModifiers, func(word string) bool { return s.Accept(word) }):
			p.fail(fmt.Errorf("write the type of column %q as SHOW CREATE TABLE does", f.Name))
		default:
			s.Accept("DEFAULT")
			s.Skip()
		}
	}
	mayImplyNotNull := f.IsAutoIncrement || f.Type == rowlog.Timestamp
	if mayImplyNotNull && !saysNull && f.Generation == "" {
		p.undecided = append(p.undecided, len(p.Fields))
	}
	return key
}

// setLength computes Length as a .frm file has it.
func (p *sqlParser) setLength(f *frm.Field, arguments []string) {
	collation, isKnown := charset.ByID(f.Collation, false)
	if c := (Column{field: f, logged: rowlog.Column{Type: f.Type}}); c.hasCollation() && !isKnown {
		p.fail(fmt.Errorf("column %q has no character set: add DEFAULT CHARSET to the statement", f.Name))
	}
	argument := func(i, ifAbsent int) int {
		if i >= len(arguments) {
			return ifAbsent
		}
		return p.number(arguments[i], ifAbsent)
	}
	switch f.Type {
	case rowlog.Enum, rowlog.Set:
		for _, label := range arguments {
			encoded, ok := collation.Encode(labelEscapes.Replace(label))
			if f.Labels = append(f.Labels, encoded); !ok {
				p.fail(fmt.Errorf("the labels of column %q cannot be converted to %s", f.Name, collation.Charset))
			}
		}
	case rowlog.Char, rowlog.VarChar:
		if f.Plugin == "vector" {
			collation.MaxBytes = 4 // of a dimension
		}
		if f.Length = argument(0, 1) * collation.MaxBytes; f.IsCompressed {
			f.Length++
		}
	case rowlog.Vector: // the dimensions are floats; SHOW CREATE TABLE always states their number
		f.Length = 4 * argument(0, 2048)
	case rowlog.Decimal:
		f.Scale = argument(1, 0)
		if f.Length = argument(0, 10) + min(f.Scale, 1); !f.IsUnsigned {
			f.Length++
		}
	case rowlog.Time, rowlog.DateTime, rowlog.Timestamp:
		f.Length = wholeWidth(f.Type) + argument(0, 0)
	case rowlog.Float:
		if len(arguments) == 1 && argument(0, 0) > 24 { // bits of precision
			f.Type = rowlog.Double
		}
	default:
		f.Length = argument(0, 1)
	}
}
