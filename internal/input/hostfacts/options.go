package hostfacts

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// serverPrograms are where the packages of MariaDB install the server.
var serverPrograms = []string{"usr/sbin/mariadbd", "usr/libexec/mariadbd"}

// The errors of MariaDB mysys/my_getopt.c, and of sql/mysqld.cc init_common_variables.
var (
	unknownOption   = regexp.MustCompile(`\[ERROR\] \S+ (?:unknown variable '|(?:unknown|ambiguous) option '--)([\w-]+)`)
	invalidValue    = regexp.MustCompile(`\[ERROR\] \S+ (?:Error while setting value '.*' to '|option '--)([\w-]+)'(?:\n| requires)`)
	invalidCharsets = regexp.MustCompile(`Character set '.*' is not a compiled|Unknown collation|COLLATION '.*' is not valid`)
)

// checkOptions lets the server's own program judge its options, and looks for the files that they name. Call it after readUnit.
func (r *reader) checkOptions(ctx context.Context) {
	program := lists.First(serverPrograms, r.exists)
	if r.Product != "mariadb" || r.facts.Manager == nil || program == "" {
		return
	}

	// Without arguments, the program reads the usual files and groups. Those must be the server's.
	start := r.resolveStart("")
	_, namedFile := start.Command.OptionFiles()
	settings := start.ServerSettings()
	base, hasBase := settings.Last("basedir")
	isElsewhere := hasBase && path.Clean(base.Value) != "/usr"
	if !start.IsComplete || start.Instance != "" || namedFile != "" || isElsewhere {
		return
	}

	plugins, areAllFound := r.installedPlugins()
	if !areAllFound { // the program would call their options unknown
		return
	}

	// With --help, the server opens no log, no engine and no provider. It only creates a test file in its data directory, and reads
	// mysql.plugin there (traced with MariaDB 10.11). So it gets a directory in which nothing can be created, and the plugins by name.
	argv := []string{"sh", "-c", `exec "$@" 2>&1 >/dev/null`, "sh", "/" + program, "--help", "--verbose", "--datadir=/proc"}

	// The options can put the index of the binary log and Aria's control file elsewhere, where the running server has them open.
	argv = append(argv, "--skip-log-bin", "--skip-grant-tables", "--aria-log-dir-path=/proc")
	if user := r.facts.Manager.Settings["User"]; user != "" { // root is not to load the libraries
		argv = append(argv, "--user="+user)
	}
	for _, library := range plugins {
		argv = append(argv, "--plugin-load-add="+library)
	}

	out, err := r.Run(ctx, argv...)
	check := refusedOptions(string(out), settings)
	if len(check.Unknown)+len(check.Invalid) == 0 && r.failed("the server's check of its options", err) {
		return
	}
	check.MissingFiles = r.missingFiles(start)
	r.facts.OptionCheck = check
}

func (r *reader) exists(name string) bool {
	_, err := fs.Stat(r.Root, name)
	return err == nil
}

var (
	pluginLibrary = regexp.MustCompile(`\w+\.so`)
	mappedPlugin  = regexp.MustCompile(`(?m)/plugin/(\w+\.so)(?: \(deleted\))?$`)
)

// installedPlugins returns the libraries of INSTALL PLUGIN, whose options the program would not know otherwise.
func (r *reader) installedPlugins() (libraries []string, areAllFound bool) {
	files, _ := fs.Glob(r.Root, "usr/lib*/m*/plugin/*.so") // the pattern is well formed
	available := lists.Map(files, path.Base)

	for _, name := range []string{"mysql/plugin.MAD", "mysql/plugin.MYD"} {
		rows, _ := fs.ReadFile(r.Root, path.Join(strings.TrimPrefix(r.Dir, "/"), name)) // a server has only one of them

		// Nothing separates the name of a plugin from that of its library.
		for _, text := range pluginLibrary.FindAllString(string(rows), -1) {
			named := lists.Where(available, func(library string) bool { return strings.HasSuffix(text, library) })
			if len(named) == 0 {
				return nil, false
			}
			libraries = append(libraries, named...)
		}
	}

	// Aria writes a new row to its file only at a later checkpoint.
	for _, pid := range r.PIDs {
		for _, match := range mappedPlugin.FindAllStringSubmatch(r.procFile(pid, "maps"), -1) {
			libraries = append(libraries, match[1])
		}
	}

	slices.Sort(libraries)
	return slices.Compact(libraries), true
}

// refusedOptions reads the errors of the program. It keeps only the names of settings: a message can also quote a secret.
func refusedOptions(output string, settings optionfile.Settings) *nodestate.OptionCheck {
	namesIn := func(pattern *regexp.Regexp) (names []string) {
		for _, match := range pattern.FindAllStringSubmatch(output, -1) {
			s, isSet := settings.Last(match[1])
			if isSet && s.HasOpenName() && !slices.Contains(names, s.Name) {
				names = append(names, s.Name)
			}
		}
		return names
	}

	check := &nodestate.OptionCheck{Unknown: namesIn(unknownOption), Invalid: namesIn(invalidValue)}
	if message := invalidCharsets.FindString(output); message != "" {
		name := "collation_server"
		if strings.HasPrefix(message, "Character set") {
			name = "character_set_server"
		}
		check.Invalid = append(check.Invalid, name)
	}
	return check
}

// missingFiles returns the options that name a file or a directory without which the server aborts, and which does not exist.
func (r *reader) missingFiles(start serverstart.Start) (options []string) {
	settings := start.ServerSettings()
	server, _ := optionfile.NewServer(settings) // the analysis reports the damage
	provider, _ := settings.Last("wsrep_provider")

	for name, file := range map[string]string{
		"wsrep_provider": provider.Value, "socket.ssl_cert": server.Provider.SSLCert.V, "log_bin": server.BinlogDir().V,
	} {
		if !path.IsAbs(file) {
			continue
		}
		if _, err := fs.Stat(r.Root, path.Clean(file)[1:]); errors.Is(err, fs.ErrNotExist) {
			options = append(options, name)
		}
	}
	slices.Sort(options)
	return options
}
