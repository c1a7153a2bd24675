package logs

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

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

// HasQueryableState reports whether BINLOG_GTID_POS works on the server that has written the log
// (MariaDB/server sql/item_strfunc.cc Item_func_binlog_gtid_pos::val_str).
func (o Offset) HasQueryableState() bool {
	_, _, f := identify(o.Log)
	return f == nil || !f.isOneStream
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

// PositionCaveat follows the advice of --master-data for a release, and is "" if that always works. With binlog_storage_engine=innodb,
// the position of a snapshot fails with error 4247 (MariaDB/server client/mysqldump.cc do_show_master_status). No dump shows that option.
func PositionCaveat(server string) string {
	var major, minor int
	_, _ = fmt.Sscanf(server, "%d.%d", &major, &minor) // an unknown release gets the usual advice
	if !strings.Contains(server, "MariaDB") || cmp.Or(cmp.Compare(major, 12), cmp.Compare(minor, 3)) < 0 {
		return ""
	}
	return ". With binlog_storage_engine=innodb, that option fails together with --single-transaction, and blocks writes without it: use mariadb-backup"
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
