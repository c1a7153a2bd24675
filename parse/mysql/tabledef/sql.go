package tabledef

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/charset"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// An sqlParser takes from CREATE TABLE what the layout of records depends on, and keeps the first error.
type sqlParser struct {
	frm.Definition
	positions map[string]int // of the fields, by their name in lower case
	undecided []int          // the fields that may be NOT NULL without saying so
	isMySQL   bool
	isOutline bool // see Outline
	err       error
}

// fromBody reads what follows the name in CREATE TABLE.
func fromBody(t *Table, s *ddl.Phrase, isOutline bool) (*Table, error) {
	t.givenSQL = s.SQL()
	p := sqlParser{Definition: frm.Definition{Engine: innoDB}, positions: map[string]int{}, isMySQL: t.IsMySQL, isOutline: isOutline}
	if isOutline {
		p.Collation, _ = charset.Find("latin1")
	}
	items := s.Group()
	p.readTableOptions(s)
	for item := range items.Split(",") {
		if p.err == nil && !p.readConstraint(item) {
			p.readColumn(item)
		}
	}
	for _, i := range p.undecided {
		if p.Fields[i].IsNullable && !isOutline {
			p.fail(fmt.Errorf("add NULL or NOT NULL to column %q", p.Fields[i].Name))
		}
	}
	if len(p.Fields) == 0 {
		p.fail(errors.New("the statement defines no columns"))
	}
	t.define(&p.Definition)
	if err := cmp.Or(p.err, t.Unsupported); err != nil {
		return nil, err
	}
	key := slices.IndexFunc(p.Indexes, func(x frm.Index) bool { return x.Kind == frm.PrimaryIndex })
	if key < 0 {
		key = slices.IndexFunc(p.Indexes, func(x frm.Index) bool { return t.canCluster(&x) })
	}
	if key >= 0 {
		t.clusterBy(&p.Indexes[key])
	}
	return t, nil
}

func (p *sqlParser) fail(err error) {
	if !p.isOutline || err != errNeedsFRM {
		p.err = cmp.Or(p.err, err)
	}
}

var errNeedsFRM = errors.New("a table with system versioning or WITHOUT OVERLAPS needs its .frm file")

func (p *sqlParser) readTableOptions(s *ddl.Phrase) {
	for !s.IsEmpty() {
		switch {
		case p.acceptCollation(s, &p.Collation):
		case s.Accept("WITH", "SYSTEM"):
			p.fail(errNeedsFRM)
		case s.Accept("SEQUENCE", "=", "1"):
			p.IsSequence = true
		case s.Accept("PARTITION", "BY"):
			p.Partitioning = "PARTITION BY " + s.SQL()
			return
		default:
			s.Skip()
		}
	}
}

func (p *sqlParser) acceptCollation(s *ddl.Phrase, id *uint16) bool {
	if !s.Accept("CHARACTER", "SET") && !s.Accept("CHARSET") && !s.Accept("COLLATE") {
		return false
	}
	s.Accept("=")
	name := s.Next()
	var isKnown bool
	if *id, isKnown = charset.Find(name); !isKnown {
		p.fail(fmt.Errorf("unknown character set or collation %q", name))
	}
	return true
}

// readConstraint reports false for a column.
func (p *sqlParser) readConstraint(s *ddl.Phrase) bool {
	isNamed := s.Accept("CONSTRAINT")
	for {
		switch {
		case s.Accept("PRIMARY"):
			p.readUniqueKey(s, frm.PrimaryIndex)
		case s.Accept("UNIQUE"):
			p.readUniqueKey(s, frm.UniqueIndex)
		case s.Accept("FULLTEXT"):
			p.Indexes = append(p.Indexes, frm.Index{Kind: frm.FulltextIndex})
		case s.Accept("KEY"), s.Accept("INDEX"), s.Accept("SPATIAL"), s.Accept("VECTOR", "KEY"), s.Accept("FOREIGN"), s.Accept("CHECK"), s.Accept("PERIOD", "FOR"):
		case isNamed:
			s.Next()
			isNamed = false
			continue
		default:
			return false
		}
		return true
	}
}

func (p *sqlParser) readUniqueKey(s *ddl.Phrase, kind frm.IndexKind) {
	x := frm.Index{Kind: kind}
	for !s.IsEmpty() {
		for part := range s.Group().Split(",") {
			name := part.Next()
			column, exists := p.positions[strings.ToLower(name)]
			if part.Accept("WITHOUT") {
				p.fail(errNeedsFRM)
			}
			if !exists {
				p.fail(fmt.Errorf("a key has the unknown column %q", name))
				return
			}
			collation, _ := charset.ByID(p.Fields[column].Collation, false)
			length := p.number(part.Group().Next(), 0) * collation.MaxBytes
			x.Parts = append(x.Parts, frm.IndexPart{KeyPart: frm.KeyPart{Column: column, Length: length}})
		}
		x.IsHashed = s.Accept("USING", "HASH") || x.IsHashed
		if next := *s; !next.Accept("(") {
			s.Next()
		}
	}
	p.addUniqueKey(x)
}

func (p *sqlParser) addUniqueKey(x frm.Index) {
	for _, part := range x.Parts {
		f := &p.Fields[part.Column]
		f.IsNullable = f.IsNullable && x.Kind != frm.PrimaryIndex
		x.IsHashed = x.IsHashed || f.IsBlob() && part.Length == 0
	}
	p.Indexes = append(p.Indexes, x)
}

func (p *sqlParser) number(text string, ifEmpty int) int {
	if text == "" {
		return ifEmpty
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		p.fail(fmt.Errorf("%q is not a length", text))
	}
	return int(n)
}
