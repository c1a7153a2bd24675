package sqldump

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	// position has MariaDB's name of the connection, the options before the file, the file and the offset.
	position = regexp.MustCompile(`^(?:-- )?CHANGE (?:MASTER|REPLICATION SOURCE) ('[^']*' )?TO (.*?)\w+_LOG_FILE='([^']+)', \w+_LOG_POS=(\d+)`)
	// sourceComment precedes the position of --dump-replica or --dump-slave (measured with MySQL 8.4 and MariaDB 10.11).
	sourceComment = regexp.MustCompile(`^-- (Position to start replication .*\(the (source|master) |The following is the SQL position of the replication)`)
	gtids         = regexp.MustCompile(`^(?:-- )?SET GLOBAL gtid_slave_pos='([\d,-]+)'`)
	gtidSet       = regexp.MustCompile(`^(?:/\* )?SET @@GLOBAL.GTID_PURGED=(?:/\*!80000 '\+'\*/ )?'\+?([\w:,\s-]+)'`)
	// startPosition is what --galera-info writes (MariaDB/server client/mysqldump.cc, since 10.11.17).
	startPosition  = regexp.MustCompile(`^SET GLOBAL wsrep_start_position = '[-0-9a-f:,]*';`)
	completionDate = regexp.MustCompile(` completed on (\d{4}-\d\d-\d\d)`)
	// appliedRow has domain_id, sub_id, server_id and seq_no.
	appliedRow = regexp.MustCompile(`^\((\d{1,10}),(\d{1,19}),(\d{1,10}),(\d{1,19})\)`)
)

// Replication is what the dump of a replica shows about its source.
type Replication struct {
	Sources   int    // the connections whose positions it states
	LogFile   string // in the log of the source; "" unless there is exactly one
	LogOffset int64

	// Applied has the last GTID of each domain in MariaDB's table mysql.gtid_slave_pos. A former replica keeps those rows.
	Applied string
	// IsTransactional means that those rows are in InnoDB, so that --single-transaction reads them with the others.
	IsTransactional bool
}

// An appliedGTID is a row of mysql.gtid_slave_pos.
type appliedGTID struct {
	subID uint64
	text  string
	table *table
}

func (p *parser) notePosition(line []byte) {
	p.isOfSource = p.isOfSource || sourceComment.Match(line)
	if m := gtids.FindSubmatch(line); m != nil {
		p.GTIDs = string(m[1])
	}
	p.SetsStartPosition = p.SetsStartPosition || startPosition.Match(line)

	m := position.FindSubmatch(line)
	if m == nil {
		return
	}
	file := string(m[3])
	offset, _ := strconv.ParseInt(string(m[4]), 10, 64) // too large a number is in no log

	r := &p.Replication
	switch namesSource := len(m[1])+len(m[2]) > 0 || bytes.Contains(line, []byte(" FOR CHANNEL ")); {
	case namesSource || p.isOfSource:
		r.LogFile, r.LogOffset = file, offset
		if r.Sources++; r.Sources > 1 { // nothing says which of them has written a log
			r.LogFile, r.LogOffset = "", 0
		}
	case p.LogFile == "":
		p.LogFile, p.LogOffset = file, offset
	case len(p.tables) > 0 && (file != p.LogFile || offset != p.LogOffset):
		p.HasSeveralPositions = true
	}
}

// noteGTIDSet reads MySQL's set, which has a line for each source. One that follows a table is not the state of the rows.
func (p *parser) noteGTIDSet() {
	const maxSize = 32 << 10
	if !p.in.startsWith("SET @@GLOBAL.GTID") && !p.in.startsWith("/* SET @@GLOBAL.GTID") {
		return
	}

	set := strings.Join(strings.Fields(submatch(gtidSet, p.in.peek(maxSize))), "")
	if len(p.tables) == 0 {
		p.GTIDSet = set
	} else if p.GTIDSet != "" && p.GTIDSet != set {
		p.HasSeveralPositions = true
	}
}

// hasAppliedGTIDs also matches the tables of gtid_pos_auto_engines.
func (n TableName) hasAppliedGTIDs() bool {
	return n.Database == "mysql" && strings.HasPrefix(n.Table, "gtid_slave_pos")
}

// noteAppliedGTID reads the next row. The one with the highest sub_id is the position of its domain (measured with MariaDB 10.11).
func (p *parser) noteAppliedGTID(t *table) {
	const longestRow, maxDomains = 64, 1024
	m := appliedRow.FindStringSubmatch(string(p.in.peek(longestRow)))
	if m == nil || len(p.applied) > maxDomains {
		return
	}

	subID, _ := strconv.ParseUint(m[2], 10, 64) // 19 digits fit
	if subID >= p.applied[m[1]].subID {
		p.applied[m[1]] = appliedGTID{subID, m[1] + "-" + m[3] + "-" + m[4], t}
	}
}

func (p *parser) summarizeAppliedGTIDs() {
	var texts []string
	r := &p.Replication
	r.IsTransactional = len(p.applied) > 0
	for _, domain := range slices.Sorted(maps.Keys(p.applied)) {
		texts = append(texts, p.applied[domain].text)
		r.IsTransactional = r.IsTransactional && p.applied[domain].table.isInnoDB
	}
	r.Applied = strings.Join(texts, ",")
}
