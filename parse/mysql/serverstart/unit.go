package serverstart

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

var (
	unitNames = []string{"mariadb.service", "mysql.service", "mysqld.service"}
	// unitDirs are in the order of their precedence: systemd.unit(5).
	unitDirs = []string{
		"etc/systemd/system", "run/systemd/system", "usr/local/lib/systemd/system", "usr/lib/systemd/system", "lib/systemd/system",
	}
)

// packagedCommand stands for a unit whose drop-ins were copied without it (MariaDB/server support-files/mariadb.service.in).
const packagedCommand = "mariadbd $MYSQLD_OPTS"

// Limits that no real unit comes near.
const (
	maxUnitFile = 64 << 10
	maxSources  = 100
)

// A unit is the [Service] section of a unit with its drop-ins.
type unit struct {
	host     fs.FS
	instance string // the name after the "@", if it has one
	sources  []source

	execStart        string
	variables        environment
	environmentFiles []string
}

// A source is a file that was read, or a link that led to one.
type source struct{ name, text string }

// packageUnit returns the unit that the package installs for its server.
func packageUnit(host fs.FS) *unit {
	u := &unit{host: host, execStart: packagedCommand, variables: environment{}}
	u.load()
	return u
}

// command returns the command of the unit's server. inherited is the environment of systemd itself.
func (u *unit) command(inherited string) Command {
	variables := u.environment(inherited)
	c := ParseCommand(serverWords(u.execStart, variables))
	c.dropLaunchOptions()
	if _, isSet := c.Value("defaults-group-suffix"); !isSet && variables["MYSQL_GROUP_SUFFIX"] != "" {
		c.add("--defaults-group-suffix="+variables["MYSQL_GROUP_SUFFIX"], "") // mysys/my_default.c, get_defaults_options
	}
	if len(c.arguments) == 0 {
		return Command{}
	}

	for _, s := range u.sources {
		c.Sources = append(c.Sources, s.name)
		for i, a := range c.arguments {
			name, _, _ := strings.Cut(a.word, "=")
			if a.file == "" || strings.Contains(s.text, name) {
				c.arguments[i].file = s.name
			}
		}
	}
	return c
}

// load reads the first unit that the host has. The drop-ins of its aliases count too.
func (u *unit) load() {
	var main string
	var names []string
	for _, name := range unitNames {
		file := u.findUnitFile(name)
		if file == "" || main != "" && path.Base(FollowLinks(u.host, file)) != main {
			continue
		}

		names = append(names, name)
		if text := u.read(file); main == "" {
			main = path.Base(FollowLinks(u.host, file))
			u.apply(text)
		}
	}
	if main == "" {
		names = unitNames
	}

	for _, file := range u.findDropIns(names) {
		u.apply(u.read(file))
	}
}

// findUnitFile looks past a mask, which has to be removed before any start.
func (u *unit) findUnitFile(name string) string {
	for _, dir := range unitDirs {
		file := path.Join(dir, name)
		if info, err := fs.Stat(u.host, FollowLinks(u.host, file)); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
			return file
		}
	}
	return ""
}

// findDropIns returns them in the order of their file names. Of several with one name, only the first counts.
func (u *unit) findDropIns(names []string) (files []string) {
	byName := map[string]string{}
	for _, dir := range unitDirs {
		for _, name := range names {
			dropIns := path.Join(dir, name+".d")
			entries, _ := fs.ReadDir(u.host, FollowLinks(u.host, dropIns)) // most do not exist
			for _, e := range entries {
				if path.Ext(e.Name()) == ".conf" && e.Name()[0] != '.' && byName[e.Name()] == "" {
					byName[e.Name()] = path.Join(dropIns, e.Name())
				}
			}
		}
	}

	for _, name := range slices.Sorted(maps.Keys(byName)) {
		files = append(files, byName[name])
	}
	return files
}

// read returns a file without its comments, and with continued lines joined; "" if it cannot be read.
func (u *unit) read(file string) string {
	if len(u.sources) >= maxSources {
		return ""
	}
	target, links := followLinks(u.host, file)
	for _, link := range links {
		u.sources = append(u.sources, source{name: link})
	}
	text, ok := readText(u.host, target, maxUnitFile)
	if !ok {
		return ""
	}

	var joined strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";") {
			continue
		}
		if start, continues := strings.CutSuffix(line, `\`); continues {
			joined.WriteString(start + " ")
		} else {
			joined.WriteString(line + "\n")
		}
	}
	u.sources = append(u.sources, source{target, joined.String()})
	return joined.String()
}

// apply takes the settings of one file. An empty value resets a list.
func (u *unit) apply(text string) {
	section, specifiers := "", strings.NewReplacer("%%", "%", "%i", u.instance, "%I", strings.ReplaceAll(u.instance, "-", "/")) // systemd.unit(5)
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), specifiers.Replace(strings.TrimSpace(value))
		switch {
		case strings.HasPrefix(key, "["):
			section = key
		case section != "[Service]":
		case key == "ExecStart":
			u.execStart = value
		case key == "Environment" && value == "":
			clear(u.variables)
		case key == "Environment":
			u.variables.assign(splitWords(value))
		case key == "EnvironmentFile" && value == "":
			u.environmentFiles = nil
		case key == "EnvironmentFile":
			u.environmentFiles = append(u.environmentFiles, strings.TrimPrefix(value, "-"))
		}
	}
}

// environment returns the variables of the server. Those of files override Environment, wherever it stands: systemd.exec(5).
func (u *unit) environment(inherited string) environment {
	variables := environment{}
	variables.assignLines(strings.ReplaceAll(inherited, "=$'", "='")) // systemctl quotes for bash
	maps.Copy(variables, u.variables)

	for _, pattern := range u.environmentFiles {
		files, _ := fs.Glob(u.host, strings.TrimPrefix(pattern, "/")) // a malformed pattern matches nothing
		if len(files) == 0 {
			files = []string{pattern} // it may be behind a link
		}
		for _, file := range files {
			variables.assignLines(u.read(file))
		}
	}
	return variables
}
