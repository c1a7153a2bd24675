package plain

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"regexp"
	"strings"
)

// mailHead is how a saved mail begins: with fields, one of them of MIME.
var mailHead = regexp.MustCompile(`(?is)\A(?:From [^\n]*\n)?[A-Z][\w-]*: .*?\n(?:MIME-Version|Content-Type): `)

const (
	headLooked = 32 << 10 // bytes in which a mail's head tells that it is one
	largest    = 64 << 20 // bytes of a mail that is taken apart
	deepest    = 8        // parts in parts
)

// unmailed returns the text of a saved mail and of the texts that are attached to it, each
// after a line with its name, as head prints it. Any other text stays as it is.
func unmailed(r io.Reader) io.Reader {
	in := bufio.NewReaderSize(r, headLooked)
	first, _ := in.Peek(1) // an error comes again with the first read
	if len(first) == 0 || first[0] < 'A' || first[0] > 'Z' {
		return in
	}
	head, _ := in.Peek(headLooked)
	if end := blankLine.FindIndex(head); end == nil || !mailHead.Match(head[:end[1]]) {
		return in
	}
	whole, err := io.ReadAll(io.LimitReader(in, largest))
	rest := io.MultiReader(bytes.NewReader(whole), in)
	if err != nil || len(whole) == largest {
		return rest
	}
	end := blankLine.FindIndex(whole)
	var out bytes.Buffer
	if !part(&out, headOf(whole[:end[0]]).get, bytes.NewReader(whole[end[1]:]), 0) {
		return rest
	}
	return &out
}

// fields are what the head of a mail says, with small letters as names.
type fields map[string]string

func (f fields) get(name string) string { return f[strings.ToLower(name)] }

// folded is where a field goes on in the next line.
var folded = regexp.MustCompile(`\r?\n[ \t]+`)

// headOf reads the head of a mail.
func headOf(text []byte) fields {
	f := fields{}
	for line := range strings.Lines(string(folded.ReplaceAll(text, []byte(" ")))) {
		if name, value, ok := strings.Cut(line, ":"); ok {
			f[strings.ToLower(name)] = strings.TrimSpace(value)
		}
	}
	return f
}

var blankLine = regexp.MustCompile(`\r?\n\r?\n`)

// part writes what a part of a mail holds. It returns false for one that can't be read.
func part(out *bytes.Buffer, header func(string) string, body io.Reader, depth int) bool {
	kind, params, err := mime.ParseMediaType(header("Content-Type"))
	if err != nil {
		kind = "text/plain"
	}
	if strings.HasPrefix(kind, "multipart/") && depth < deepest {
		return parts(out, multipart.NewReader(body, params["boundary"]), kind == "multipart/alternative", depth+1)
	}
	switch strings.ToLower(strings.TrimSpace(header("Content-Transfer-Encoding"))) {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	_, disposition, _ := mime.ParseMediaType(header("Content-Disposition")) // without one there is no name
	name := disposition["filename"]
	if name == "" {
		name = params["name"]
	}
	if decoded, err := new(mime.WordDecoder).DecodeHeader(name); err == nil {
		name = decoded
	}
	text := bufio.NewReader(body)
	if !IsText(text) {
		fmt.Fprintf(out, "The attachment %q is not text: save it, and pass its path\n", name)
		return true
	}
	if name != "" {
		fmt.Fprintf(out, "==> %s <==\n", name)
	}
	_, err = io.Copy(out, Decoded(text))
	out.WriteString("\n")
	return err == nil
}

// parts writes all parts, or the first of several forms of one text.
func parts(out *bytes.Buffer, r *multipart.Reader, forms bool, depth int) bool {
	for n := 0; ; n++ {
		p, err := r.NextRawPart()
		if err != nil {
			return n > 0 // a mail may be cut
		}
		if forms && n > 0 {
			continue
		}
		part(out, p.Header.Get, p, depth)
	}
}
