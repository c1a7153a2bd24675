package verify

import (
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/clutter"
)

// A Mismatch is a file that differs from a manifest.
type Mismatch struct {
	Path    string `json:"path"`
	Problem string `json:"problem"`
}

// CompareManifest records the differences between a hashdeep manifest and the files of a tree.
func (r *Result) CompareManifest(manifest io.Reader, have *source.Manifest) error {
	want, err := source.ReadHashdeep(manifest)
	if err != nil {
		return err
	}
	want = slices.DeleteFunc(want, func(f source.ManifestFile) bool { return clutter.Is(f.Path) })
	r.Compared += len(want)
	unlisted := map[string]source.ManifestFile{}
	for _, f := range have.Files {
		unlisted[f.Path] = f
	}
	for _, w := range want {
		if w.Digest() == "" {
			r.SizesOnly++
		}

		f, ok := unlisted[w.Path]
		switch {
		case !ok:
			r.addMismatch(w.Path, "is in the manifest but missing")
		case f.Size != w.Size || w.Digest() != "" && f.SHA256 != w.SHA256:
			r.addMismatch(w.Path, "differs from the manifest")
		}
		delete(unlisted, w.Path)
	}
	for _, f := range have.Files {
		if _, ok := unlisted[f.Path]; ok && f.Path != repaired.ManifestName {
			r.addMismatch(f.Path, "is not in the manifest")
		}
	}
	return nil
}

func (r *Result) addMismatch(path, problem string) {
	r.Files, r.Restorable = append(r.Files, Mismatch{path, problem}), false
}
