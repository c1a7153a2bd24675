package pipeline

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// nameAll gives every candidate a unique name: NAME= if the input holds one
// candidate only, else the first element of its path that tells it from the
// others. An input with one candidate is a host, and called like it: what every
// host has below it names nobody.
func nameAll(all []*found, sources []analyze.Source, inUse []string) {
	siblings, differ := map[int][]*found{}, map[int][]bool{}
	for _, f := range all {
		siblings[f.source] = append(siblings[f.source], f)
		f.path = strings.Split(path.Join(sources[f.source].Name(), f.candidate.Dir), "/")
	}
	var free []*found
	for _, f := range all {
		name, alone := sources[f.source].Name(), len(siblings[f.source]) == 1
		switch {
		case f.name != "":
		case f.stored != nil && (name == "" || !alone):
			f.name = f.stored.Name
		case f.excerpt != nil && f.excerpt.Host != "" && (name == "" || !alone):
			f.name = f.excerpt.Host
		case name == "":
			free = append(free, f)
		case alone:
			f.name = name
		default:
			if differ[f.source] == nil {
				differ[f.source] = differing(siblings[f.source])
			}
			f.name = distinct(f, differ[f.source])
		}
	}
	for _, f := range free {
		p := trimArchive(path.Clean(strings.ReplaceAll(sources[f.source].Path(), "\\", "/")))
		first, _, _ := strings.Cut(strings.TrimSuffix(f.candidate.Dir, analyze.Aside), "/")
		switch {
		case len(siblings[f.source]) > 1 || p == ".":
			p = path.Join(p, f.candidate.Dir)
		case !slices.Contains(hostDirs, first):
			p = path.Join(p, first)
		}
		if base := path.Base(p); base == "." || base == ".." { // what the directory itself is called
			if named, ok := sources[f.source].(NamedSource); ok {
				p = named.Base()
			}
		}
		f.path = strings.Split(strings.TrimPrefix(path.Clean("/"+p), "/"), "/") // ../n1 is called n1
	}
	lastElements := lists.Map(free, lastElement)
	for len(free) > 0 && !slices.ContainsFunc(free, func(f *found) bool { return len(f.path) == 1 || f.path[0] != free[0].path[0] }) {
		for _, f := range free {
			f.path = f.path[1:]
		}
	}
	for _, f := range free {
		f.name = f.path[0]
	}
	count := map[string]int{}
	for _, f := range all {
		count[f.name]++
	}
	ambiguous := lists.Where(free, func(f *found) bool { return count[f.name] > 1 }) // they take the whole rest of the path
	places := differing(ambiguous)
	for _, f := range ambiguous {
		f.name = distinct(f, places)
	}
	preferLastElements(free, lastElements, inUse)
	if len(all) == 1 && len(free) == 1 && free[0].isNamedAfterPlace() && !slices.Contains(inUse, free[0].name) {
		free[0].name = "server"
	}
	used := map[string]int{} // how often a name, or one made of it, was given
	for _, f := range all {
		used[f.name] += 0
	}
	for _, f := range all { // the same path twice, or NAME= twice
		name := f.name
		if used[name]++; used[name] == 1 {
			continue
		}
		for n := used[name]; ; n++ {
			f.name = fmt.Sprintf("%s#%d", name, n)
			if _, taken := used[f.name]; !taken {
				used[f.name], used[name] = 1, n
				break
			}
		}
	}
}

// hostDirs are directories in which hosts and volumes keep their databases.
var hostDirs = []string{"var", "srv", "opt", "home", "snap", "lib", "mnt", "data", "database", "storage", "mysql", "global", "etc", "dev"}

// trimArchive drops the ending of an archive's or a text's name.
func trimArchive(p string) string { return archiveSuffix.ReplaceAllString(p, "$1") }

// archiveSuffix matches the suffix of an archive or of its first part in any element of a path, and that of a text at its end.
var archiveSuffix = regexp.MustCompile(`(?i:\.(?:(?:tar|(?:qp\.)?(?:xbc\.)?xbs|xb|[mx]bstream)(?:\.(?:gz|zst|xz|bz2|lz4))?|tgz|tzst|txz|tbz2?|zip)` +
	`[._-]?(?:part)?[._-]?(?:a{2,}|0*[01])?)(/|$)|\.(?:txt|log)$`)

// differing tells for each place of the paths whether they differ there.
func differing(all []*found) (out []bool) {
	var first []string
	for _, f := range all {
		for i, e := range f.path {
			if i == len(first) {
				first, out = append(first, e), append(out, false)
			}
			out[i] = out[i] || first[i] != e
		}
	}
	return out
}

// distinct is the path of f without the elements after the first that all
// others have at the same place.
func distinct(f *found, differ []bool) string {
	out := f.path[:1:1]
	for i, e := range f.path {
		if i > 0 && differ[i] {
			out = append(out, e)
		}
	}
	return strings.Join(out, "/")
}

// preferLastElements names the nodes after the ends of their paths, where the beginnings only say where the copies were put.
// A name that the caller uses stays, because scripts and stored plans depend on it.
func preferLastElements(nodes []*found, lastElements, inUse []string) {
	names := lists.Map(nodes, func(f *found) string { return f.name })
	for i, name := range names {
		if name != lastElements[i] && slices.Contains(inUse, name) {
			return
		}
	}
	areDistinct := len(slices.Compact(slices.Sorted(slices.Values(lastElements)))) == len(nodes)
	hasPlace := slices.ContainsFunc(names, func(name string) bool { return isPlace(name) || strings.Contains(name, "/") })
	areHostNames := len(nodes) > 1 && areNumbered(names)
	areBetter := !areHostNames && (hasPlace || len(nodes) > 1 && areNumbered(lastElements))
	if !areDistinct || !areBetter || slices.Contains(lastElements, "") {
		return
	}
	for i, f := range nodes {
		f.name = lastElements[i]
	}
}

// isPlace reports whether an element of a path is one that every host has.
func isPlace(element string) bool {
	return strings.HasSuffix(element, ":") || slices.Contains([]string{"var", "lib", "srv", "mnt", "home", "tmp", "common", "database", "global"}, element)
}

// isNamedAfterPlace reports whether the name says only where every such host has its data. For MicroK8s that includes the snap's revision.
func (f *found) isNamedAfterPlace() bool {
	isRevision := f.candidate.Dir == f.name+"/var/kubernetes/backend" && (f.name == "current" || strings.Trim(f.name, "0123456789") == "")
	return isPlace(f.name) || isRevision || f.name == "backend" && f.candidate.Layout == "microk8s"
}

// lastElement returns the end of a path without such elements, "" if there is no other.
func lastElement(f *found) string {
	for _, element := range slices.Backward(f.path) {
		if !isPlace(element) {
			return element
		}
	}
	return ""
}

// areNumbered reports whether names differ in their digits alone.
func areNumbered(names []string) bool {
	return len(lists.Distinct(names, func(name string) string { return strings.Join(strings.FieldsFunc(name, unicode.IsDigit), "#") })) == 1
}
