package hostlayout

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// maxLocalDB is the largest local.db that is read, in bytes; real ones have
// some 50 KB.
const maxLocalDB = 64 << 20

// A LocalDB is what the local.db of an Incus or LXD member says about the
// cluster. Other configuration keys are read out only if the file has to be replaced.
type LocalDB struct {
	File           string        `json:"file"`
	Nodes          []Node        `json:"nodes"`           // raft_nodes, in the order of ids
	ClusterAddress Value[string] `json:"cluster_address"` // configuration key cluster.https_address; not set when stand-alone
	CoreAddress    Value[string] `json:"core_address"`    // configuration key core.https_address
	WALMode        bool          `json:"wal_mode"`        // the database is in WAL mode
	WAL            bool          `json:"wal"`             // local.db-wal lies beside it and was read
	Journal        bool          `json:"journal"`         // local.db-journal lies beside it: a transaction was cut off and is still to be rolled back

	Rescued *Settings `json:"rescued,omitempty"` // only of a corrupt or damaged file
}

// Own returns the member's own record as the daemon determines it: the row of
// raft_nodes with the cluster address; id 1 with address "1" when stand-alone
// or before the member has joined (Incus internal/server/node/raft.go
// DetermineRaftNode). ok is false for a member without a database role.
func (l *LocalDB) Own() (n Node, ok bool) {
	if !l.ClusterAddress.Set || l.ClusterAddress.V == "" || len(l.Nodes) == 0 {
		at := parse.Span{File: l.File}
		return Node{ID: set(uint64(1), at), Address: set("1", at), Role: set(Voter, at), At: at}, true
	}
	for _, n := range l.Nodes {
		if n.Address.V == l.ClusterEndpoint() {
			return n, true
		}
	}
	return Node{}, false
}

// LostSettings reports whether local.db is there without what a daemon keeps in it: a
// power loss can leave it empty. The daemon then makes a new one, and takes itself for
// a server alone (lxc/incus internal/server/node/raft.go DetermineRaftNode).
func (a *Application) LostSettings() bool {
	l := a.LocalDB
	return l != nil && len(l.Nodes) == 0 && !l.ClusterAddress.Set &&
		slices.ContainsFunc(a.Damage, func(d parse.Damage) bool { return d.File == l.File })
}

// HasCorruptLocalDB reports whether SQLite rejects local.db, which ends every start of the daemon.
// An empty file is a valid database, and a rollback journal may repair the file.
func (a *Application) HasCorruptLocalDB() bool {
	l := a.LocalDB
	return l != nil && !l.Journal && slices.ContainsFunc(a.Damage, func(d parse.Damage) bool { return d.File == l.File && sqlite.IsRejected(d) })
}

// integrityField marks damage in a local.db whose settings are readable.
const integrityField = "integrity"

// HasDamagedLocalDB reports whether the settings in local.db are readable, but the file fails SQLite's
// integrity check. The daemon starts only if it does not need the damaged pages.
func (a *Application) HasDamagedLocalDB() bool {
	return slices.ContainsFunc(a.Damage, func(d parse.Damage) bool { return d.Field == integrityField })
}

// ReadLocalDB reads one local.db without the rest of its application. What is unreadable or damaged stays empty.
func ReadLocalDB(root fs.FS, name string) *LocalDB {
	r := &reader{fsys: root, app: &Application{}}
	r.localDB(name)
	return r.app.LocalDB
}

func (r *reader) localDB(p string) {
	l := &LocalDB{File: p}
	r.app.LocalDB = l
	main := r.database(p)
	if main == nil {
		return
	}
	wal := r.database(p + "-wal")
	l.WAL = wal != nil
	if info, err := fs.Stat(r.fsys, p+"-journal"); err == nil {
		l.Journal = info.Mode().IsRegular() && info.Size() > 0
	}
	header, damage := sqlite.ReadHeader(main, p, 0)
	r.damage(damage)
	l.WALMode = header.WAL()
	tables, damage := sqlite.ReadTables(p, main, wal, "raft_nodes", "config")
	r.damage(damage)
	if r.app.HasCorruptLocalDB() { // the daemon gets nothing from it either
		l.Rescued = rescueSettings(main, wal)
		return
	}
	if _, err := sqlite.Checkpointed(main, wal); err != nil && len(damage) == 0 && !l.Journal {
		r.damage([]parse.Damage{{Span: parse.Span{File: p, Field: integrityField}, Kind: parse.BadValue, Want: "an intact database", Got: err.Error()}})
		l.Rescued = rescueSettings(main, wal)
	}
	for _, table := range []string{"raft_nodes", "config"} {
		if _, ok := tables[table]; !ok && len(damage) == 0 {
			r.damage([]parse.Damage{{Span: parse.Span{File: p, Field: table}, Kind: parse.BadValue, Want: "the table", Got: "none"}})
		}
	}
	at := func(table string, i int) parse.Span {
		return parse.Span{File: p, Field: fmt.Sprintf("%s[%d]", table, i)}
	}
	for i, row := range tables["raft_nodes"] {
		l.Nodes = append(l.Nodes, r.raftNode(row, at("raft_nodes", i)))
	}
	for i, row := range tables["config"] {
		value, isText := row["value"].(string)
		switch row["key"] {
		case "cluster.https_address":
			l.ClusterAddress = Value[string]{value, isText, at("config", i)}
		case "core.https_address":
			l.CoreAddress = Value[string]{value, isText, at("config", i)}
		}
	}
}

// database reads a file into memory, nil if it is not there.
func (r *reader) database(p string) []byte {
	data, err := readFile(r.fsys, p, maxLocalDB)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		r.errs = append(r.errs, err)
		return nil
	case len(data) > maxLocalDB:
		r.damage([]parse.Damage{tooLarge(p, maxLocalDB)})
		return nil
	}
	return data
}

func (r *reader) raftNode(row sqlite.Row, at parse.Span) Node {
	n := Node{At: at}
	if id, ok := row["id"].(int64); ok && id > 0 {
		n.ID = set(uint64(id), at)
	}
	if address, ok := row["address"].(string); ok {
		n.Address = set(address, at)
	}
	if name, ok := row["name"].(string); ok {
		n.Name = set(name, at)
	}
	if code, ok := row["role"].(int64); ok {
		role, ok := roleFromNumber(uint64(code))
		if !ok {
			r.damage([]parse.Damage{{Span: at, Kind: parse.BadValue, Want: "role 0, 1 or 2", Got: fmt.Sprint(code)}})
			role = 0
		}
		n.Role = Value[Role]{role, ok, at}
	}
	return n
}
