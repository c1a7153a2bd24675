package invocation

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
//	-ldflags "-X github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation.version=1.2.3-4"
//
// Without commit, the build information of the Go toolchain speaks.
var version, commit string

// A Build is what is known of the program's own making.
type Build struct {
	Version string
	Commit  string    // "" if not known
	Time    time.Time // of the commit, zero if not known
}

func ThisBuild() Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return BuildOf(info)
}

// pseudoVersion matches the version of a commit without a tag. A build from the module cache has no other record of its commit.
var pseudoVersion = regexp.MustCompile(`[.-][0-9]{14}-([0-9a-f]{12})$`)

func BuildOf(info *debug.BuildInfo) Build {
	noted := map[string]string{}
	for _, s := range info.Settings {
		noted[s.Key] = s.Value
	}
	b := Build{Version: cmp.Or(version, strings.TrimSpace(release)), Commit: cmp.Or(commit, noted["vcs.revision"])}
	if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil {
		b.Commit = cmp.Or(b.Commit, m[1])
	}
	b.Time, _ = time.Parse(time.RFC3339, noted["vcs.time"])
	if noted["vcs.modified"] == "true" && commit == "" {
		b.Commit += " with changes"
	}
	return b
}

// Version is the version number of the program.
func Version() string { return ThisBuild().Version }

func NewVersion(env Env) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print version, commit, Go version and platform",
		Args:  Exactly(0, "no argument"),
		Run: func(*cobra.Command, []string) {
			b := ThisBuild()
			fmt.Fprintln(env.Stdout, "lastwrite", b.Version)
			if b.Commit != "" {
				fmt.Fprintln(env.Stdout, "commit", b.Commit)
			}
			fmt.Fprintf(env.Stdout, "%s %s/%s\n", runtime.Version(), runtime.GOOS, runtime.GOARCH)
		},
	}
}
