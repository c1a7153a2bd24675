package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// logPieces makes the targets note the size of each piece of the program that they receive.
func (s *mockSite) logPieces(before string) {
	s.write("pieces", "")
	s.mock("head", `echo "$2" >>"$SITE/pieces"; `+before+`; command -p head "$@"`)
}

func TestTheProgramIsCompressedOnASlowLink(t *testing.T) {
	fixtures.FullTier(t)
	s := newMockSite(t, "cowsql", "disk-full-single-node", onOwnHost)
	s.logPieces("sleep 0.3")
	s.mock("gzip", `: >"$SITE/unpacked"; command -p gzip "$@"`)

	_, out := s.collect("--path", "data", "--ssh", s.nodes[0])
	assert.Contains(t, out, "has 1 node")
	assert.Len(t, strings.Fields(s.read("pieces")), 2)
	assert.FileExists(t, filepath.Join(s.dir, "unpacked"))
}

// The mock of ls stands for the owners and permissions, which a temporary directory cannot have.
func TestAnInstalledProgramIsUsedOnlyIfItIsEqualAndProtected(t *testing.T) {
	fixtures.FullTier(t)
	self, err := os.Executable()
	require.NoError(t, err)
	program, err := os.ReadFile(self)
	require.NoError(t, err)

	for name, test := range map[string]struct {
		listing, suffix, sudo string
		isUsed                bool
	}{
		"protected":                   {isUsed: true},
		"another build":               {suffix: "x"},
		"another owner":               {listing: `*/lastwrite) echo -rwxr-xr-x 1 1000 0 ;;`},
		"a writable file":             {listing: `*/lastwrite) echo -rwxrwxr-x+ 1 0 0 ;;`},
		"a writable directory":        {listing: `*/bin) echo drwxr-xrwt 1 0 0 ;;`},
		"a writable root":             {listing: `/) echo drwxrwxr-x 1 0 0 ;;`},
		"a rule of sudo for the copy": {sudo: `case $2 in */bin/lastwrite) exit 1 ;; esac`},
		"no listing":                  {listing: `*) exit 2 ;;`},
	} {
		t.Run(name, func(t *testing.T) {
			s := newMockSite(t, "cowsql", "disk-full-single-node", onOwnHost)
			s.write("bin/lastwrite", string(program)+test.suffix)
			s.mock("ls", "case $2 in "+test.listing+" *) echo drwxr-xr-x 1 0 0 ;; esac")
			s.mock("id", "echo 1000")
			s.mock("sudo", test.sudo)
			s.logPieces("true")

			_, out := s.collect("--path", "data", "--ssh", s.nodes[0])
			assert.Contains(t, out, "has 1 node")
			assert.Equal(t, test.isUsed, s.read("pieces") == "")
			assert.FileExists(t, filepath.Join(s.dir, "bin/lastwrite"), "the agent removes only a program that was sent")
		})
	}
}

// collectAndType runs collect for a person who types an answer, and reports whether that person was asked.
func (s *mockSite) collectAndType(answer string, hosts []string) (wasAsked bool, nodes []collect.Node) {
	keyboard, terminal, err := pty.Open()
	if err != nil {
		s.Skipf("no pseudo-terminal: %v", err)
	}
	defer keyboard.Close()
	defer terminal.Close()
	_, err = io.WriteString(keyboard, answer+"\n")
	require.NoError(s, err)

	var screen bytes.Buffer
	command.Main([]string{"collect", "--out", s.out, "--path", "data", "--ssh", strings.Join(hosts, ",")}, invocation.Env{
		Stdin: terminal, Stdout: &screen, Stderr: &screen, Getenv: func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return 80, true },
	})

	manifest, err := collect.Open(s.out)
	require.NoError(s, err)
	require.NotNil(s, manifest, screen.String())
	return strings.Contains(screen.String(), "[y/N]"), manifest.Nodes()
}

func TestOneCollectionSufficesForARaftRepair(t *testing.T) {
	fixtures.FullTier(t)
	for name, test := range map[string]struct {
		fixture, answer  string
		hosts            int
		isAsked, hasRows bool
	}{
		"consent":         {"closed-segment-checksum-middle", "y", 3, true, true},
		"only Enter":      {"closed-segment-checksum-middle", "", 3, true, false},
		"a lost majority": {"lagging-node-stale", "Yes", 1, true, true},
		"no repair":       {"lagging-node-stale", "y", 3, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newMockSite(t, "cowsql", test.fixture, onOwnHost)
			s.mock("ssh", `case " $* " in *" -G "* | *" -V "*) exit 0 ;; esac; echo login >>"$SITE/logins"`)
			hosts := s.nodes[:min(test.hosts, len(s.nodes))]

			wasAsked, nodes := s.collectAndType(test.answer, hosts)
			assert.Equal(t, test.isAsked, wasAsked)
			assert.Len(t, strings.Fields(s.read("logins")), len(hosts))
			for _, n := range nodes {
				_, err := os.Stat(filepath.Join(s.out, n.DataFile()))
				assert.Equal(t, []bool{test.hasRows, test.hasRows}, []bool{n.Data, err == nil})
			}

			if name == "consent" {
				status, _, stderr := cli.Run(t, "plan", s.out, "-o", filepath.Join(s.dir, "recover.sh"))
				assert.Equal(t, 0, status, stderr)
			}
		})
	}
}
