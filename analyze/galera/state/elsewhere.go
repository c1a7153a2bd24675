package state

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Wanting are the places without which a copy of the node is not whole. The others
// matter to a server that goes on, and not to its data.
func (m *Model) Wanting() []ondisk.Place {
	return lists.Where(m.Layout.MissingPlaces(), func(p ondisk.Place) bool {
		return p.DecidesPosition() || p.Holds == ondisk.OneDatabase || p.Holds == ondisk.OneTable
	})
}

// Awaits reports whether the position is not known because a part of InnoDB lies
// in a place that was not given.
func (m *Model) Awaits() bool {
	return !m.Arbitrator && !m.Engine.Exact && slices.ContainsFunc(m.Layout.MissingPlaces(), ondisk.Place.DecidesPosition)
}

// LacksLog reports whether the server was killed and no redo log was given.
func (m *Model) LacksLog() bool {
	return !m.Arbitrator && !m.Engine.Clean && slices.ContainsFunc(m.Engine.Doubts, func(d ondisk.Doubt) bool { return d.Cause() == innodb.LogMissing })
}

// LinkedFiles returns Storage.Files and Storage.Absent.
func (m *Model) LinkedFiles() (files map[string]string, absent []string) {
	files = map[string]string{}
	for name := range m.DataFiles() {
		files[name] = m.Layout.DataFile(name)
	}
	for _, p := range m.Layout.Places {
		switch {
		case p.Holds == ondisk.OneTable && p.Given != "":
			files[strings.Replace(p.Link, ".isl", ".ibd", 1)] = p.Given
		case p.Holds != ondisk.OneDatabase:
		case p.Given == "":
			absent = append(absent, p.Link)
		default:
			for _, name := range m.FilesIn(p.Given) {
				files[path.Join(p.Link, name)] = path.Join(p.Given, name)
			}
		}
	}
	return files, absent
}
