package serverstart

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// An instance is a unit such as mariadb@a, which runs a further server from the template of the package.
type instance struct {
	name string // of the unit, without ".service"
	link string // by which a boot starts it, "" if it is not enabled
}

// maxInstances is a limit that no real host comes near.
const maxInstances = 64

var (
	instanceUnit  = regexp.MustCompile(`^((?:mariadb|mysqld?)@[\w.-]+)\.service(?:\.d)?$`)
	instanceGroup = regexp.MustCompile(`^(?:mysqld|server|mariadbd?|galera)([.@])([\w.-]+)$`)
)

// findInstances returns the instances that are enabled, or have a unit file, a drop-in or a group of options.
// The template alone shows none: every package installs it.
func findInstances(host fs.FS, settings optionfile.Settings) (all []instance) {
	for _, pattern := range []string{"etc/systemd/system/*.wants/*@*", "etc/systemd/system/*@*"} {
		files, _ := fs.Glob(host, pattern) // the patterns are valid
		for _, file := range files {
			if m := instanceUnit.FindStringSubmatch(path.Base(file)); m != nil {
				all = append(all, instance{name: m[1]})
				if strings.HasSuffix(path.Dir(file), ".wants") {
					all[len(all)-1].link = file
				}
			}
		}
	}
	for _, s := range settings {
		switch m := instanceGroup.FindStringSubmatch(s.Group); {
		case m == nil:
		case m[1] == ".":
			all = append(all, instance{name: "mariadb@" + m[2]})
		default:
			all = append(all, instance{name: "mysqld@" + m[2]})
		}
	}

	// That one starts the package's own server: Percona bootstraps with it, and MariaDB's only prints a hint.
	all = slices.DeleteFunc(all, func(i instance) bool { return i.suffix() == "bootstrap" })

	// The first mention of each stays: only a link shows that it is enabled, and a group does not name the template.
	slices.SortStableFunc(all, func(a, b instance) int { return strings.Compare(a.suffix(), b.suffix()) })
	all = slices.CompactFunc(all, func(a, b instance) bool { return a.suffix() == b.suffix() })
	return all[:min(len(all), maxInstances)]
}

func (i instance) suffix() string {
	_, suffix, _ := strings.Cut(i.name, "@")
	return suffix
}

// unit returns the instance's unit. Its settings so far stand for a template that was not copied
// (MariaDB/server support-files/mariadb@.service.in; MySQL manual, "Configuring Multiple MySQL Instances Using systemd").
func (i instance) unit(host fs.FS) *unit {
	template, _, _ := strings.Cut(i.name, "@")
	u := &unit{host: host, instance: i.suffix(), execStart: "mysqld --defaults-group-suffix=@" + i.suffix() + " $MYSQLD_OPTS", variables: environment{}}
	if template == "mariadb" {
		u.execStart = "mariadbd $MYSQLD_MULTI_INSTANCE $MYSQLD_OPTS"
		u.variables["MYSQLD_MULTI_INSTANCE"] = "--defaults-group-suffix=." + i.suffix()
	}

	names := []string{i.name + ".service", template + "@.service"}
	if file := lists.First(lists.Map(names, u.findUnitFile), func(file string) bool { return file != "" }); file != "" {
		u.apply(u.read(file))
	}
	for _, file := range u.findDropIns(names) {
		u.apply(u.read(file))
	}
	return u
}

func (i instance) resolve(host fs.FS, search Search) Start {
	s := newStart(host, search)
	s.Command, s.Instance = i.unit(host).command(search.Environment), i.name
	if i.link != "" {
		s.Command.Sources = append(s.Command.Sources, i.link)
	}
	s.readOptionFiles(host, search)
	s.Settings = append(s.Settings, s.Command.Settings()...)
	return s
}

// selectInstance returns the start of the server that has the directory of the search. own is that of the package's unit.
func selectInstance(host fs.FS, search Search, own Start) Start {
	instances := findInstances(host, own.Settings)
	if len(instances) == 0 {
		return own
	}

	// Of several servers with one directory, the enabled one counts, and then the package's.
	var enabled, disabled []Start
	for _, i := range instances {
		if i.link != "" {
			enabled = append(enabled, i.resolve(host, search))
		} else {
			disabled = append(disabled, i.resolve(host, search))
		}
	}
	isOwnEnabled := slices.ContainsFunc(unitNames, func(name string) bool {
		links, _ := fs.Glob(host, "etc/systemd/system/*.wants/"+name) // the pattern is valid
		return len(links) > 0
	})
	candidates := slices.Concat(enabled, []Start{own}, disabled)
	if isOwnEnabled {
		candidates = slices.Concat([]Start{own}, enabled, disabled)
	}

	data := FollowLinks(host, search.Data)
	origin := path.Join("/", cmp.Or(strings.ReplaceAll(search.Origin, `\`, "/"), data))
	for _, matches := range []func(dir string) bool{
		func(dir string) bool { return dir == data },
		func(dir string) bool { return strings.HasSuffix(origin, "/"+dir) },
		func(dir string) bool {
			return strings.HasPrefix(data, dir+".") || strings.HasPrefix(origin, "/"+dir+".")
		}, // it was renamed
		func(dir string) bool { return path.Base(dir) == path.Base(origin) }, // it was copied without its path
	} {
		for _, s := range candidates {
			if dir, _ := s.DataDir(); matches(FollowLinks(host, dir)) {
				return s
			}
		}
	}

	if !isOwnEnabled {
		own.PossibleInstances = lists.Map(enabled, func(s Start) string { return s.Instance })
	}
	return own
}

// Instances returns the starts of all instances of a host.
func Instances(host fs.FS) []Start {
	return lists.Map(findInstances(host, Resolve(host, Search{}).Settings), func(i instance) Start { return i.resolve(host, Search{}) })
}

// InstanceDataDirs returns the data directories that the options of a host's instances name.
func InstanceDataDirs(host fs.FS) (dirs []string) {
	for _, s := range Instances(host) {
		if dir, isNamed := s.DataDir(); isNamed {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
