package ondisk

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A misfit is an option because of which the server does not take its dictionary.
type misfit struct {
	At     parse.Span
	Quote  string
	Says   string // the server
	Option string // as it has to be
}

// readFolding reads from the dictionary which lower_case_table_names it was made with.
func (m *Model) readFolding() error {
	name := m.In("mysql.ibd")
	if m.Sizes[name] == 0 {
		return nil
	}
	in, err := m.Open(name)
	if err != nil {
		return err
	}
	defer in.Close()
	made, ok, err := innodb.ReadFolding(innodb.File{Name: name, At: in, Size: m.Sizes[name]})
	if ok {
		m.Folding = &made
	}
	return err
}

// Misfolded returns the lower_case_table_names of the option file if it is not the one
// of the dictionary, nil if they fit or one of them is unknown.
func (m *Model) Misfolded() *misfit {
	if m.Folding == nil || m.ConfFile == "" {
		return nil
	}
	at, quote, server := parse.Span{File: m.ConfFile}, innodb.Folding+" is not set", 0
	if s, ok := m.Settings.Last(innodb.Folding); ok {
		var err error
		if server, err = strconv.Atoi(cmp.Or(s.Value, "0")); err != nil {
			return nil
		}
		at, quote = s.Span, innodb.Folding
	}
	says := innodb.FoldingError(server, *m.Folding)
	if says == "" {
		return nil
	}
	return &misfit{at, quote, says, fmt.Sprintf("%s = %d", innodb.Folding, *m.Folding)}
}
