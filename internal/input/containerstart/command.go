package containerstart

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

const (
	bitnamiScripts     = "/opt/bitnami/scripts/mariadb-galera"
	bitnamiConf        = "/opt/bitnami/mariadb/conf"
	bitnamiMountedConf = "/bitnami/conf"
	officialEntrypoint = "docker-entrypoint.sh"
)

// A command is the command of a container, without the shell around it.
type command struct {
	words  []string // nil if script is set
	script string   // that does more than run one program
}

var (
	shellOption  = regexp.MustCompile(`^-[a-z]*c[a-z]*$`)
	shellSyntax  = regexp.MustCompile("[\n;&|$`'\"<>#]")
	joinsLines   = strings.NewReplacer("\\\n", " ")
	clusterWords = regexp.MustCompile(`gcomm|wsrep.cluster.address|wsrep.new.cluster`)
)

func parseCommand(argv []string) command {
	at := slices.IndexFunc(argv, func(word string) bool { return slices.Contains([]string{"sh", "bash", "dash"}, path.Base(word)) })
	if at < 0 || at+2 >= len(argv) || !shellOption.MatchString(argv[at+1]) {
		return command{words: argv}
	}
	script := strings.TrimSpace(joinsLines.Replace(argv[at+2]))
	if shellSyntax.MatchString(script) {
		return command{script: script}
	}
	return command{words: strings.Fields(strings.TrimPrefix(script, "exec "))}
}

// programs returns the words before the first option.
func (c command) programs() []string {
	if at := slices.IndexFunc(c.words, func(word string) bool { return strings.HasPrefix(word, "-") }); at >= 0 {
		return c.words[:at]
	}
	return c.words
}

// isStandard reports whether the command runs only the server, and entrypoints that are modelled here. image may be nil.
func (c command) isStandard(image fs.FS) bool {
	isKnown := func(program string) bool {
		if path.Base(program) != officialEntrypoint || image == nil {
			return slices.Contains([]string{"mariadbd", "mysqld", officialEntrypoint}, path.Base(program)) || path.Dir(program) == bitnamiScripts
		}
		// The official one sets no option of a cluster (MariaDB/mariadb-docker docker-entrypoint.sh). A site's own may have its name.
		if !path.IsAbs(program) {
			program = "/usr/local/bin/" + officialEntrypoint
		}
		text, err := fs.ReadFile(image, path.Clean(program)[1:])
		return err == nil && !clusterWords.Match(text)
	}
	programs := c.programs()
	return len(programs) > 0 && !slices.ContainsFunc(programs, func(program string) bool { return !isKnown(program) })
}

// server returns the arguments of the server.
func (c command) server() serverstart.Command { return serverstart.ParseCommand(c.words) }

// chartBootstrap matches what galera.bootstrap.forceBootstrap adds to the script of Bitnami's chart
// (bitnami/charts bitnami/mariadb-galera/templates/statefulset.yaml).
var chartBootstrap = regexp.MustCompile(`-eq "?(\d+)"? *\]+; *then\s+export ` + nodestate.BitnamiBootstrap + `=yes\s`)

// bootstrapsPod reports whether the script makes the pod with that ordinal bootstrap.
func (c command) bootstrapsPod(ordinal int) bool {
	match := chartBootstrap.FindStringSubmatch(c.script)
	return match != nil && match[1] == strconv.Itoa(ordinal)
}
