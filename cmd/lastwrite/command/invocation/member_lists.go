package invocation

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
	"github.com/lastwrite/lastwrite/parse/manticore"
	"github.com/lastwrite/lastwrite/report"
)

// memberListNotes names each cluster.yaml and manticore.json that cannot be parsed, in the inputs without data files.
// Beside data files, the checks of the family report it.
func (a *Analysis) memberListNotes() (notes []report.Note) {
	const maxDepth = 4
	for i, in := range a.Inputs {
		hasData := slices.ContainsFunc(a.Result.Read, func(r analyze.ReadNode) bool { return r.Node.Input == i && !r.Node.IsExcerpt })
		if hasData || in.Stored != nil || in.BackupSet != nil {
			continue
		}

		_ = analyze.Directories(in.FS(), func(dir string, files analyze.Listing) bool { // the analysis has reported the error
			for _, name := range []string{"cluster.yaml", "manticore.json"} {
				if !files.File(name) {
					continue
				}
				if defect := memberListDefect(in.FS(), path.Join(dir, name)); defect != "" {
					text := path.Join(dir, name) + " cannot be parsed: " + defect + ". Check the file on the server"
					notes = append(notes, report.Note{Severity: analyze.Warning, Path: in.Path(), Text: text})
				}
			}
			return strings.Count(dir, "/") < maxDepth
		})
	}
	return notes
}

// memberListDefect describes the first damage of a file, "" if it has none. An empty file may only stand for its name.
func memberListDefect(fsys fs.FS, file string) string {
	f, err := fsys.Open(file)
	if err != nil {
		return "" // the analysis has reported it
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, manticore.ConfigMaxSize))
	if err != nil || len(data) == 0 {
		return ""
	}

	if path.Base(file) == "cluster.yaml" {
		if _, damage := hostlayout.ParseCluster(file, data); len(damage) > 0 {
			return hostlayout.Describe(damage[0], data)
		}
		return ""
	}
	config, _ := manticore.ReadConfig(bytes.NewReader(data), file, int64(len(data))) // memory can be read
	if len(config.Damage) > 0 {
		return config.Damage[0].Quote()
	}
	return ""
}
