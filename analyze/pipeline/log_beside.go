package pipeline

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// People save a log next to the copy of its node, and call it after the node: docker logs db1 >db1.log. Such a file
// is part of the node's log history.

// nodeLog matches the name of such a file, without its rotation.
var nodeLog = regexp.MustCompile(`(?i)^(.+?)(?:[-_.](?:error|mariadb|mysqld?|searchd|incusd?|lxd|docker|container|journal(?:ctl)?))*\.(?:log|err|txt)$`)

// isLogOf reports whether a file is called after a node.
func isLogOf(file, node string) bool {
	stem := loghistory.Stem(file)
	match := nodeLog.FindStringSubmatch(stem)
	return match != nil && (match[1] == node || strings.TrimSuffix(stem, path.Ext(stem)) == node)
}

// logsBeside returns the logs that are called after a node's directory, and are next to it in the same input.
func logsBeside(node loghistory.Node) (files []loghistory.File) {
	top := cmp.Or(node.CopiedRoot, node.Dir)
	if top == "." {
		return nil
	}

	for _, e := range analyze.List(node.FS, path.Dir(top)).From(path.Base(top)) {
		if !strings.HasPrefix(e.Name(), path.Base(top)) {
			break
		}
		if isLogOf(e.Name(), path.Base(top)) {
			name := path.Join(path.Dir(top), e.Name())
			files = append(files, loghistory.File{FS: node.FS, Path: name, Name: loghistory.Relative(node.Dir, name)})
		}
	}
	return files
}

// moveLogsBeside gives the logs of a folder to its subfolders with state files, if they are called after them.
func moveLogsBeside(e *analyze.Excerpt, byDir map[string]*analyze.Excerpt) {
	if len(e.Logs) == 0 || e.State != nil {
		return
	}

	e.Logs = slices.DeleteFunc(e.Logs, func(l analyze.LogFile) bool {
		names := []string{l.Stem}
		if match := nodeLog.FindStringSubmatch(l.Stem + ".log"); match != nil {
			names = append(names, match[1])
		}
		for _, name := range names {
			if owner := byDir[path.Join(e.Dir, name)]; owner != nil && owner.State != nil {
				owner.Logs = append(owner.Logs, l)
				return true
			}
		}
		return false
	})
}

// attachLogInputs gives the inputs that have only logs of provided directories to those nodes.
func (r *run) attachLogInputs() {
	directories := lists.Where(r.all, func(f *found) bool { return f.stored == nil && (f.excerpt == nil || f.excerpt.State != nil) })
	if len(directories) == 0 {
		return
	}

	for i, src := range r.sources {
		content := lists.Where(r.all, func(f *found) bool { return f.source == i })
		isMoreThanLogs := func(f *found) bool { return f.excerpt == nil || !f.excerpt.IsOnlyLog() || f.excerpt.IsBackupLog() }
		if slices.ContainsFunc(content, isMoreThanLogs) || len(content) == 0 && !slices.Contains(r.result.Empty, src.Path()) {
			continue
		}

		files := analyze.List(src.FS(), ".")
		isOneLog := len(lists.Distinct(files, func(e fs.DirEntry) string { return loghistory.Stem(e.Name()) })) == 1
		owners := lists.Map(files, func(e fs.DirEntry) *found { return r.ownerOfLog(e, directories, content, isOneLog) })
		if len(owners) == 0 || slices.Contains(owners, nil) { // the others may be of a node without a directory
			continue
		}

		if owner := owners[0].excerpt; owner != nil && isOneLog && len(content) == 1 {
			owner.Log, owner.Diagnosed = slices.Concat(owner.Log, content[0].excerpt.Log), nil
			owners = nil
		}
		if slices.ContainsFunc(owners, func(f *found) bool { return f.excerpt != nil }) { // it takes only the text of one log
			continue
		}

		for at, owner := range owners {
			name := files[at].Name()
			owner.logInputs = append(owner.logInputs, loghistory.File{FS: src.FS(), Path: name, Name: name})
		}
		r.all = lists.Where(r.all, func(f *found) bool { return f.source != i })
		r.result.Empty = lists.Where(r.result.Empty, func(name string) bool { return name != src.Path() })
	}
}

// ownerOfLog returns the one directory that a file is called after, or that its lines name. content is what was
// recognized in the file's input.
func (r *run) ownerOfLog(file fs.DirEntry, directories, content []*found, isOneLog bool) *found {
	if !file.Type().IsRegular() || isOneLog && len(content) > 1 { // a text with the logs of several nodes
		return nil
	}
	loggedName := ""
	if isOneLog && len(content) == 1 {
		loggedName = nameInLog(content[0].excerpt)
	}

	ownersBy := func(matches func(name string) bool) []*found {
		return lists.Where(directories, func(f *found) bool {
			isOtherFamily := slices.ContainsFunc(content, func(log *found) bool { return log.system.Name() != f.system.Name() })
			return !isOtherFamily && slices.ContainsFunc(r.possibleNames(f), matches)
		})
	}
	owners := ownersBy(func(name string) bool { return name == loggedName })
	if len(owners) == 0 {
		owners = ownersBy(func(name string) bool { return isLogOf(file.Name(), name) })
	}
	if len(owners) != 1 {
		return nil
	}
	return owners[0]
}

// possibleNames returns the words of the command line and of its path that a node can be called by.
func (r *run) possibleNames(f *found) []string {
	src := r.sources[f.source]
	given := path.Base(trimArchive(path.Clean(strings.ReplaceAll(src.Path(), "\\", "/"))))
	names := append(strings.Split(f.candidate.Dir, "/"), src.Name(), given)
	return lists.Where(names, func(name string) bool { return name != "" && name != "." && !slices.Contains(hostDirs, name) })
}
