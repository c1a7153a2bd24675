package independence_test

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// In this catalog every table has an ID, a reference, and a name whose first five characters are unique.
type catalog struct{}

func (catalog) Definition(name ddl.Name) *tabledef.Table {
	if name.Object == "undefined" {
		return nil
	}
	table, _ := tabledef.ParseSchema("CREATE TABLE t (id INT AUTO_INCREMENT, ref INT, name VARCHAR(9), PRIMARY KEY (id), UNIQUE (name(5))) CHARSET utf8mb4").
		Table("d", "t", false)
	table.IsSequence = name.Object == "numbers"
	table.Unique[0].Name = "PRIMARY"
	table.Unique[1].Name = "name"
	return table
}

func (catalog) HasAllForeignKeys(name ddl.Name) bool { return name.Object != "unlisted" }

var schema = independence.NewSchema(catalog{}, append(
	ddl.Parse("CREATE TABLE child (ref INT REFERENCES parent (id) ON DELETE CASCADE)", "d").ForeignKeys,
	ddl.Parse("CREATE TABLE leaf (ref INT REFERENCES child (id) ON DELETE CASCADE)", "d").ForeignKeys...))

func insert(table string, id, ref byte, name string) independence.Row {
	m := &rowlog.TableMap{Database: "d", Table: table, Columns: []rowlog.Column{{Type: rowlog.Long}, {Type: rowlog.Long}, {Type: rowlog.VarChar, Length: 80}}}
	return independence.Row{
		Table: schema.Table(m, catalog{}.Definition(ddl.NewName("d", table))),
		After: []rowlog.Value{{Bytes: []byte{id}}, {Bytes: []byte{ref}}, {Bytes: []byte(name), Null: name == ""}},
	}
}

type claims func(func(independence.Claim))

func statement(text string) claims {
	return func(visit func(independence.Claim)) { schema.StatementClaims(ddl.Parse(text, "d"), visit) }
}

func TestClaims(t *testing.T) {
	deleted, certified := insert("parent", 1, 0, ""), insert("leaf", 9, 5, "")
	deleted.Before, deleted.After, certified.HasCertificationKeys = deleted.After, nil, true
	for name, c := range map[string]struct {
		lost, kept claims
		want       independence.Cause
	}{
		"other rows":           {insert("t", 1, 0, "").Claims, insert("t", 2, 0, "").Claims, ""},
		"same ID":              {insert("t", 1, 0, "a").Claims, insert("t", 1, 0, "b").Claims, independence.SameRow},
		"collation":            {insert("t", 1, 0, "rene ").Claims, insert("t", 2, 0, "RENÉ").Claims, independence.UniqueKey},
		"prefix":               {insert("t", 1, 0, "abcde1").Claims, insert("t", 2, 0, "abcde2").Claims, independence.UniqueKey},
		"siblings":             {insert("child", 1, 1, "").Claims, insert("child", 2, 1, "").Claims, ""},
		"child":                {deleted.Claims, insert("child", 5, 1, "").Claims, independence.ForeignKey},
		"child of another":     {deleted.Claims, insert("child", 5, 2, "").Claims, ""},
		"grandchild":           {deleted.Claims, insert("leaf", 9, 5, "").Claims, independence.Cascade},
		"certified grandchild": {deleted.Claims, certified.Claims, ""},
		"possible child":       {deleted.Claims, insert("unlisted", 5, 2, "").Claims, independence.UnknownKeys},
		"no definition":        {insert("undefined", 1, 0, "").Claims, insert("undefined", 2, 0, "").Claims, independence.UnknownKeys},
		"sequence":             {insert("numbers", 6, 0, "").Claims, insert("numbers", 51, 0, "").Claims, independence.Sequence},
		"dropped database":     {statement("DROP DATABASE d"), deleted.Claims, independence.SchemaChange},
		"new foreign key":      {deleted.Claims, statement("ALTER TABLE t ADD FOREIGN KEY (ref) REFERENCES parent (id)"), independence.SchemaChange},
		"view":                 {statement("CREATE VIEW v AS SELECT * FROM t"), statement("DROP TABLE t"), independence.SchemaChange},
		"maintenance":          {deleted.Claims, statement("ANALYZE TABLE parent"), ""},
	} {
		kept, got := independence.Set{}, independence.Cause("")
		c.kept(func(claim independence.Claim) { kept.Add(claim, 1) })
		c.lost(func(claim independence.Claim) {
			if kept.Opponent(claim) > 0 {
				got = cmp.Or(got, claim.Cause)
			}
		})
		assert.Equal(t, c.want, got, name)
	}
}

func TestWithheldIDs(t *testing.T) {
	var ids independence.IDs
	ids.AddGenerated(insert("posts", 17, 0, ""), 1)
	columns := func(r independence.Row) (found []int) {
		ids.Find(r, func(c independence.Claim, _ independence.Origin) { found = append(found, c.Columns...) })
		return found
	}
	assert.Equal(t, []int{1, 2}, columns(insert("tags", 17, 17, `{"post": 17}`)))
	assert.Empty(t, columns(insert("child", 1, 17, "170")), "a foreign key names its own parent")
}
