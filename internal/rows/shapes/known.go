package shapes

import "github.com/lastwrite/lastwrite/parse/mysql/ddl"

const (
	longestKnown = 4 << 10 // bytes of a statement. Shape reads no rows of a longer INSERT, so it is the faster then
	mostKnown    = 4 << 10
)

// A knownShape is what follows from the text of a statement.
type knownShape struct {
	words, mark  string
	database, id string // of the last call of idIn
}

func newShape(text string) *knownShape {
	return &knownShape{words: ddl.Shape(text), mark: ddl.Mark(text)}
}

// idIn returns the ID of the shape in a database.
func (s *knownShape) idIn(database string) string {
	if s.id == "" || s.database != database {
		s.database, s.id = database, idOf(database, s.words)
	}
	return s.id
}

// knownShapes remembers shapes, because an application repeats few of them.
type knownShapes struct {
	key        []byte // reused
	bySkeleton map[string]*knownShape
}

func (k *knownShapes) find(text string) *knownShape {
	if len(text) > longestKnown {
		return newShape(text)
	}

	k.key = ddl.AppendSkeleton(k.key[:0], text)
	shape := k.bySkeleton[string(k.key)]
	if shape == nil {
		if k.bySkeleton == nil || len(k.bySkeleton) == mostKnown {
			k.bySkeleton = map[string]*knownShape{}
		}
		shape = newShape(text)
		k.bySkeleton[string(k.key)] = shape
	}
	return shape
}

// An annotation is what a reader keeps of the statement that is logged before its rows.
type annotation struct {
	isSet    bool
	shape    *knownShape
	start    []byte // of its text; reused
	isRepair bool
}

func (a *annotation) read(text []byte, known *knownShapes) {
	a.isSet, a.shape, a.isRepair = true, known.find(string(text)), isRepair(text)
	a.start = append(a.start[:0], text[:min(len(text), ddl.BriefBytes)]...)
}
