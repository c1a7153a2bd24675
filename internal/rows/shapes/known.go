package shapes

import "github.com/lastwrite/lastwrite/parse/mysql/ddl"

const (
	longestKnown = 4 << 10 // bytes of a statement. Shape reads no rows of a longer INSERT, so it is the faster then
	mostKnown    = 4 << 10
)

// knownShapes remembers what follows from the text of a statement, because an application repeats few of them.
type knownShapes struct {
	key        []byte // reused
	bySkeleton map[string]knownShape
}

type knownShape struct{ id, mark string }

func (k *knownShapes) describe(database string, text []byte) (id, mark string) {
	if len(text) > longestKnown {
		return idOf(database, ddl.Shape(string(text))), ddl.Mark(text, 0, 0)
	}

	k.key = ddl.AppendSkeleton(append(k.key[:0], database...), string(text))
	shape, isKnown := k.bySkeleton[string(k.key)]
	if !isKnown {
		if k.bySkeleton == nil || len(k.bySkeleton) == mostKnown {
			k.bySkeleton = map[string]knownShape{}
		}
		shape = knownShape{idOf(database, ddl.Shape(string(text))), ddl.Mark(text, 0, 0)}
		k.bySkeleton[string(k.key)] = shape
	}
	return shape.id, shape.mark
}
