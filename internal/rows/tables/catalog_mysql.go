package tables

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/innodict"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// sdiSuffix ends the name of the file that defines a table of another engine.
var sdiSuffix = regexp.MustCompile(`_\d+\.sdi$`)

// addMySQL reads the definitions that MySQL 8 stores in each tablespace. Of a partitioned table, only the first partition has one.
func (c *Catalog) addMySQL(ctx context.Context) {
	c.isMySQL = true
	if system := c.Snapshot.System(); system != nil {
		if err := c.addSDI(ctx, system); err != nil {
			c.Doubts = append(c.Doubts, fmt.Sprintf("the definitions in ibdata1 are unreadable, so tables in it are missing (%s)", err))
		}
	}
	names := slices.DeleteFunc(c.files(".ibd"), func(name string) bool { return name == "mysql.ibd" || auxiliary.MatchString(name) })
	failures := map[string]error{}
	for _, name := range names {
		space, file, err := c.openFile(name, innodb.NoID)
		if err == nil {
			err = c.addSDI(ctx, space)
			file.Close()
		}
		failures[name] = err
	}
	for _, name := range c.Snapshot.ListedFiles {
		if _, isPresent := failures[name]; !isPresent && name != "mysql.ibd" && !auxiliary.MatchString(name) {
			names, failures[name] = append(names, name), errors.New("the file is missing")
		}
	}
	for _, name := range names {
		if database, table := frm.TableOfFile(name); failures[name] != nil && c.Find(database, table) == nil {
			c.refuse(database, table, fmt.Errorf("its definition in %s is unreadable: %w", name, failures[name]))
		}
	}
	for _, name := range c.files(".sdi") {
		text, err := c.readSmall(name)
		if err == nil {
			err = c.addDocument(innodict.Document{JSON: text})
		}
		if err != nil {
			database, table := frm.TableOfFile(sdiSuffix.ReplaceAllString(name, ""))
			c.refuse(database, table, fmt.Errorf("its definition in %s is unreadable: %w", name, err))
		}
	}
}

func (c *Catalog) addSDI(ctx context.Context, space *innodb.Tablespace) error {
	documents, err := innodict.ReadSDI(ctx, c.Snapshot, space)
	for i := 0; i < len(documents) && err == nil; i++ {
		err = c.addDocument(documents[i])
	}
	return err
}

func (c *Catalog) addDocument(document innodict.Document) error {
	var header struct {
		Object struct {
			Name     string `json:"name"`
			Database string `json:"schema_ref"`
		} `json:"dd_object"`
	}
	if err := json.Unmarshal(document.JSON, &header); err != nil || auxiliary.MatchString(header.Object.Name) {
		return err
	}
	d, err := tabledef.FromSDI(document.JSON)
	e := c.entry(header.Object.Database, header.Object.Name)
	if e.definition != nil {
		err = errors.New("two tablespaces define it; pass the right .ibd file alone")
	}
	e.id = document.ID
	e.definition = func() (*tabledef.Table, error) { return d, err }
	for i := 0; err == nil && i < len(d.Storage); i++ {
		e.places = append(e.places, place{mysql: &d.Storage[i]})
	}
	return nil
}
