package tables

import (
	"bytes"
	"errors"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodict"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// auxiliary matches the tables of full-text and vector indexes, and the copies that a schema change works on.
var auxiliary = regexp.MustCompile(`(?i)(^|/)(fts_[0-9a-f]{16}_|#sql)|#i#\d+|#(tmp|ren)#?(\.ibd)?$`)

// addMariaDB joins .frm files with the dictionary, or with the .ibd files if that is nil.
func (c *Catalog) addMariaDB(dictionary map[string]*innodict.Table) {
	for _, name := range c.files(".frm") {
		database, table := frm.TableOfFile(name)
		switch {
		case auxiliary.MatchString(name):
			c.unfinished = append(c.unfinished, name)
		case dictionary[strings.TrimSuffix(name, ".frm")] == nil && c.isView(name):
			c.views = append(c.views, name)
		default:
			c.entry(database, table).definition = func() (*tabledef.Table, error) { return c.readFRM(name) }
		}
	}
	for _, name := range slices.Sorted(maps.Keys(dictionary)) {
		if strings.Contains(name, "/") && !auxiliary.MatchString(name) {
			e := c.entry(frm.TableOfFile(name))
			e.places = append(e.places, place{file: name + ".ibd", listed: dictionary[name]})
		}
	}
	for _, name := range slices.DeleteFunc(c.files(".ibd"), auxiliary.MatchString) {
		if e := c.entry(frm.TableOfFile(name)); len(e.places) == 0 || e.places[0].listed == nil {
			e.places = append(e.places, place{file: name, isOrphan: dictionary != nil})
		}
	}
}

func (c *Catalog) isView(definition string) bool {
	text, _ := c.readSmall(definition) // Definition reports an error
	return bytes.HasPrefix(text, []byte("TYPE=VIEW"))
}

// missingPartitions returns the places of the partitions that only the definition names.
func (e *Entry) missingPartitions(d *tabledef.Table) (missing []place) {
	partitions := d.Partitions()
	if len(partitions) <= len(e.places) || e.places[0].mysql != nil {
		return nil
	}
	isPresent := map[string]bool{}
	for _, p := range e.places {
		_, partition, _ := strings.Cut(strings.ToLower(p.file), "#p#")
		isPresent[partition] = true
	}
	for _, partition := range partitions {
		if !isPresent[strings.ToLower(partition)+".ibd"] {
			missing = append(missing, place{file: fileOf(e.Database, e.Table, "#P#"+partition+".ibd")})
		}
	}
	return missing
}

var errInterrupted = errors.New("a schema change of it was interrupted, which a server completes or reverts when it starts")

// addInterrupted names the tables that a schema change has left without a definition and a dictionary entry of their name.
func (c *Catalog) addInterrupted() {
	for _, target := range c.storage.Changing {
		database, table := target.Database, target.Table
		if table == "" || auxiliary.MatchString(table) {
			continue
		}
		if target.Encoded {
			database, table = frm.TableOfFile(database + "/" + table)
		}
		if c.Find(database, table) == nil {
			c.refuse(database, table, errInterrupted)
		}
	}
}

func (c *Catalog) readFRM(name string) (*tabledef.Table, error) {
	text, err := c.readSmall(name)
	if err != nil {
		return nil, err
	}
	return tabledef.FromFRM(text)
}

// rivalDefinition returns the .frm file of an interrupted ALTER TABLE that fits the stored columns too, "" if there is none.
func (c *Catalog) rivalDefinition(listed *innodict.Table) string {
	for _, name := range c.unfinished {
		if path.Dir(name) != path.Dir(listed.Name) {
			continue
		}
		if d, err := c.readFRM(name); err == nil && d.Engine == "InnoDB" && fitsDictionary(StoredColumns(d), listed) {
			return name
		}
	}
	return ""
}

func foreignKeys(listed []*innodict.ForeignKey) (keys []tabledef.ForeignKey) {
	for _, k := range listed {
		database, table := frm.TableOfFile(k.Parent)
		keys = append(keys, tabledef.ForeignKey{
			Name: k.Name, ParentDatabase: database, ParentTable: table, Columns: k.Columns, ParentColumns: k.ParentColumns,
			OnDelete: k.OnDelete, OnUpdate: k.OnUpdate,
		})
	}
	return keys
}
