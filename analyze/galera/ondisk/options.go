package ondisk

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// A RefusedOption is an option that the last start did not know: it was removed
// from the server, or misspelt. Every further start ends in the same way.
type RefusedOption struct {
	LogLine
	Name string
}

// diedOfOption looks for an option that ended the last start. Any sign of a server
// that came further shows that it is gone.
func (j *ErrorLog) diedOfOption(log *serverlog.Log) {
	for _, e := range log.Of(serverlog.OptionRefused, serverlog.Ready, serverlog.LogSequence, serverlog.SavedState, serverlog.RecoveredPosition) {
		if j.Option = nil; e.Kind == serverlog.OptionRefused && e.Name != "" {
			j.Option = &RefusedOption{*newStatement(e, serverlog.Position{}), e.Name}
		}
	}
}

// findRefusedOption turns it into an obstacle, at its place in the option file if
// that was given.
func (m *Reader) findRefusedOption() {
	r := m.Log.Option
	if r == nil {
		return
	}
	o := Obstacle{Error: fmt.Sprintf("unknown variable '%s'", r.Name), At: r.Span, Quote: r.Name, Option: r.Name}
	options := m.Layout.resolveStart(m.FS)
	if s, ok := options.Settings.Last(r.Name); ok {
		o.At = s.Span
	} else if slices.ContainsFunc(m.Layout.Options, func(file string) bool { return strings.HasPrefix(file, "etc/") }) {
		return // it has been removed from the host's files since. The diagnosis of the log still names it
	}
	m.Obstacles = append(m.Obstacles, o)
}

// fits recovers with the files as they are, where nothing but the sizes in
// innodb_data_file_path is against them: then the option is wrong, and not the
// files.
func (m *Directory) fits(ctx context.Context, f *engineFiles, o innodb.Options, r *innodb.Recovery) (*innodb.Recovery, error) {
	s := m.Layout.Server.DataFilePath
	if r.StartError == "" || len(s.V) == 0 || len(f.System) != len(s.V) {
		return r, nil
	}
	o.DataFiles = nil
	with, err := innodb.Recover(ctx, f.Files, o)
	if err != nil || with.StartError != "" {
		return r, err
	}
	var sizes []string
	for i, file := range f.System {
		size := fmt.Sprintf("%s:%d", s.V[i].Name, file.Size)
		if file.Size%(1<<20) == 0 {
			size = fmt.Sprintf("%s:%dM", s.V[i].Name, file.Size>>20)
		}
		if i == len(f.System)-1 {
			size += ":autoextend"
		}
		sizes = append(sizes, size)
	}
	m.Obstacles = append(m.Obstacles, Obstacle{Error: r.StartError, At: s.At, Quote: "innodb_data_file_path", Option: "innodb_data_file_path = " + strings.Join(sizes, ";")})
	return with, nil
}

// DataFiles is innodb_data_file_path, "" if it is not set.
func (l *Layout) DataFiles() string {
	return strings.Join(lists.Map(l.Server.DataFilePath.V, func(d optionfile.DataFile) string {
		return fmt.Sprintf("%s:%d", d.Name, d.Size) + prose.If(d.Autoextend, ":autoextend")
	}), ";")
}
