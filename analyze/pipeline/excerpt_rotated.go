package pipeline

import (
	"io"
	"io/fs"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// longLogs are the rotated logs of an input without data directories that are too long to be parsed file by file.
// Each is read as one text, under the name of its newest file. Short ones are not joined before their lines are known:
// wget numbers the logs of several nodes in the same way.
type longLogs struct {
	fs.FS
	history loghistory.History
	byPath  map[string]loghistory.Log // by the newest file
	isOlder map[string]bool           // the other files
}

func newLongLogs(fsys fs.FS) *longLogs {
	return &longLogs{FS: fsys, byPath: map[string]loghistory.Log{}, isOlder: map[string]bool{}}
}

// search adds the long logs of a directory.
func (l *longLogs) search(dir string) {
	places := loghistory.Places{Dirs: []string{dir}, IsLog: loghistory.IsLogName}
	for _, log := range loghistory.Within(l.FS, places).Logs {
		if !log.IsLong() {
			continue
		}
		newest := len(log.Parts) - 1
		l.byPath[log.Parts[newest].Name] = log
		for _, part := range log.Parts[:newest] {
			l.isOlder[part.Name] = true
		}
	}
}

// Open implements fs.FS.
func (l *longLogs) Open(name string) (fs.File, error) {
	f, err := l.FS.Open(name)
	log, isLong := l.byPath[name]
	if err != nil || !isLong {
		return f, err
	}
	f.Close()
	return joinedLog{l.history.Join(log), l.FS, name}, nil
}

// failures returns the files that could not be read to their end. root is the path of the input.
func (l *longLogs) failures(root string) (problems []analyze.Problem) {
	for _, failure := range l.history.Failures {
		problems = append(problems, analyze.Problem{Path: path.Join(root, failure.Name), Err: failure.Err})
	}
	return problems
}

type joinedLog struct {
	io.ReadCloser
	fsys fs.FS
	name string
}

func (j joinedLog) Stat() (fs.FileInfo, error) { return fs.Stat(j.fsys, j.name) }
