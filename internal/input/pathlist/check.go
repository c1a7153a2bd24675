package pathlist

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"

	"github.com/lastwrite/lastwrite/report"
)

// Check asks whether an input changed while it was read, and describes it.
func (in *Input) Check(ctx context.Context) (report.Input, error) {
	if in.Stored != nil {
		return in.Stored.From.describe(), nil
	}
	if in.redacted != nil {
		return report.Input{Unchanged: true}, nil
	}
	m := in.Manifest
	out := report.Input{Node: in.name, Path: in.Path(), Kind: string(in.Kind()), Changed: []string{}}
	if m == nil {
		m = in.tree.Opened()
	} else {
		out.ManifestSHA256 = m.SHA256()
	}
	for _, f := range m.Files {
		out.Files++
		out.Bytes += f.Size
	}
	changed, err := in.tree.Check(ctx, m)
	if err != nil {
		return out, err
	}
	out.Changed = append(out.Changed, changed...)
	out.Unchanged = len(changed) == 0
	return out, nil
}

// Digests returns the digest of what was analysed, and of what is there now.
func (in *Input) Digests(ctx context.Context) (report.CustodyInput, error) {
	d, m := report.CustodyInput{Path: in.Path()}, in.Manifest
	switch {
	case in.Stored != nil:
		from := in.Stored.From
		return report.CustodyInput{Path: from.Path, Before: from.digest, After: FileDigest(from.Path)}, nil
	case m != nil && m.Archive != nil:
		d.Before, d.After = hex.EncodeToString(m.Archive.SHA256[:]), FileDigest(in.Path())
		return d, nil
	case m != nil:
		d.Before = m.SHA256()
	}
	if now, err := in.tree.Sweep(ctx, nil, in.progress()); err == nil { // else the report says that it could not be read
		d.After = now.SHA256()
	}
	return d, ctx.Err()
}

// FileDigest returns the SHA-256 of a file in hexadecimal, "" if it cannot be
// read.
func FileDigest(name string) string {
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum, err := Digest(f)
	if err != nil {
		return ""
	}
	return sum
}

// Digest returns the SHA-256 of all that r gives, in hexadecimal.
func Digest(r io.Reader) (string, error) {
	sum := sha256.New()
	_, err := io.Copy(sum, r)
	return hex.EncodeToString(sum.Sum(nil)), err
}
