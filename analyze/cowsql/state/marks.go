package state

import (
	"iter"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A mark is something that two directories of one cluster have in common, a name or the
// digest of a command. Two logs with nothing but equal barriers have none: these are the
// same in all clusters.
type mark any

// certificates calls yield for the certificate of the cluster, if there is one.
func (c *Card) certificates(yield func(mark) bool) bool {
	return c.certificate == "" || yield("certificate "+c.certificate)
}

// Has returns the marks by which others find the directory. Logs of one history
// have their first commands in common: those of the log that begins later are in the other
// one, too.
func (c *Card) Has() iter.Seq[mark] {
	return func(yield func(mark) bool) {
		if !c.certificates(yield) || !c.names(yield) {
			return
		}
		for _, address := range c.servers {
			if !yield("address " + address) {
				return
			}
		}
		for _, s := range c.Log.Stretches {
			if !commands(s, 2*provenCommands, yield) {
				return
			}
		}
	}
}

// Seeks returns the marks that others are looked for with. Servers that stand
// alone have one name and one address: only their commands tell them apart.
func (c *Card) Seeks() iter.Seq[mark] {
	return func(yield func(mark) bool) {
		if !c.certificates(yield) || !c.alone && !c.names(yield) {
			return
		}
		if c.waits {
			for _, n := range c.Layout.Cluster.Nodes {
				if !yield("address " + n.Address.V) {
					return
				}
			}
		}
		for _, s := range c.Log.Stretches {
			if !commands(s, s.To-s.From, yield) {
				return
			}
		}
	}
}

// names calls yield for the servers that the directory knows.
func (c *Card) names(yield func(mark) bool) bool {
	if c.ID != 0 && !yield(serverMark(c.ID, c.Node.Identity.Address)) {
		return false
	}
	for id, address := range c.servers {
		if !yield(serverMark(id, address)) {
			return false
		}
	}
	return true
}

func serverMark(id uint64, address string) mark {
	return "server " + strconv.FormatUint(id, 10) + " " + address
}

// commands calls yield for the first commands of a stretch, up to most.
func commands(s ondisk.Stretch, most int, yield func(mark) bool) bool {
	for i := s.From; i < s.To && most > 0; i++ {
		if s.Run.TypeAt(i) != cowsql.Command {
			continue
		}
		if !yield(ondisk.DigestAt(s.Run, i)) {
			return false
		}
		most--
	}
	return true
}
