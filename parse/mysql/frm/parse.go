package frm

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

const (
	headerSize   = 64
	formInfoSize = 288
	fieldSize    = 17
)

var errMalformed = errors.New("not a table definition")

// ErrView means that a .frm file defines a view.
var ErrView = errors.New("it is a view")

// A parser fills a definition from the sections of a file.
type parser struct {
	*reader
	Definition
	form        int   // the offset of the form information
	withParsers []int // the indexes that name a full-text parser
}

// ParseDefinition reads all of a .frm file. The result refers to file.
func ParseDefinition(file []byte) (*Definition, error) {
	if bytes.HasPrefix(file, []byte("TYPE=VIEW")) {
		return nil, ErrView
	}
	p := &parser{reader: &reader{file: file, malformed: new(bool)}}
	if !bytes.HasPrefix(file, []byte{0xfe, 1}) || p.number(2, 1) < 9 {
		return nil, errMalformed
	}
	p.form = p.number(headerSize+p.number(4, 2), 4)
	keysAt, keysSize := p.number(6, 2), p.number(14, 2)
	if keysSize == 0xffff {
		keysSize = p.number(47, 4)
	}
	afterKeys := p.from(keysAt + keysSize)
	p.readHeader()
	p.readFields(afterKeys.take(p.number(16, 2)))
	p.readIndexes(p.from(keysAt))
	p.readEngineSection(p.over(afterKeys.take(p.number(55, 4))))
	p.readExtra(p.over(p.bytes(headerSize, p.number(4, 2))))
	if *p.malformed {
		return nil, errMalformed
	}
	return &p.Definition, nil
}

// flagOptions has the table options by their bit (include/my_base.h HA_OPTION_*).
var flagOptions = [...]string{1: "PACK_KEYS=1", 5: "CHECKSUM=1", 6: "DELAY_KEY_WRITE=1", 7: "PACK_KEYS=0", 12: "STATS_PERSISTENT=1", 13: "STATS_PERSISTENT=0"}

// readHeader reverses sql/table.cc prepare_frm_header.
func (p *parser) readHeader() {
	p.ServerVersion, p.Collation = p.number(51, 4), uint16(p.number(41, 1)<<8|p.number(38, 1))
	add := func(isSet bool, name string, value any) {
		if isSet {
			p.Options = append(p.Options, fmt.Sprint(name, "=", value))
		}
	}
	for _, o := range []struct {
		name     string
		at, size int
	}{{"MIN_ROWS", 22, 4}, {"MAX_ROWS", 18, 4}, {"AVG_ROW_LENGTH", 34, 4}, {"STATS_SAMPLE_PAGES", 42, 2}, {"KEY_BLOCK_SIZE", 62, 2}} {
		add(p.number(o.at, o.size) != 0, o.name, uint32(p.number(o.at, o.size)))
	}
	for bit, option := range flagOptions {
		if option != "" && p.number(30, 2)>>bit&1 != 0 {
			p.Options = append(p.Options, option)
		}
	}
	choices, recalculation, rowFormat := p.number(39, 1), p.number(44, 1), RowFormats[p.number(40, 1)]
	p.IsSequence = choices>>4&3 == 2 // a choice is undefined, no or yes
	add(choices&3 != 0, "TRANSACTIONAL", choices&3-1)
	add(choices>>2&3 != 0, "PAGE_CHECKSUM", choices>>2&3-1)
	add(p.IsSequence, "SEQUENCE", 1)
	add(recalculation != 0, "STATS_AUTO_RECALC", recalculation%2)
	add(rowFormat != "", "ROW_FORMAT", rowFormat)
}

// legacyEngines has the common values of sql/handler.h legacy_db_type.
var legacyEngines = map[int]string{6: "MEMORY", 9: "MyISAM", 12: "InnoDB", 42: "Aria"}

// readEngineSection reads the strings that follow the default values.
func (p *parser) readEngineSection(r *reader) {
	p.Engine = legacyEngines[p.number(3, 1)]
	if r.has(2) {
		if connection := r.text(2); connection != "" {
			p.Options = append(p.Options, "CONNECTION="+sqltext.Quote(connection))
		}
	}
	if r.has(3) {
		p.Engine = r.text(2)
	}
	if r.has(6) {
		p.Partitioning = strings.TrimSpace(r.text(4))
		r.take(2) // NUL, and the flag of automatic partitioning
	}
	if engine, ok := legacyEngines[p.number(61, 1)]; ok && p.Partitioning != "" {
		p.Engine = engine
	}
	for _, i := range p.withParsers {
		p.Indexes[i].Parser = r.terminated()
	}
	const commentAt, longComment = 46, 255
	if p.number(p.form+commentAt, 1) == longComment {
		p.Comment = r.text(2)
	} else {
		p.Comment = p.from(p.form + commentAt).text(1)
	}
}
