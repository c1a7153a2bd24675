package ondisk

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// findFolding compares lower_case_table_names with the value that the dictionary of
// MySQL 8 was made with: no start changes it, and each ends where the two differ
// (measured with MySQL 8.4). Without an option file nobody knows what the server has.
func (m *Reader) findFolding() error {
	const name = innodb.Folding
	dictionary := m.Layout.DataFile("mysql.ibd")
	if len(m.Layout.Options) == 0 || m.Sizes[dictionary] == 0 {
		return nil
	}
	f := engineFiles{paths: map[string]string{}}
	defer f.close()
	in, err := f.add(m.FS, dictionary, "mysql.ibd")
	if err != nil {
		return err
	}
	made, ok, err := innodb.ReadFolding(in)
	if err != nil || !ok {
		return err
	}
	at, quote, server := parse.Span{File: m.Layout.Options[0]}, name+" is not set", 0
	options := m.Layout.resolveStart(m.FS)
	switch s, set := options.Settings.In(options.Command.Groups(optionfile.MySQL)).Last(name); {
	case !set && !options.IsComplete:
		return nil // a file that was not copied may set it
	case set && !s.HasValue: // measured with MySQL 8.4
		at, quote, server = s.Span, name, 1
	case set:
		at, quote = s.Span, name
		if server, err = strconv.Atoi(cmp.Or(s.Value, "0")); err != nil {
			return nil // every server program ends because of it
		}
	}
	if says := innodb.FoldingError(server, made); says != "" {
		m.Obstacles = append(m.Obstacles, Obstacle{Error: says, At: at, Quote: quote, Option: fmt.Sprintf("%s = %d", name, made)})
	}
	return nil
}

// InOtherLetters returns the file that has the name of a missing one but for small and
// capital letters, "" if there is none.
func (m *Directory) InOtherLetters(file string) string {
	want := m.Layout.DataFile(file)
	return lists.First(m.Below(m.Data), func(name string) bool {
		return path.Ext(name) == path.Ext(want) && name != want && strings.EqualFold(name, want)
	})
}
