package dump

import (
	"context"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
)

// statementBytes is the size after which a statement with partial rows ends.
const statementBytes = 1 << 20

// unverifiedMarker starts the lines that the operator can turn into statements.
const unverifiedMarker = "-- unverified: "

// salvage writes the partial and the unverified rows. They follow the exact ones, so that none of those loses a unique key to them.
func (t *innodbTable) salvage(ctx context.Context, out *output, columns []tables.Column, result *tables.Result) error {
	if out.format == JSONL {
		return tables.Salvage{Partial: out.rowWriter(t.jsonEncoder(out, "partial")), Unverified: out.rowWriter(t.jsonEncoder(out, "unverified"))}.
			Run(ctx, t.Table, result)
	}
	insert := t.insertStatement(columns, true)
	var tuples, unverified []byte
	flushUnverified := func() {
		_ = out.comments(unverified, unverifiedMarker) // finish reports it
		unverified = unverified[:0]
	}
	defer flushUnverified()

	flush := func() {
		if len(tuples) > 0 {
			out.sql("-- In these rows, NULL or an empty value stands for a lost one.\n%s%s;\nSHOW WARNINGS;\n", insert, tuples[len(","):])
		}
		tuples = tuples[:0]
	}
	defer flush()
	return tables.Salvage{
		Partial: func(row *tables.Row) error {
			longer, err := tables.AppendTuple(append(tuples, ",\n"...), columns, row.ValueOrPlaceholder)
			if err == nil {
				tuples = longer
			}
			if len(tuples) >= statementBytes {
				flush()
			}
			return err
		},
		Unverified: func(row *tables.Row) error { // a literal has no line break
			longer, err := row.AppendSQL(append(unverified, unverifiedMarker+insert+" "...), columns)
			if err == nil {
				unverified = append(longer, ";\n"...)
			}
			if len(unverified) >= statementBytes {
				flush()
				flushUnverified()
			}
			return err
		},
	}.Run(ctx, t.Table, result)
}

// rowWriter returns a function that writes one row. Its error is that of encode.
func (o *output) rowWriter(encode encoder) func(*tables.Row) error {
	return func(row *tables.Row) error {
		text, err := encode(nil, row)
		if err == nil {
			_ = o.writeChunk(text) // Flush reports it
		}
		return err
	}
}
