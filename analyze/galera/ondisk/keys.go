package ondisk

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func logKeys(files [][]byte) [][]byte { return lists.Map(files, innodb.ParseLogKey) }

// keyFiles returns those among the copies that have "key" in their name.
func (m *Reader) keyFiles() (files [][]byte) {
	for _, name := range m.Below(".") {
		if m.Sizes[name] > galera.MaxText || !strings.Contains(strings.ToLower(path.Base(name)), "key") {
			continue
		}
		if text, _, _ := readSmall(m.FS, name); innodb.ParseLogKey(text) != nil {
			files = append(files, text)
		}
	}
	return files
}

// keys returns the candidates for the key of the redo log.
func (m *Reader) keys() [][]byte { return logKeys(m.keyFiles()) }
