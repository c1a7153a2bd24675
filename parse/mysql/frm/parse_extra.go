package frm

import (
	"bytes"
	"fmt"
	"regexp"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// The kinds of extra values (sql/unireg.h extra2_frm_value_type). A reader may skip unknown ones below engineOptions.
const (
	partitionEngine, geometryOptions, applicationTime, systemTime, indexFlags = 1, 2, 3, 4, 5
	engineOptions, fieldFlags, dataTypes, withoutOverlaps                     = 128, 129, 130, 131
)

// readExtra reads the typed values that MariaDB stores after the header. MySQL has a slash there.
func (p *parser) readExtra(values *reader) {
	for !bytes.HasPrefix(values.file, []byte("/")) && values.has(3) {
		switch kind, r := values.next(1), p.over(values.extraValue()); kind {
		case partitionEngine:
			p.Engine = string(r.file)
		case geometryOptions:
			p.readGeometryOptions(r)
		case applicationTime:
			p.ApplicationTime = &Period{Name: string(r.extraValue()), Constraint: string(r.extraValue()), Start: p.fieldNumber(r), End: p.fieldNumber(r)}
		case systemTime:
			p.SystemTime = &Period{Start: p.fieldNumber(r), End: p.fieldNumber(r)}
		case indexFlags:
			for i := range p.Indexes {
				if r.next(1)&1 != 0 {
					p.Indexes[i].Options = append(p.Indexes[i].Options, "IGNORED")
				}
			}
		case engineOptions:
			p.readEngineOptions(r)
		case fieldFlags:
			p.readFieldFlags(r)
		case dataTypes:
			p.readPlugins(r)
		case withoutOverlaps:
			for range r.next(2) {
				if i := r.next(2); p.require(i < len(p.Indexes) && len(p.Indexes[i].Parts) >= 2) {
					p.Indexes[i].HasPeriod = true
				}
			}
		default:
			if kind > engineOptions {
				p.Unsupported = fmt.Sprintf("its definition has the unknown part %d", kind)
			}
		}
	}
}

func (p *parser) fieldNumber(r *reader) int {
	n := r.next(2)
	p.require(n < len(p.Fields))
	return n
}

func (p *parser) readFieldFlags(r *reader) {
	const visibility, unversioned = 3, 8
	for i := range p.Fields {
		f, flags := &p.Fields[i], r.next(1)
		f.IsInvisible, f.IsHidden = flags&visibility == 1, flags&visibility > 1
		if flags&unversioned != 0 && f.Generation == "" {
			f.Options = append(f.Options, "WITHOUT SYSTEM VERSIONING")
		}
	}
}

// readPlugins reads pairs of a column number and the name of its type.
func (p *parser) readPlugins(r *reader) {
	for r.has(1) {
		column := r.next(1)
		if column == 252 {
			column = r.next(2)
		}
		if name := r.text(1); p.require(column < len(p.Fields)) {
			p.Fields[column].Plugin = name
		}
	}
}

// readGeometryOptions follows sql/sql_type_geom.cc gis_field_options_read. The number of an option implies its size.
func (p *parser) readGeometryOptions(r *reader) {
	const srid, lastFixedSize = 81, 160
	for i := range p.Fields {
		for f := &p.Fields[i]; f.Type == rowlog.Geometry && r.has(1); {
			option := r.next(1)
			if option == 0 {
				break
			}
			if option > lastFixedSize {
				r.extraValue()
			} else if value := r.next(1 << ((option - 1) / 40)); option == srid && value != 0 {
				f.DeclaredType += fmt.Sprint(" REF_SYSTEM_ID=", uint32(value))
			}
		}
	}
}

var bareValue = regexp.MustCompile(`^\w+$`)

// readEngineOptions follows sql/create_options.cc engine_table_options_frm_read: a list for the table, each column and each index.
func (p *parser) readEngineOptions(r *reader) {
	const quotedFlag = 0x8000
	readList := func(options *[]string) {
		for name := r.text(1); name != ""; name = r.text(1) {
			length := r.next(2)
			value := string(r.take(length &^ quotedFlag))
			if length&quotedFlag != 0 || !bareValue.MatchString(value) {
				value = sqltext.Quote(value)
			}
			quoted, _ := sqltext.Identifier(name) // whoever writes the fragment checks it
			*options = append(*options, quoted+"="+value)
		}
	}
	readList(&p.Options)
	for i := range p.Fields {
		readList(&p.Fields[i].Options)
	}
	for i := range p.Indexes {
		readList(&p.Indexes[i].Options)
	}
}
