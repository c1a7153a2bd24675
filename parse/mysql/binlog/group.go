package binlog

import "time"

// A Transaction is one event group: a transaction, a part of an XA transaction, or a statement that commits by itself.
type Transaction struct {
	Start, End int64     // offsets; End is known after its last event
	Time       time.Time // of its first event
	ServerID   uint32

	GTID    GTID // of MariaDB
	HasGTID bool
	Source  SourceGTID // of MySQL; zero if it has none

	// Known after its last event.
	XID         uint64 // the seqno on a Galera node; 0 for a schema change or a table without transactions
	IsStatement bool   // its last event is its only statement, such as a schema change or XA COMMIT
}

// GTIDText returns "" for a transaction without a GTID.
func (x *Transaction) GTIDText() string {
	switch {
	case x.HasGTID:
		return x.GTID.String()
	case x.Source.UUID != "":
		return x.Source.String()
	}
	return ""
}

// A Grouper finds the transactions among consecutive events (MariaDB/server sql/rpl_parallel.cc is_group_ending;
// mysql/mysql-server libs/mysql/binlog/event/trx_boundary_parser.cpp).
//
// An XA transaction is two of them, with a GTID each: its changes up to the XA_prepare event, and later XA COMMIT or XA ROLLBACK.
type Grouper struct {
	// AcceptsMissingGTID lets BEGIN or a table map start a transaction, as in old logs and after damage. Such a transaction may lack
	// its beginning, so it must not be replayed.
	AcceptsMissingGTID bool

	Current Transaction // that started last

	isOpen  bool
	hasBody bool // it ends with a commit, and not with its first statement
}

// IsOpen reports whether the current transaction has started and not ended.
func (g *Grouper) IsOpen() bool { return g.isOpen }

// Add takes the next event, and reports whether that completes the current transaction.
func (g *Grouper) Add(e *Event) bool {
	isLast := false
	switch {
	case e.IsGTID(): // a transaction that is still open was never committed
		g.start(e)
	case e.Type == QueryType, e.Type == QueryCompressedType:
		isLast = g.addStatement(e)
	case e.Type == TableMapType && !g.isOpen:
		g.startBody(e)
	case e.Type == XIDType, e.Type == XAPrepareType, e.Type == PayloadType:
		isLast = true
	}
	if !isLast || !g.isOpen {
		return false
	}

	g.isOpen = false
	g.Current.End = e.End()
	g.Current.XID, _ = ParseXID(e)
	return true
}

func (g *Grouper) start(e *Event) {
	x := Transaction{Start: e.Offset, Time: time.Unix(int64(e.Time), 0).UTC(), ServerID: e.ServerID}
	x.Source, _ = ParseSourceGTID(e)

	// MariaDB writes no BEGIN. In MySQL, the first statement shows whether more follow.
	var flags uint8
	x.GTID, flags, x.HasGTID = ParseGTID(e)
	g.Current, g.isOpen, g.hasBody = x, true, x.HasGTID && flags&GTIDStandalone == 0
}

func (g *Grouper) startBody(e *Event) {
	if !g.isOpen && g.AcceptsMissingGTID {
		g.start(e)
	}
	g.hasBody = true
}

// addStatement reports whether a statement is the last of its transaction.
func (g *Grouper) addStatement(e *Event) bool {
	isInBody := g.isOpen && g.hasBody
	_, text, _ := splitQuery(e) // a malformed one has no text, so it is an ordinary statement

	// Servers never compress the statements that control a transaction.
	class := OtherClass
	if e.Type == QueryType && mayControlTransaction(text) {
		class = Classify(text)
	}

	switch {
	case class == Begin, class == XAStart:
		g.startBody(e)
		return false
	case isInBody:
		return class == Commit || class == Rollback || class == XACommit || class == XARollback
	}
	if g.isOpen {
		g.Current.IsStatement = true
	}
	return true
}

// mayControlTransaction is false if the first letters rule that out. With binlog_format=MIXED most statements are writes,
// and their classes would take most of the time of a reading.
func mayControlTransaction(text []byte) bool {
	if len(text) < 2 {
		return false
	}

	const lowerCase = 0x20
	switch first := text[0] | lowerCase; first {
	case 'b', 'c', 'x':
		return true
	case 'r':
		return text[1]|lowerCase == 'o'
	default:
		return first < 'a' || first > 'z' // a blank or a comment
	}
}
