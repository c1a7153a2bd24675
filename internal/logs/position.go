package logs

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// An Offset is a place in a log. As a target it includes the transactions that end there or earlier.
type Offset struct {
	Log   string
	Bytes int64
}

// String returns the value for --until.
func (o Offset) String() string {
	var digits [20]byte
	return o.Log + ":" + string(strconv.AppendInt(digits[:0], o.Bytes, 10))
}

// Series returns the name of its log without the number, "" if that is not named like one.
func (o Offset) Series() string {
	series, _ := splitName(o.Log)
	return series
}

// Compare orders two positions. ok is false unless their logs are named alike.
func (o Offset) Compare(other Offset) (order int, ok bool) {
	series, number := splitName(o.Log)
	otherSeries, otherNumber := splitName(other.Log)
	return cmp.Or(cmp.Compare(number, otherNumber), cmp.Compare(o.Bytes, other.Bytes)), number >= 0 && otherNumber >= 0 && series == otherSeries
}

// IsBefore orders two positions that are known to be in one run.
func (o Offset) IsBefore(other Offset) bool {
	order, _ := o.Compare(other)
	return order < 0
}

// IsAtOrBefore is false for logs of different series, which have no order.
func (o Offset) IsAtOrBefore(other Offset) bool {
	order, ok := o.Compare(other)
	return ok && order <= 0
}

// DescribePosition prefers the GTIDs. It returns "" for no position.
func DescribePosition(p mariabackup.LogPosition) string {
	switch {
	case p.GTIDs != "":
		return "GTID " + p.GTIDs
	case p.File != "":
		return fmt.Sprintf("%s:%d", p.File, p.Offset)
	}
	return ""
}
