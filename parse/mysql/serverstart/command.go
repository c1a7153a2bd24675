package serverstart

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/secret"
	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

const debianOptionFile = "/etc/mysql/my.cnf"

// A Command is the command line of a server.
type Command struct {
	// Sources are the files and links of the host that define it, none if it has no arguments.
	Sources []string

	arguments []argument
}

// An argument is "--name" or "--name=value". It may hold a secret.
type argument struct{ word, file string }

func (a argument) name() string {
	name, _, _ := strings.Cut(a.word[2:], "=")
	return strings.TrimPrefix(strings.ReplaceAll(name, "_", "-"), "loose-")
}

func (a argument) value() string {
	_, value, _ := strings.Cut(a.word, "=")
	return value
}

// selectsFiles reports whether the argument decides which option files and groups are read.
func (a argument) selectsFiles() bool {
	return a.name() == "no-defaults" || strings.HasPrefix(a.name(), "defaults-")
}

// shortOptions are those with a value that mariadbd --help --verbose lists, as far as they matter here.
var shortOptions = map[string]string{"-h": "--datadir", "-b": "--basedir", "-u": "--user", "-P": "--port", "-t": "--tmpdir"}

// ParseCommand reads the words of a command. A value may be the word after its option (MariaDB/server mysys/my_getopt.c).
func ParseCommand(words []string) (c Command) {
	for i, word := range words {
		if long, isShort := shortOptions[word[:min(2, len(word))]]; isShort {
			word = strings.TrimSuffix(long+"="+word[2:], "=")
		}
		if !strings.HasPrefix(word, "--") || word == "--" {
			continue
		}

		if i+1 < len(words) && !strings.Contains(word, "=") && words[i+1] != "" && words[i+1][0] != '-' {
			word += "=" + words[i+1]
		}
		c.add(word, "")
	}
	return c
}

func (c *Command) add(word, file string) { c.arguments = append(c.arguments, argument{word, file}) }

// launchOptions say how one process is launched. A step that runs the server itself must not repeat them.
var launchOptions = []string{
	"wsrep-new-cluster", "wsrep-start-position", "daemonize", "pid-file",

	// Only the wrapper knows these (MariaDB/server scripts/mysqld_safe.sh, parse_arguments).
	"core-file-size", "crash-script", "flush-caches", "group", "ledir", "malloc-lib", "mysqld", "mysqld-version", "nice", "no-auto-restart",
	"no-watch", "nowatch", "numa-interleave", "skip-kill-mysqld", "skip-syslog", "syslog", "syslog-tag", "timezone", "wsrep-urls",
}

func (c *Command) dropLaunchOptions() {
	c.arguments = slices.DeleteFunc(c.arguments, func(a argument) bool { return slices.Contains(launchOptions, a.name()) })
}

// Value returns the last value of an option, whose name is written with hyphens.
func (c Command) Value(name string) (value string, isSet bool) {
	for _, a := range slices.Backward(c.arguments) {
		if a.name() == name {
			return a.value(), true
		}
	}
	return "", false
}

// OptionFiles returns the files that the server reads if they exist, and the one that the command names, which it
// reads last (MariaDB/server mysys/my_default.c, my_search_option_files).
func (c Command) OptionFiles() (usual []string, named string) {
	if _, isSet := c.Value("no-defaults"); isSet {
		return nil, ""
	}
	if only, isSet := c.Value("defaults-file"); isSet {
		return nil, only
	}
	extra, _ := c.Value("defaults-extra-file")
	return []string{"/etc/my.cnf", debianOptionFile}, extra
}

// Groups returns the groups that the server reads. Those with a suffix have no precedence: the order in the files decides.
func (c Command) Groups(flavor optionfile.Flavor) optionfile.Groups { return c.groupsOf(flavor, "") }

func (c Command) groupsOf(flavor optionfile.Flavor, release string) optionfile.Groups {
	groups := optionfile.ServerGroups(flavor, release)
	if suffix, _ := c.Value("defaults-group-suffix"); suffix != "" {
		for _, name := range slices.Clone(groups.Names) {
			groups.Names = append(groups.Names, name+suffix)
		}
	}
	return groups
}

var fileOption = regexp.MustCompile(`^(?:datadir|innodb-(?:data-|undo-dir|log-group-|directories).*|log-bin(?:-index)?|binlog-directory|log-basename|log-tc)$`)

// RedirectsRecovery reports whether a crash recovery without these arguments could open other files than the server does.
func (c Command) RedirectsRecovery() bool {
	return slices.ContainsFunc(c.arguments, func(a argument) bool { return a.selectsFiles() || fileOption.MatchString(a.name()) })
}

// Settings returns the arguments as settings of the group mysqld, without the values that may be secrets.
func (c Command) Settings() (all optionfile.Settings) {
	for _, a := range c.arguments {
		if s, ok := a.setting(); ok && !a.selectsFiles() {
			all = append(all, s)
		}
	}
	return all
}

var optionEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", " ")

func (a argument) setting() (s optionfile.Setting, ok bool) {
	line, value, hasValue := strings.Cut(a.word[2:], "=")
	if hasValue {
		line += `="` + optionEscapes.Replace(value) + `"`
	}

	settings := optionfile.Parse("", []byte("[mysqld]\n"+line+"\n")).Settings
	if len(settings) != 1 {
		return s, false
	}
	s = settings[0]
	s.Span = parse.Span{File: a.file, Field: s.Name}
	return s, true
}

// PublicArguments returns the arguments that reports and bundles may have. Those that the server wants first come first.
func (c Command) PublicArguments() []string {
	var first, rest []string
	for _, a := range c.arguments {
		switch {
		case a.selectsFiles():
			first = append(first, a.word)
		case a.isPublic():
			rest = append(rest, a.word)
		}
	}
	return append(first, rest...)
}

var (
	secretName = regexp.MustCompile(`(?i)pass|pwd|secret|token|auth|credential|\bpin\b`)
	pathValue  = regexp.MustCompile(`^(?:FILE:)?(?:/[\w.@-]+){2,}/?$`)
	plainValue = regexp.MustCompile(`^[\w.,/-]*$`)
)

// isPublic is wider than the rule for option files, because a recovery needs the plugins and the key files of its server.
func (a argument) isPublic() bool {
	name, value := a.name(), a.value()
	s, ok := a.setting()
	switch {
	case secretName.MatchString(name):
		return false
	case pathValue.MatchString(value), strings.Contains(name, "plugin-load"), strings.HasSuffix(name, "-algorithm"):
		return true
	case !ok || secret.Redact(a.word) != a.word:
		return false
	case !s.Redacted:
		return !slices.ContainsFunc(s.Options, func(o optionfile.ProviderOption) bool { return o.Redacted })
	}

	// An unknown name may be a mistyped one of a secret.
	mayNameSecret := func(word string) bool { return !vocabulary.Has(word) || strings.Contains(word, "key") }
	return plainValue.MatchString(value) && !slices.ContainsFunc(strings.Split(name, "-"), mayNameSecret)
}
