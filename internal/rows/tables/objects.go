package tables

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/objectdef"
)

// Objects returns the selected routines, triggers, views and events, in an order in which they can be created.
func (c *Catalog) Objects(s *Selection) []*objectdef.Object {
	if c.dictionary != nil {
		return lists.Where(c.dictionary.objects, s.hasObject)
	}
	all := slices.Concat(c.storedPrograms("proc", objectdef.Routine, objectdef.RoutineOf), c.triggers(), inOrderOfUse(c.readViews()),
		c.storedPrograms("event", objectdef.Event, objectdef.EventOf))
	return lists.Where(all, s.hasObject)
}

// UnreadKinds names the kinds of objects that the input cannot show.
func (c *Catalog) UnreadKinds() (kinds []string) {
	if c.dictionary != nil {
		return nil
	}
	if c.isMySQL || len(c.files(".frm")) == 0 {
		kinds = append(kinds, "views", "triggers")
	}
	if !c.hasSystemTable("proc") {
		kinds = append(kinds, "routines")
	}
	if !c.hasSystemTable("event") {
		kinds = append(kinds, "events")
	}
	return kinds
}

// IsMySQL57 reports whether the directory is of a MySQL that has .frm files.
func (c *Catalog) IsMySQL57() bool {
	return c.storage.Files["auto.cnf"] != "" && c.storage.Files["aria_log_control"] == "" && !c.isMySQL
}

func (c *Catalog) storedPrograms(table string, kind objectdef.Kind, parse func(objectdef.Row) *objectdef.Object) (objects []*objectdef.Object) {
	if !c.hasSystemTable(table) {
		return nil
	}
	t, err := c.SystemTable(table)
	for i := 0; t != nil && i < len(t.rows); i++ {
		objects = append(objects, parse(t.texts(i)))
	}
	slices.SortFunc(objects, func(a, b *objectdef.Object) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.String(), b.String()))
	})
	if err != nil {
		objects = append(objects, &objectdef.Object{Kind: kind, Err: fmt.Errorf("mysql.%s cannot be read completely: %w", table, err)})
	}
	return objects
}

// triggers also names those of which only the .TRN file is left.
func (c *Catalog) triggers() (triggers []*objectdef.Object) {
	isListed := map[[2]string]bool{}
	for _, name := range slices.DeleteFunc(c.files(".TRG"), auxiliary.MatchString) {
		database, table := frm.TableOfFile(name)
		text, readErr := c.readSmall(name)
		found, err := objectdef.ParseTriggers(database, table, text)
		if err = cmp.Or(readErr, err); err != nil {
			found = []*objectdef.Object{{Kind: objectdef.Trigger, Database: database, Name: table + ".*", Table: table, Err: err}}
		}
		triggers = append(triggers, found...)
		isListed[[2]string{database, table}] = true
	}
	for _, name := range c.files(".TRN") {
		database, trigger := frm.TableOfFile(name)
		text, _ := c.readSmall(name) // the .TRG file is all that a dump needs
		if table := objectdef.TableOfTrigger(text); c.Find(database, table) != nil && !isListed[[2]string{database, table}] {
			err := errors.New("the .TRG file of its table is missing")
			triggers = append(triggers, &objectdef.Object{Kind: objectdef.Trigger, Database: database, Name: trigger, Table: table, Err: err})
		}
	}
	return triggers
}

func (c *Catalog) readViews() (views []*objectdef.Object) {
	for _, file := range c.views {
		text, _ := c.readSmall(file) // ParseView reports an empty file
		database, name := frm.TableOfFile(file)
		views = append(views, objectdef.ParseView(database, name, text))
	}
	return views
}

// inOrderOfUse puts each view after those that it names.
func inOrderOfUse(all []*objectdef.Object) []*objectdef.Object {
	return ddl.InOrderOfUse(all, func(view *objectdef.Object) (ddl.Name, []ddl.Name) {
		return ddl.NewName(view.Database, view.Name), ddl.Parse(view.Create, "").Mentions // the server qualifies every table
	})
}
