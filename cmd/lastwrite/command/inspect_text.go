package command

import (
	"bytes"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/inspect"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// file prints what a file says.
func file(p invocation.Printer, f *inspect.File, r *inspect.Report) {
	p.Line("%s: %s, %s", f.Name, r.Kind, prose.Count(f.Size, "byte"))
	for _, fact := range r.Facts {
		p.Line("  %s", fact)
	}
	for _, row := range r.Rows {
		p.Line("    %s", row.Text)
	}
	rest(p, "    ", r)
}

// rest prints what follows the rows, with and without --hex.
func rest(p invocation.Printer, indent string, r *inspect.Report) {
	if r.More > 0 {
		p.Line("%sand %d more (--limit)", indent, r.More)
	}
	for _, d := range r.Damage {
		p.Line("%sDAMAGE: %s", indent[len(indent)/2:], d)
	}
}

// hexLine is how many bytes are in a line of hex.
const hexLine = 16

// hex prints the structures of a file byte by byte. Content is only counted.
func hex(p invocation.Printer, f *inspect.File, r *inspect.Report) error {
	if r.Text {
		return invocation.Usage("--hex: %s is a text file", f.Name)
	}
	if !slices.ContainsFunc(r.Rows, func(row inspect.Row) bool { return len(row.Fields) > 0 }) && len(r.Damage) == 0 {
		return invocation.Usage("--hex is not supported for %s", f.Name)
	}
	for _, row := range r.Rows {
		p.Line("%s", row.Text)
		at, end := row.At, min(row.At+row.Size, f.Size)
		for _, field := range row.Fields {
			if at+field.Size > end {
				break
			}
			if field.As != inspect.Hidden {
				b := make([]byte, field.Size)
				if _, err := f.At.ReadAt(b, at); err != nil {
					return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
				}
				printField(p, at, b, field)
			} else if field.Size > 0 {
				p.Line("%08x  … %s, not used", at, prose.Count(field.Size, "byte"))
			}
			at += field.Size
		}
		if at < end {
			p.Line("%08x  … %s of content", at, prose.Count(end-at, "byte"))
		}
	}
	rest(p, "", r)
	return nil
}

// printField prints the bytes of a field beside its name and value.
func printField(p invocation.Printer, at int64, b []byte, f inspect.Field) {
	value := ""
	switch f.As {
	case inspect.Little:
		reversed := slices.Clone(b)
		slices.Reverse(reversed)
		value = new(big.Int).SetBytes(reversed).String()
	case inspect.Big:
		value = new(big.Int).SetBytes(b).String()
	case inspect.Text:
		text, _, _ := bytes.Cut(b, []byte{0})
		value = fmt.Sprintf("%q", text)
	}
	name := f.Name
	for line := range slices.Chunk(b, hexLine) {
		p.Line("%s", strings.TrimRight(fmt.Sprintf("%08x  %-*s  %-20s %s", at, 3*hexLine-1, fmt.Sprintf("% x", line), name, value), " "))
		at += int64(len(line))
		name, value = "", ""
	}
}
