package command

import (
	"cmp"
	_ "embed"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// release is the one source of the version number. The Makefile reads the same file for the names of the packages.
//
//go:embed VERSION
var release string

// version and commit can be set by the linker, as for a distribution's own build:
//
//	-ldflags "-X github.com/lastwrite/lastwrite/cmd/lastwrite/command.version=1.2.3-4"
//
// Without commit, the build information of the Go toolchain speaks.
var version, commit string

// A build is what is known of the program's own making.
type build struct {
	version string
	commit  string    // "" if not known
	time    time.Time // of the commit, zero if not known
}

func thisBuild() build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return buildOf(info)
}

// pseudoVersion matches the version of a commit without a tag. A build from the module cache has no other record of its commit.
var pseudoVersion = regexp.MustCompile(`[.-][0-9]{14}-([0-9a-f]{12})$`)

func buildOf(info *debug.BuildInfo) build {
	noted := map[string]string{}
	for _, s := range info.Settings {
		noted[s.Key] = s.Value
	}
	b := build{version: cmp.Or(version, strings.TrimSpace(release)), commit: cmp.Or(commit, noted["vcs.revision"])}
	if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil {
		b.commit = cmp.Or(b.commit, m[1])
	}
	b.time, _ = time.Parse(time.RFC3339, noted["vcs.time"])
	if noted["vcs.modified"] == "true" && commit == "" {
		b.commit += " with changes"
	}
	return b
}

// Version is the version number of the program.
func Version() string { return thisBuild().version }

func newVersion(env Env) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print version, commit, Go version and platform",
		Args:  exactly(0, "no argument"),
		Run: func(*cobra.Command, []string) {
			b := thisBuild()
			fmt.Fprintln(env.Stdout, "lastwrite", b.version)
			if b.commit != "" {
				fmt.Fprintln(env.Stdout, "commit", b.commit)
			}
			fmt.Fprintf(env.Stdout, "%s %s/%s\n", runtime.Version(), runtime.GOOS, runtime.GOARCH)
		},
	}
}
