package tabledef

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

var typeNames = map[rowlog.ColumnType]string{
	rowlog.Tiny: "tinyint", rowlog.Short: "smallint", rowlog.Int24: "mediumint", rowlog.Long: "int", rowlog.LongLong: "bigint", rowlog.Bit: "bit",
	rowlog.Float: "float", rowlog.Double: "double", rowlog.Decimal: "decimal", rowlog.Year: "year", rowlog.NewDate: "date",
	rowlog.Time: "time", rowlog.DateTime: "datetime", rowlog.Timestamp: "timestamp",
	rowlog.OldTime: "time", rowlog.OldDateTime: "datetime", rowlog.OldTimestamp: "timestamp",
	rowlog.Char: "char", rowlog.VarChar: "varchar", rowlog.Enum: "enum", rowlog.Set: "set", rowlog.JSON: "json",
	rowlog.TinyBlob: "tinytext", rowlog.Blob: "text", rowlog.MediumBlob: "mediumtext", rowlog.LongBlob: "longtext",
}

var binaryTypeNames = strings.NewReplacer("char", "binary", "text", "blob")

func (w *statementWriter) column(c *Column) {
	f := c.field
	w.item(QuoteName(c.Name))
	w.fragment(" ", c.typeSQL(), "")
	w.addIf(f.IsCompressed, " COMPRESSED")
	if hasOwnCollation := f.Collation != w.definition.Collation || f.HasExplicitCollation; c.collation.IsBinary() {
		w.addIf(hasOwnCollation && c.encoding == labelled, " CHARACTER SET binary")
	} else if hasOwnCollation {
		w.add(" CHARACTER SET ", c.collation.Charset, " COLLATE ", c.collation.Name)
	}
	switch {
	case c.systemTime != "":
		w.add(" GENERATED ALWAYS AS ", c.systemTime)
	case f.Generation != "":
		w.fragment(" GENERATED ALWAYS AS (", f.Generation, ")")
		w.addIf(f.IsVirtual, " VIRTUAL")
		w.addIf(!f.IsVirtual, " STORED")
		w.addIf(w.IsMySQL && !f.IsNullable, " NOT NULL")
	default:
		w.addIf(!f.IsNullable, " NOT NULL")
		w.addIf(f.IsNullable && c.isTimestamp(), " NULL")
		w.defaultValue(c)
		w.addIf(f.UpdatesToNow, " ON UPDATE CURRENT_TIMESTAMP", c.typeArguments())
	}
	w.addIf(f.IsInvisible, " INVISIBLE")
	w.options(f.Options, f.Comment)
	w.fragment(" CHECK (", f.Check, ")")
}

func (c *Column) typeSQL() string {
	f := c.field
	switch {
	case f.DeclaredType != "":
		return f.DeclaredType
	case f.Plugin == "vector", f.Type == rowlog.Vector:
		return fmt.Sprintf("vector(%d)", f.Length/4)
	case c.isPlugin(), c.isXML():
		return f.Plugin
	case c.encoding == text && c.collation.IsBinary():
		return binaryTypeNames.Replace(typeNames[f.Type]) + c.typeArguments()
	}
	sql, isNumber := typeNames[f.Type]+c.typeArguments(), c.logged.IsInteger() || c.encoding == fraction
	if isNumber && f.IsUnsigned {
		sql += " unsigned"
	}
	if isNumber && f.IsZerofill {
		sql += " zerofill"
	}
	return sql
}

// typeArguments returns the parentheses after the name of the type, or "".
func (c *Column) typeArguments() string {
	const floatingScale = 31 // FLOATING_POINT_DECIMALS
	switch f := c.field; {
	case c.encoding == labelled:
		var list []byte
		for _, label := range f.Labels {
			list = c.appendLabel(append(list, ','), []byte(label))
		}
		return "(" + string(list[1:]) + ")"
	case c.encoding == signedInteger, c.encoding == unsignedInteger, c.encoding == year:
		return fmt.Sprintf("(%d)", f.Length)
	case f.Type == rowlog.Decimal:
		return fmt.Sprintf("(%d,%d)", c.logged.Length, f.Scale)
	case c.encoding == fraction && f.Scale < floatingScale:
		return fmt.Sprintf("(%d,%d)", f.Length, f.Scale)
	case c.logged.Scale > 0:
		return fmt.Sprintf("(%d)", c.logged.Scale)
	case c.encoding != text || c.isLOB():
		return ""
	case f.IsCompressed: // one byte is the header
		return fmt.Sprintf("(%d)", (f.Length-1)/c.collation.MaxBytes)
	default:
		return fmt.Sprintf("(%d)", f.Length/c.collation.MaxBytes)
	}
}

// appendLabel writes all but ASCII in hexadecimal unless the server's own character set, utf8mb3, has it.
func (c *Column) appendLabel(out, label []byte) []byte {
	if slices.ContainsFunc(label, func(b byte) bool { return b >= 0xf0 }) {
		return sqltext.AppendString(out, label, sqltext.Opaque)
	}
	return sqltext.AppendText(out, label, c.quoting)
}

func (w *statementWriter) defaultValue(c *Column) {
	switch f := c.field; {
	case f.IsAutoIncrement:
		w.add(" AUTO_INCREMENT")
		w.addIf(f.IsNullable, " NULL")
	case f.DefaultExpression != "":
		w.fragment(" DEFAULT (", f.DefaultExpression, ")")
	case f.DefaultsToNow:
		w.add(" DEFAULT CURRENT_TIMESTAMP", c.typeArguments())
	case f.Default == nil:
		w.addIf(f.IsNullable, " DEFAULT NULL")
	case c.isLOB():
		w.addIf(!w.IsMySQL && f.IsBlob(), " DEFAULT ''")
	default:
		literal, ok := c.defaultLiteral()
		if !ok {
			w.fail(fmt.Errorf("column %q has an invalid default", c.Name))
		}
		w.add(" DEFAULT ", string(literal))
	}
}

func (c *Column) defaultLiteral() (_ []byte, ok bool) {
	record, size := c.field.Default, max(c.size, c.maxSize)
	if c.field.Type == rowlog.VarChar && c.encoding == text {
		prefix := min(1+min(size/256, 1), len(record))
		record, size = record[prefix:], int(rowlog.Value{Bytes: record[:prefix]}.Unsigned())
	}
	if size > len(record) {
		return nil, false
	}
	stored := slices.Clone(record[:size])
	if c.convertInteger(stored); c.encoding == labelled { // a number would be taken for a label
		labels, ok := c.appendLabels(nil, bigEndian(stored))
		return c.appendLabel(nil, labels), ok
	}
	literal, err := c.AppendSQL(nil, stored)
	return literal, err == nil
}
