package dump

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// objectsFile follows the files of the tables in alphabetical order. No table has a file with a hyphen.
const objectsFile = "zz-objects"

// An object is SQL that follows the rows of all tables.
type object struct {
	ObjectOutcome
	table  string // that has to exist, "" for none
	script string

	described *pointintime.Object // nil for accounts, foreign keys and databases
}

func (o object) isView() bool { return o.Kind == string(objectdef.View) }

// uses returns the name of a view, and the names in its definition.
func (o object) uses() (ddl.Name, []ddl.Name) {
	view := o.described
	return ddl.NewName(view.Name.Database, view.Name.Object), ddl.Parse(view.Create, cmp.Or(view.Home, view.Name.Database)).Mentions
}

// An ObjectOutcome accounts for a view, a trigger, a routine, an event, an empty database, or the accounts.
type ObjectOutcome struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	SQL     string `json:"sql,omitempty"`
	Skipped string `json:"reason,omitempty"`
	Warning string `json:"warning,omitempty"`
}

func (o ObjectOutcome) isInexact() bool { return o.Skipped+o.Warning != "" }

func (o ObjectOutcome) title() string {
	return strings.TrimSpace(o.Kind + prose.Either(o.Name == "", "s", " "+o.Name))
}

func (o ObjectOutcome) lines() []string {
	switch name := o.title(); {
	case o.Skipped != "":
		return []string{"skipped " + name + ": " + o.Skipped}
	case o.Warning != "":
		return []string{"WARNING on " + name + ": " + o.Warning}
	}
	return nil
}

func (s *Source) addObjects(c *tables.Catalog, selection *tables.Selection) {
	for _, o := range c.Objects(selection) {
		next := object{ObjectOutcome: ObjectOutcome{Kind: string(o.Kind), Name: prose.If(o.Database != "", "%s.%s", o.Database, o.Name)}}
		switch {
		case o.Err != nil:
			next.Skipped = o.Err.Error()
		case c.IsMySQL57():
			next.Skipped = "only those of MariaDB are written"
		default:
			next.SQL = o.Create
			next.script = useDatabase(c, o.Database) + o.Script()
		}
		if o.Kind == objectdef.Trigger {
			next.table = o.Database + "." + o.Table
		}
		next.described = &pointintime.Object{
			Kind: next.Kind, Name: pointintime.Name{Database: o.Database, Object: o.Name}, Table: o.Table, Create: o.Create, Skipped: next.Skipped,
			Script: func(create string) string {
				changed := *o
				changed.Create = create
				return changed.Script()
			},
		}
		s.objects = append(s.objects, next)
	}
}

// addEmptyDatabases follows the tables and the other objects, each of which creates its own database.
func (s *Source) addEmptyDatabases(selection *tables.Selection) {
	isUsed := map[string]bool{}
	for _, e := range s.Tables {
		isUsed[e.Database] = true
	}
	for _, o := range s.objects {
		if o.described != nil {
			isUsed[o.described.Name.Database] = true
		}
	}

	for _, name := range s.databases {
		if !isUsed[name] && selection.HasDatabase(name) {
			s.objects = append(s.objects, emptyDatabase(name, s.collationOf(name)))
		}
	}
}

// emptyDatabase takes the collation as clauses.
func emptyDatabase(name, collation string) object {
	o := object{ObjectOutcome: ObjectOutcome{Kind: "empty database", Name: name}}
	if err := checkDatabase(name); err != nil {
		o.Skipped = err.Error()
		return o
	}

	o.SQL = tabledef.CreateDatabase(name, "") + collation
	o.script = o.SQL + ";\n"
	return o
}

func useDatabase(c *tables.Catalog, name string) string {
	return prose.If(name != "", "%s;\nUSE %s;\n", c.CreateDatabase(name), tabledef.QuoteName(name))
}

// grantTables hold the accounts, roles and privileges of MariaDB.
var grantTables = []string{"global_priv", "db", "tables_priv", "columns_priv", "procs_priv", "proxies_priv", "roles_mapping"}

// addAccounts adds the rows of the grant tables. An account that exists on the new server keeps its password.
func (s *Source) addAccounts(c *tables.Catalog) {
	accounts := object{ObjectOutcome: ObjectOutcome{Kind: "account"}}
	for _, name := range grantTables {
		statement, err := insertSystemRows(c, name)
		if err != nil {
			accounts.Skipped = cmp.Or(accounts.Skipped, fmt.Sprintf("mysql.%s cannot be read: %s", name, err))
		}
		accounts.SQL += statement
		if c.IsInAriaLog("mysql", name) {
			accounts.Warning = "the server did not shut down cleanly, so the last changes of accounts and privileges may be missing"
		}
	}
	accounts.SQL += "FLUSH PRIVILEGES"
	accounts.script = accounts.SQL + ";\n"
	if accounts.Skipped != "" {
		accounts.SQL = ""
	}
	s.objects = append(s.objects, accounts)
	s.Header.Notes = append(s.Header.Notes, "The dump has password hashes. Galera does not replicate their tables: load it before other nodes join.")
}

func insertSystemRows(c *tables.Catalog, name string) (string, error) {
	t, err := c.SystemTable(name)
	if err != nil {
		return "", err
	}
	tuples, err := t.Tuples()
	names := lists.Map(t.Columns, func(c tables.Column) string { return tabledef.QuoteName(c.Name) })
	if slices.ContainsFunc(names, func(name string) bool { return strings.ContainsAny(name, "\\\n\r\x00") }) {
		err = errors.New("its definition is malformed")
	}
	return prose.If(len(tuples) > 0, "INSERT IGNORE INTO mysql.%s (%s) VALUES\n%s;\n", name, strings.Join(names, ","), strings.Join(tuples, ",\n")), err
}

// omissions says which kinds of objects the dump does not have. It names the accounts only if all of the server was asked for.
func omissions(c *tables.Catalog, withAccounts, isWhole bool) (notes []string) {
	const shown = 5
	kinds := c.UnreadKinds()
	if names := c.Accounts(); len(names) > 0 && !withAccounts && isWhole {
		listed := strings.Join(names[:min(len(names), shown)], ", ") + prose.If(len(names) > shown, " and %d more", len(names)-shown)
		notes = append(notes, "Accounts are included only with --accounts: "+listed+".")
	} else if !withAccounts {
		kinds = append(kinds, "accounts")
	}
	if len(kinds) > 0 {
		notes = append(notes, "Not included: "+strings.Join(kinds, ", ")+".")
	}
	return notes
}

// settleObjects skips the triggers of the tables that the dump does not create.
func (j Job) settleObjects(summary *Summary) (written []object) {
	isCreated := map[string]bool{"": true}
	for _, o := range summary.Tables {
		isCreated[o.Table] = o.isCreated
	}
	for _, o := range j.objects {
		if o.Skipped == "" && !isCreated[o.table] {
			o.Skipped = "its table is not in the dump"
		}
		if o.Skipped == "" {
			written = append(written, o)
		}
		summary.Objects = append(summary.Objects, o.ObjectOutcome)
	}
	return written
}

func (o *output) objects(objects []object) {
	for _, next := range objects {
		o.sql("\n")
		o.record("object", next.ObjectOutcome, next.lines()...)
		o.sql("%s", next.script)
	}
}
