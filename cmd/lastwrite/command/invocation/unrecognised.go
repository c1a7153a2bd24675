package invocation

import (
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/paste"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// unrecognised is what to do with an input in which no node directory was
// recognised.
func unrecognised(in *pathlist.Input) string {
	const none = "no node directory was recognized; "
	file := onlyFile(in.FS())
	this := prose.Either(in.Kind() == source.File, "this", source.Printable(file)) // a folder gets the answer of the file in it
	switch dir, foreign := foreignIn(in.FS()); {
	case foreign.What != "":
		return prose.Either(dir == ".", "this", source.Printable(dir)) + " is " + foreign.What + "; " + foreign.Advice
	case file != "" && binaryLogName.MatchString(file) && isBinaryFile(in):
		return this + " is named like a binary log, which is no node: to see what it contains, run lastwrite transactions"
	case file != "" && isBinaryFile(in):
		return this + " is a single binary file: pass the entire data directory, or decode the file with lastwrite inspect"
	case file != "" && isWeSQLOptionFile(in):
		return this + " is an option file of WeSQL, which does not show the state of a node. Pass the data directories of the data node and of " +
			"the loggers; if the data node is lost, add a copy of its object store (see lastwrite help wesql)"
	case file != "" && knownMessage(in) != nil:
		return fmt.Sprintf("%s is one message without its log: %q", this, knownMessage(in).Title) + requestForLog(in)
	case in.Kind() == source.File:
		return "this text contains no listing of a data directory and no state file" + promisingLine(in) + requestForLog(in)
	case repaired.RebuildPlan(in.FS()) != nil:
		return none +
			"lastwrite repair wrote it for servers that create their own data directories: follow restore-notes.txt, and check it with lastwrite verify"
	case linkIn(in.FS()) != "":
		return none + linkIn(in.FS()) + ", which was not copied: pass that directory, or an archive of it (tar -h follows symlinks)"
	}
	return none + "pass the complete data directory (see lastwrite help recovery), or list its contents with lastwrite inspect"
}

// requestForLog follows the refusal of a text.
func requestForLog(in *pathlist.Input) string {
	var sample []byte
	if f, err := OpenOnlyFile(in); err == nil {
		defer f.Close()
		sample, _ = io.ReadAll(io.LimitReader(f, 64<<10)) // the part before an error is enough
	}

	return ". Check whether the servers still run before you stop or start anything. Then provide the log of each since its last start " +
		"(" + startlog.EnvironmentOf("", sample).LogCommand() + " | lastwrite analyze -), or run lastwrite bundle on its data directory"
}

// foreignIn returns the first directory near the root of a tree that is a backup in a form that is not read.
func foreignIn(fsys fs.FS) (dir string, found source.Foreign) {
	const maxDepth = 3
	_ = analyze.Directories(fsys, func(name string, _ analyze.Listing) bool { // the analysis has reported the error
		if found.What == "" {
			dir = name
			found = source.ForeignDirectory(fsys, name)
		}
		return found.What == "" && strings.Count(name, "/") < maxDepth-1
	})
	return dir, found
}

// onlyFile returns the path of a tree's file, "" unless it has exactly one, and nothing beside that and its folders.
func onlyFile(fsys fs.FS) string {
	const maxDepth = 8
	dir := "."
	for range maxDepth {
		entries, _ := fs.ReadDir(fsys, dir) // the analysis has reported the error
		if len(entries) != 1 {
			return ""
		}

		dir = path.Join(dir, entries[0].Name())
		if !entries[0].IsDir() {
			return prose.Either(entries[0].Type().IsRegular(), dir, "")
		}
	}
	return ""
}

// OpenOnlyFile opens the file of an input that has only one.
func OpenOnlyFile(in *pathlist.Input) (fs.File, error) {
	file := onlyFile(in.FS())
	if file == "" {
		return nil, fs.ErrNotExist
	}
	return in.FS().Open(file)
}

// isBinaryFile reports whether more than a tenth of the start of a file is control characters.
// The sample is long, because galera.cache starts with a text.
func isBinaryFile(in *pathlist.Input) bool {
	f, err := OpenOnlyFile(in)
	if err != nil {
		return false
	}
	defer f.Close()
	sample, _ := io.ReadAll(io.LimitReader(plain.NewReader(f), 64<<10)) // the part before an error is enough
	controls := 0
	for _, b := range sample {
		if b < '\a' {
			controls++
		}
	}
	return controls > len(sample)/10
}

var binaryLogName = regexp.MustCompile(`\.\d{6}$`)

// weSQLOption matches a setting that only WeSQL has.
var weSQLOption = regexp.MustCompile(`(?m)^[ \t]*(loose[-_])?(raft[-_]replication|objectstore|repo[-_]objectstore)[-_][-\w]+[ \t]*=`)

func isWeSQLOptionFile(in *pathlist.Input) bool {
	f, err := OpenOnlyFile(in)
	if err != nil {
		return false
	}
	defer f.Close()
	sample, _ := io.ReadAll(io.LimitReader(f, 64<<10)) // the part before an error is enough
	return weSQLOption.Match(sample)
}

// promisingLine quotes the first line of a text that looks like a part of what was looked
// for, "" if there is none.
func promisingLine(in *pathlist.Input) string {
	f, err := OpenOnlyFile(in)
	if err != nil {
		return ""
	}
	defer f.Close()
	const (
		most   = 80      // characters of the line
		looked = 4 << 20 // bytes of the text
	)
	number, line := paste.Promising(io.LimitReader(f, looked))
	if number == 0 {
		return ""
	}
	if text := []rune(line); len(text) > most {
		line = string(text[:most]) + "…"
	}
	return fmt.Sprintf(" that can be parsed. Line %d mentions one: %q. Send the files themselves, or paste them unchanged, each after the "+
		"name of its node", number, line)
}

// knownMessage returns the page of a text that is one message of a server, nil for other texts.
func knownMessage(in *pathlist.Input) *catalogue.Page {
	const maxBytes = 4096
	f, err := OpenOnlyFile(in)
	if err != nil {
		return nil
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxBytes))
	line := strings.TrimSpace(string(text))
	if err != nil || strings.Contains(line, "\n") || len(strings.Fields(line)) < 3 {
		return nil
	}
	if pages := catalogue.Find(line); len(pages) > 0 && !pages[0].Unknown {
		return pages[0]
	}
	return nil
}

// linkIn says where the first link leads in a tree without any file, "" if there is
// none: somebody archived the link in place of the directory.
func linkIn(fsys fs.FS) string {
	found := ""
	_ = fs.WalkDir(fsys, ".", func(name string, e fs.DirEntry, err error) error { // what cannot be read was reported
		switch {
		case err != nil || e.IsDir():
		case e.Type()&fs.ModeSymlink == 0:
			found = ""
			return fs.SkipAll
		case found == "":
			if to, err := fs.ReadLink(fsys, name); err == nil {
				found = name + " is a symlink to " + to
			}
		}
		return nil
	})
	return found
}
