package invocation

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// IsMeantAsReport reports whether a path is a JSON file or other text, even a missing or damaged one.
func IsMeantAsReport(name string) bool {
	in, err := OpenRegular(name)
	if err != nil {
		info, err := os.Stat(name)
		return err != nil || !info.IsDir()
	}
	defer in.Close()

	head, _ := io.ReadAll(io.LimitReader(plain.Decoded(in), 512)) // readPrevious reports the error
	isBinary := slices.ContainsFunc(head, func(b byte) bool { return b < '\t' })
	return !isBinary || filepath.Ext(name) == ".json"
}

// ReadPrevious reads the report of --previous, nil without one.
func ReadPrevious(name string) (*previous.Report, error) {
	if name == "" {
		return nil, nil
	}
	in, err := OpenRegular(name)
	if err != nil {
		return nil, Usage("--previous: %w", err)
	}
	defer in.Close()
	r, err := previous.Read(in)
	if err != nil {
		return nil, Usage("--previous: %s %w", name, err)
	}
	return r, nil
}

// OpenRegular opens a file that is no directory, pipe or device.
func OpenRegular(name string) (*os.File, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file", name)
	}
	return os.Open(name)
}

// previousInputs are the inputs as an earlier report may have them: what stands
// for a directory in a bundle is that directory.
func (a *Analysis) previousInputs() []previous.Input {
	var out []previous.Input
	for i, in := range a.Inputs {
		d := a.Described[i]
		if in.Stored != nil {
			kept := in.Stored.From.Manifest.Inputs[in.Stored.Number]
			d.Path, d.Kind, d.ManifestSHA256 = kept.Path, kept.Kind, kept.ManifestSHA256
		}
		out = append(out, previous.Input{Path: d.Path, Kind: d.Kind, ManifestSHA256: d.ManifestSHA256})
	}
	return out
}
