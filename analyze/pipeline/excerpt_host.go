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
)

var (
	// supportArchive is the directory of one host in a sosreport or a report of "microk8s inspect", or of
	// one pod in a must-gather archive.
	supportArchive = regexp.MustCompile(`^((?:.*/)?(?:sosreport-[^/]+|inspection-report[^/]*|namespaces/[^/]+/pods/[^/]+))(?:/|$)`)
	// hostTree is a copy of a host's root directory.
	hostTree = regexp.MustCompile(`^(?:(.*?)/)??(?:var/lib|var/log|var/snap|sos_commands)(?:/|$)`)
)

// hostRoot returns the directory of the host that a directory of an input belongs to.
func hostRoot(dir string) (root string, ok bool) {
	for _, layout := range []*regexp.Regexp{supportArchive, hostTree} {
		if m := layout.FindStringSubmatch(dir); m != nil {
			return cmp.Or(m[1], "."), true
		}
	}
	return "", false
}

// mergeHosts makes one node of the state files, the listing and the logs that one host keeps
// in different directories.
func mergeHosts(src analyze.Source, all []*found) (out []*found) {
	type host struct{ root, system string }
	parts := map[host][]*found{}
	hostOf := func(f *found) (host, bool) {
		root, ok := hostRoot(f.excerpt.Dir)
		return host{root, f.system.Name()}, ok
	}
	for _, f := range all {
		if h, ok := hostOf(f); ok && !f.excerpt.IsBackupLog() {
			parts[h] = append(parts[h], f)
		}
	}
	merged := map[host]*analyze.Excerpt{}
	for h, members := range parts {
		if list := lists.Map(members, func(f *found) *analyze.Excerpt { return f.excerpt }); isOneServer(list) {
			merged[h] = mergeExcerpts(src, h.root, list)
		}
	}
	for _, f := range all {
		h, _ := hostOf(f)
		switch {
		case merged[h] == nil || f.excerpt.IsBackupLog():
			out = append(out, f)
		case f == parts[h][0]:
			f.excerpt, f.candidate.Dir = merged[h], h.root
			out = append(out, f)
		}
	}
	return out
}

// isOneServer reports whether the parts of a host can be of one server. Some hosts run
// several, and some collect the logs of others.
func isOneServer(parts []*analyze.Excerpt) bool {
	states, directories, pasted := 0, 0, 0
	names, hosts := map[string]bool{"": true}, map[string]bool{"": true}
	for _, e := range parts {
		names[nameInLog(e)] = true
		if !e.IsNamedByFile {
			hosts[e.Host] = true
		}
		switch {
		case e.State != nil:
			states++
		case e.Listing != nil && e.Pasted:
			pasted++
		case e.Listing != nil && e.Log == nil:
			directories++
		}
	}
	return states+directories <= 1 && pasted <= 1 && len(names) <= 2 && len(hosts) <= 2
}

func mergeExcerpts(src analyze.Source, root string, parts []*analyze.Excerpt) *analyze.Excerpt {
	isSupportArchive := supportArchive.MatchString(root) || analyze.List(src.FS(), root).Dir("sos_commands")
	merged := &analyze.Excerpt{Path: path.Join(src.Path(), root), Input: parts[0].Input, Dir: root, IsHost: true}
	if isSupportArchive {
		merged.Host = archivedHost(src.FS(), root)
	}
	for _, e := range parts {
		if e.State != nil || e.View != nil {
			merged.State, merged.View, merged.Origin = e.State, e.View, cmp.Or(e.Origin, e.Path+"/")
			merged.ClusterDir = e.ClusterDir
		}
		if e.Status != nil {
			merged.Status = e.Status
		}
		// A support archive has only some files of a data directory.
		isLogDirectory := e.Log != nil && e.State == nil && !e.Pasted
		isFirstDirectory := !isSupportArchive && !isLogDirectory && merged.Listing == nil
		if e.Listing != nil && (e.Pasted || isFirstDirectory) {
			merged.Listing, merged.Pasted = e.Listing, e.Pasted
		}
	}
	merged.Log = mergeLogs(lists.Where(parts, func(e *analyze.Excerpt) bool { return e.Log != nil }))
	return merged
}

// mergeLogs returns the logs of a Galera server in the order of their ends. The other
// families log from several services, of which the one with the best explanation counts.
func mergeLogs(parts []*analyze.Excerpt) (log []byte) {
	slices.SortStableFunc(parts, func(a, b *analyze.Excerpt) int { return a.Diagnosis().Run.End.Compare(b.Diagnosis().Run.End) })
	if len(parts) > 0 && parts[0].Diagnosis().Run.Family != "galera" {
		slices.Reverse(parts)
		return slices.MaxFunc(parts, func(a, b *analyze.Excerpt) int { return a.Diagnosis().Weight() - b.Diagnosis().Weight() }).Log
	}
	for _, e := range parts {
		log = append(log, e.Log...)
	}
	return log
}

var hostName = regexp.MustCompile(`^[A-Za-z0-9][\w-]{0,62}`)

// archivedHost returns the name of the host or pod of a support archive.
func archivedHost(fsys fs.FS, root string) string {
	const longest = 256
	name := path.Join(root, "hostname")
	if info, err := fs.Stat(fsys, name); err == nil && info.Mode().IsRegular() && info.Size() <= longest {
		text, _ := fs.ReadFile(fsys, name) // the walk has reported an error
		if host := hostName.Find(text); host != nil {
			return string(host)
		}
	}
	return strings.TrimPrefix(strings.TrimSuffix(path.Base(root), "."), "sosreport-")
}

// attachLogs gives a log that names no node to the only other node of the input, unless that has a
// log: a ticket quotes the error, and then lists the directory. Beside several nodes such a log is
// no further node.
func attachLogs(all []*found) []*found {
	isLoose := func(f *found) bool {
		e := f.excerpt
		switch {
		case e.IsBackupLog() || !e.IsOnlyLog():
			return false
		case isUnplacedLog(e):
			return true
		}
		isUnnamed := e.Host == "" && !e.IsHost && nameInLog(e) == ""
		isOneOfTwo := len(all) == 2 && all[0].excerpt.Dir == all[1].excerpt.Dir
		return isUnnamed && isOneOfTwo && !recoveredPosition.Match(e.Log)
	}
	nodes := lists.Where(all, func(f *found) bool { return !isLoose(f) })
	if len(nodes) == 0 {
		return all
	}
	return slices.DeleteFunc(all, func(f *found) bool {
		if !isLoose(f) {
			return false
		}
		if only := nodes[0].excerpt; len(nodes) == 1 && only.Log == nil && nodes[0].system == f.system {
			only.Log, only.Diagnosed = f.excerpt.Log, nil
			return true
		}
		return isUnplacedLog(f.excerpt)
	})
}

// recoveredPosition is a line that people collect from each node.
var recoveredPosition = regexp.MustCompile(`Recovered position`)
