package rowlog

import (
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Context has the values that the events before a statement give it (MariaDB/server sql/log_event.cc: Intvar_log_event,
// Rand_log_event and User_var_log_event).
type Context struct {
	Settings    []Setting
	Variables   []Variable
	HasInsertID bool
	IsMalformed bool
}

// A Variable is a user variable.
type Variable struct {
	Name      string
	Literal   string // SQL; a string is in hexadecimal
	Collation uint32 // of a string, else 0
}

// Add reports whether e belongs to the context of a statement.
func (x *Context) Add(e *binlog.Event) bool {
	c := cursor{b: e.Body}
	set := func(name string) { x.Settings = append(x.Settings, Setting{name, strconv.FormatUint(c.uint(8), 10)}) }
	switch e.Type {
	case binlog.IntvarType:
		switch c.u8() {
		case 1:
			set("last_insert_id")
		case 2:
			set("insert_id")
			x.HasInsertID = true
		}
	case binlog.RandType:
		set("rand_seed1")
		set("rand_seed2")
	case binlog.UserVarType:
		v, ok := parseVariable(&c)
		x.Variables = append(x.Variables, v)
		x.IsMalformed = x.IsMalformed || !ok
	default:
		return false
	}
	x.IsMalformed = x.IsMalformed || c.short
	return true
}

func parseVariable(c *cursor) (v Variable, ok bool) {
	const stringResult, realResult, intResult, decimalResult = 0, 1, 2, 4
	v = Variable{Name: string(c.take(int(c.uint(4)))), Literal: "NULL"}
	if isNull := c.u8() != 0; isNull {
		return v, true
	}

	kind, collation := c.u8(), uint32(c.uint(4))
	value := c.take(int(c.uint(4)))
	isUnsigned := len(c.b) > 0 && c.b[0]&1 != 0
	var column Column
	switch {
	case kind == stringResult:
		v.Literal, v.Collation = fmt.Sprintf("X'%x'", value), collation
		return v, collation != 0
	case kind == realResult && len(value) == 8:
		column = Column{Type: Double, size: 8}
	case kind == intResult && len(value) == 8:
		column = Column{Type: LongLong, size: 8}
	case kind == decimalResult && len(value) > 2:
		column, value = Column{Type: Decimal, Length: int(value[0]), Scale: int(value[1])}, value[2:]
		column.size = column.FixedSize()
	default:
		return v, false
	}
	if len(value) != column.size {
		return v, false
	}

	number, ok := column.AppendNumber(nil, Value{Bytes: value}, isUnsigned)
	if v.Literal = string(number); kind == intResult && isUnsigned {
		v.Literal = "CAST(" + v.Literal + " AS UNSIGNED)"
	}
	return v, ok
}
