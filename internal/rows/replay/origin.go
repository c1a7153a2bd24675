package replay

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The statements with which the operator overrides a check of the target.
const (
	AnyServer      = "SET @lastwrite_any_server = 1"
	IgnoreChildren = "SET @lastwrite_ignore_children = 1"
)

// An Origin identifies the server or cluster whose rows a script changes. Fields that are not known are zero.
type Origin struct {
	Cluster string // Galera's UUID
	IsMySQL bool
	// ServerUUID is that of a data directory of MySQL. It replaces the fields below.
	ServerUUID string

	ServerID uint32 // of the writer of Log
	Log      string
	// Start and End are the offsets of a transaction in Log. The position of a backup has only End.
	Start, End int64
	GTID       string // of that transaction, or the GTIDs of the backup
}

// IsKnown reports whether anything can be checked.
func (o Origin) IsKnown() bool {
	hasUUIDInGTID := o.IsMySQL && o.GTID != ""
	return o.Cluster != "" || o.ServerUUID != "" || o.Log != "" || hasUUIDInGTID
}

// Describe returns the sentences about the check, for a summary.
func (o Origin) Describe() string {
	if !o.IsKnown() {
		return "The files do not identify their server, so the load cannot check that it runs on the right one."
	}
	return "The load first checks that the server has " + o.mark() + ". For a rehearsal or a rebuilt server, add --init-command='" + AnyServer + "'."
}

func (o Origin) mark() string {
	switch {
	case o.Cluster != "":
		return "the cluster UUID " + o.Cluster
	case o.ServerUUID != "":
		return "the server UUID " + o.ServerUUID
	case o.IsMySQL && o.GTID != "":
		return "the GTIDs of the source"
	case o.hasOnlyGTID():
		return "the GTID " + o.firstGTID()
	}
	return fmt.Sprintf("the log position %s:%d", o.Log, o.End)
}

func (o Origin) hasQueryableState() bool {
	return !o.IsMySQL && logs.Offset{Log: o.Log}.HasQueryableState()
}

// hasOnlyGTID reports whether no statement can compare MariaDB's GTID with its position.
func (o Origin) hasOnlyGTID() bool { return !o.IsMySQL && !o.hasQueryableState() && o.GTID != "" }

func (o Origin) firstGTID() string {
	gtid, _, _ := strings.Cut(o.GTID, ",")
	return gtid
}

// Checks returns statements of which one fails on another server. They change nothing.
func (o Origin) Checks() []string {
	if !o.IsKnown() {
		return nil
	}
	return o.checks("@lastwrite_any_server <=> 1", "this server lacks "+o.mark()+"; if it is the right one then first "+AnyServer)
}

// ZoneChecks is Checks for statements that need the time zone of the source's system. With that zone, any server passes.
func (o Origin) ZoneChecks() []string {
	return append(o.checks(TimeZoneVariable+" IS NOT NULL", "this server may have another system time zone than the source; first "+SetTimeZone),
		"SET time_zone = IFNULL("+TimeZoneVariable+", '+00:00')", "SET time_zone = '+00:00'") // it fails for an unknown name
}

// checks fails for a reason, unless the server is the source or an SQL condition exempts it.
func (o Origin) checks(isExempt, reason string) []string {
	// Each product skips the versioned comments of the other, and so fails the check.
	checks := []string{"SET @lastwrite_is_source = " + isExempt}
	accept := func(applies, condition string) {
		statement := quoteText("SET @lastwrite_is_source = (" + condition + ") IS TRUE")
		isProduct := prose.Either(o.IsMySQL, "FALSE /*!50706 OR TRUE */", "FALSE /*M! OR TRUE */")
		checks = append(checks, prepared("IF(NOT @lastwrite_is_source AND "+applies+" AND ("+isProduct+"), "+statement+", 'DO 0')")...)
	}

	if o.Cluster != "" {
		accept("TRUE", fmt.Sprintf("SELECT variable_value = %s FROM %s.global_status WHERE variable_name = 'wsrep_cluster_state_uuid'",
			quoteText(o.Cluster), prose.Either(o.IsMySQL, "performance_schema", "information_schema")))
	}
	hasOnlyPosition := o.Log != "" && o.GTID == "" && o.Cluster == "" && o.ServerUUID == ""
	readsEvent := !o.hasQueryableState() && hasOnlyPosition
	switch {
	case o.ServerUUID != "": // a promoted replica has it among its GTIDs
		accept("TRUE", "LOCATE("+quoteText(o.ServerUUID)+", CONCAT(@@server_uuid, ',', @@GLOBAL.gtid_executed)) > 0")
	case readsEvent:
		accept("@@log_bin", "TRUE"+prose.If(o.ServerID > 0, " AND @@server_id = %d", o.ServerID))
	case o.IsMySQL && o.GTID != "":
		accept("TRUE", "GTID_SUBSET("+quoteText(o.GTID)+", @@GLOBAL.gtid_executed)")
	case !o.IsMySQL && o.Log != "":
		accept("@@log_bin", o.mariaDBCondition()) // without a log, the statement cannot be prepared
		checks = append(checks, o.checksBehindLargeEvent()...)
	}

	// The server prints an invalid setting up to its first comma.
	message := "lastwrite: nothing was changed: " + reason
	checks = append(checks, "SET SESSION sql_mode = IF(@lastwrite_is_source, @@SESSION.sql_mode, "+quoteText(strings.ReplaceAll(message, ",", " "))+")")
	if readsEvent {
		checks = append(checks, o.eventChecks(isExempt, reason)...)
	}
	return checks
}

func prepared(expression string) []string {
	return []string{"SET @statement = " + expression, "PREPARE statement FROM @statement", "EXECUTE statement"}
}

// mariaDBCondition asks for the position itself, because unrelated servers all have server_id 1 and count the same GTIDs.
// BINLOG_GTID_POS is NULL if the log is missing, or no event starts there (measured with MariaDB 10.11).
func (o Origin) mariaDBCondition() string {
	hasGTID, writer := o.reachedGTID()
	switch {
	case hasGTID == "":
		return o.stateAtEnd() + " IS NOT NULL"
	case o.hasOnlyGTID():
		return hasGTID
	}

	// The writer's primary, or its promoted replica, has the transaction at another position.
	return fmt.Sprintf("FIND_IN_SET(%s, %s) OR @@server_id <> %d AND %s", quoteText(o.firstGTID()), o.stateAtEnd(), writer, hasGTID)
}

func (o Origin) stateAtEnd() string {
	return fmt.Sprintf("BINLOG_GTID_POS(%s, %d)", quoteText(o.Log), o.End)
}

// reachedGTID returns the condition that MariaDB has counted up to the GTID, "" if there is none, and the ID of the server that wrote the log.
func (o Origin) reachedGTID() (condition string, writer uint32) {
	var domain, author uint32
	var number uint64
	if _, err := fmt.Sscanf(o.firstGTID(), "%d-%d-%d", &domain, &author, &number); err != nil {
		return "", o.ServerID
	}

	reached := fmt.Sprintf("REGEXP_SUBSTR(CONCAT(',', @@gtid_binlog_state, ',', @@gtid_slave_pos), '(?<=,%d-%d-)[0-9]+')", domain, author)
	return fmt.Sprintf("CAST(CONCAT('0', %s) AS UNSIGNED) >= %d", reached, number), cmp.Or(o.ServerID, author)
}

// checksBehindLargeEvent is a second proof for MariaDB. BINLOG_GTID_POS reads the log from its start, and is NULL after an event above
// max_allowed_packet (MariaDB/server sql/sql_repl.cc gtid_state_from_pos, sql/log_event.cc Log_event::read_log_event). SHOW seeks instead.
// If the function is NULL although events start at both ends of the transaction, only such an event explains that.
func (o Origin) checksBehindLargeEvent() []string {
	if !o.hasQueryableState() {
		return nil
	}

	conditions := []string{o.stateAtEnd() + " IS NULL"}
	hasGTID, writer := o.reachedGTID()
	if hasGTID != "" {
		conditions = append(conditions, hasGTID)
	}
	if writer > 0 {
		conditions = append(conditions, fmt.Sprintf("@@server_id = %d", writer))
	}

	// An error of SHOW ends the block before the server is accepted.
	block := fmt.Sprintf("BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION DO 0; IF %s THEN %s%s; SET @lastwrite_is_source = TRUE; END IF; END",
		strings.Join(conditions, " AND "), prose.If(o.Start > 0, "%s; ", o.showEvent(o.Start)), o.showEvent(o.End))
	applies := fmt.Sprintf("NOT @lastwrite_is_source AND @@log_bin AND @@max_allowed_packet < %d AND (FALSE /*M! OR TRUE */)", o.End)
	return prepared("IF(" + applies + ", " + quoteText(block) + ", 'DO 0')")
}

func (o Origin) showEvent(offset int64) string {
	name := "'" + strings.NewReplacer(`\`, `\\`, "'", "''").Replace(o.Log) + "'" // SHOW takes no other form of literal
	return fmt.Sprintf("SHOW BINLOG EVENTS IN %s FROM %d LIMIT 1", name, offset)
}

// eventChecks is for a position without GTIDs, where no function reads a log. SHOW fails if the log is missing, or no event starts
// at the offset (measured with MySQL 8.4). Its error cannot have our text, so that is printed first.
func (o Origin) eventChecks(isExempt, reason string) []string {
	hint := "lastwrite: an error of SHOW BINLOG EVENTS means that " + reason
	show := o.showEvent(cmp.Or(o.Start, o.End))
	return append([]string{"SELECT " + quoteText(hint) + " AS note FROM DUAL WHERE NOT (" + isExempt + ")"},
		prepared("IF("+isExempt+", 'DO 0', "+quoteText(show)+")")...)
}

// RequireOrigin stops the script on another server. If the client continues, all transactions are rolled back.
func (s *SQL) RequireOrigin(o Origin) {
	for _, check := range o.Checks() {
		s.w.WriteString(check + ";\n" + noteError)
	}
}
