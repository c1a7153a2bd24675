package pipeline

import (
	"bytes"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// addSecrets adds those of option files below a directory. The source reports a file that cannot be read.
func addSecrets(secrets *secret.Set, fsys fs.FS, dir string, names ...string) {
	const maxOptionFile = 1 << 20
	for _, name := range names {
		if f, err := fsys.Open(path.Join(dir, name)); err == nil {
			text, _ := io.ReadAll(io.LimitReader(plain.NewReader(f), maxOptionFile))
			f.Close()
			secrets.AddOptionFile(string(text))
		}
	}
}

// concealExcerpts removes secrets and statements from the logs that were given without a data directory. Such a log may be that of
// any node, so the option files of all count.
func (r *run) concealExcerpts() {
	logs := lists.Where(slices.Concat(slices.Collect(maps.Values(r.excerpts))...), func(e *analyze.Excerpt) bool { return e.Log != nil })
	if len(logs) == 0 {
		return
	}
	secrets := &secret.Set{}
	for _, n := range r.result.Read {
		if reading, ok := n.Reading.(analyze.TracedReading); ok && !n.Node.Bundled {
			addSecrets(secrets, r.sources[n.Node.Input].FS(), n.Candidate.Dir, reading.Traces().OptionFiles...)
		}
	}
	for i, src := range r.sources {
		if isStored(src) || slices.ContainsFunc(r.all, func(f *found) bool { return f.source == i }) {
			continue
		}
		_ = fs.WalkDir(src.FS(), ".", func(name string, e fs.DirEntry, err error) error { // the search for excerpts has reported errors
			if err == nil && e.Type().IsRegular() && slices.Contains([]string{".cnf", ".conf", ".ini"}, path.Ext(name)) {
				addSecrets(secrets, src.FS(), ".", name)
			}
			return nil
		})
	}
	for _, e := range logs {
		if concealed := startlog.ConcealText(e.Log, secrets); !bytes.Equal(concealed, e.Log) {
			e.Log = concealed
			e.Diagnosed = nil
		}
	}
}
