package handback_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// A storedWorkload is the SQL of a file in fixtures/replay, by the marker before it. The README there describes them.
type storedWorkload map[string]string

func readStoredWorkload(t *testing.T, file string) (storedWorkload, realserver.Options) {
	w, part := storedWorkload{}, "SETUP"
	options := realserver.Options{Settings: map[string]string{}}
	for line := range strings.Lines(read(t, file)) {
		switch comment, isComment := strings.CutPrefix(strings.TrimSpace(line), "-- "); {
		case isComment && slices.Contains([]string{"LOST", "RESUME", "KEPT", "LATER", "EXPECT"}, comment):
			part = comment
		case isComment && strings.HasPrefix(comment, "OPTIONS "):
			for _, option := range strings.Fields(comment)[1:] {
				name, value, _ := strings.Cut(strings.TrimPrefix(option, "--"), "=")
				options.Settings[name] = value
			}
		default:
			w[part] += line
		}
	}
	require.NotEmpty(t, w["LOST"])
	return w, options
}

func TestStoredWorkloads(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	files, err := filepath.Glob("../../../fixtures/replay/*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, files)

	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".sql"), func(t *testing.T) {
			w, options := readStoredWorkload(t, file)
			s := newStage(t, options)
			want, selections := w.diverge(s)

			// A row event has only whole seconds. If replay.binlog is applied within the second of the original write, a cascade's
			// history row can get a later time than it had (measured with MariaDB 10.11).
			time.Sleep(time.Second)

			scripts := map[string][]string{}
			for i, selection := range selections {
				out := "out" + strconv.Itoa(i)
				args := []string{"extract", s.path("lost"), s.path("kept"), "--node", "lost", "--not-in", "kept", "--out", s.path(out)}
				status, _, stderr := cli.Run(t, append(args, selection...)...)
				require.Contains(t, []int{0, 1}, status, stderr)
				for form, script := range s.forms(out, "lost", "kept", selection...) {
					scripts[form] = append(scripts[form], script)
				}
			}

			w.replay(s, "replay.sql", scripts["replay.sql"], want)
			if w["LATER"] == "" { // row events cannot notice a later write
				w.replay(s, "replay.binlog", scripts["replay.binlog"], want, "--binary-mode")
			}
		})
	}
}

// diverge saves the directories "lost" and "kept". It returns the content of the first, and the flags of each extraction.
func (w storedWorkload) diverge(s *stage) (content []string, selections [][]string) {
	s.start("")
	s.sql("CREATE DATABASE app CHARACTER SET utf8mb4")
	s.inApp(w["SETUP"])
	s.save("shared")

	s.start("shared")
	s.inApp(w["LOST"])
	selections = [][]string{nil}
	if w["RESUME"] != "" {
		status, err := s.node.Status(s.Context())
		require.NoError(s, err)
		last := int(status.LastCommitted())
		selections = [][]string{{"--to", strconv.Itoa(last)}, {"--from", strconv.Itoa(last + 1)}}
		s.inApp(w["RESUME"])
	}
	content = s.content()
	s.save("lost")

	if w["KEPT"] == "" {
		require.NoError(s, realserver.CopyDir(s.Context(), s.path("shared"), s.path("kept")))
	} else {
		s.start("shared")
		s.inApp(w["KEPT"])
		s.save("kept")
	}
	return content, selections
}

func (w storedWorkload) replay(s *stage, form string, scripts, want []string, clientFlags ...string) {
	s.start("kept")
	s.inApp(w["LATER"])
	for _, script := range scripts {
		if out, err := s.client(script, clientFlags...); err != nil {
			require.NotEmpty(s, w["LATER"], "%s may only stop at a later write: %s", form, out)
			break
		}
	}

	if w["EXPECT"] != "" {
		assert.Empty(s, s.inApp(w["EXPECT"]), form)
	} else {
		assert.Equal(s, want, s.content(), form)
	}
}

func (s *stage) client(script string, flags ...string) (string, error) {
	args := slices.Concat(s.node.Client(), []string{"--default-character-set=utf8mb4"}, flags)
	cmd := exec.CommandContext(s.Context(), args[0], args[1:]...)
	cmd.Stdin = strings.NewReader(script)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (s *stage) inApp(statements string) string {
	out, err := s.client(statements, "--comments", "app")
	require.NoError(s, err, out)
	return out
}

// content returns the rows, checksums, definitions and accounts, as sorted lines.
func (s *stage) content() []string {
	const own = " NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema');"
	script := "SELECT 'routine', db, name, definer, body FROM mysql.proc WHERE db" + own +
		"SELECT 'trigger', trigger_name, definer, action_statement FROM information_schema.triggers WHERE trigger_schema" + own +
		"SELECT 'view', table_name, definer, view_definition FROM information_schema.views WHERE table_schema" + own +
		"SELECT 'event', db, name, definer, body FROM mysql.event;" +
		"SELECT 'account', user, host, plugin, authentication_string FROM mysql.user;" +
		"SELECT 'role', user, host, role, admin_option FROM mysql.roles_mapping;"

	tables := s.inApp("SELECT CONCAT('`', table_schema, '`.`', table_name, '`') FROM information_schema.tables WHERE table_type <> 'VIEW' AND table_schema" + own)
	queries := regexp.MustCompile(`.+`).ReplaceAllString(tables, "SELECT '$0', t.* FROM $0 t; CHECKSUM TABLE $0; SHOW CREATE TABLE $0;")
	text := regexp.MustCompile(` AUTO_INCREMENT=\d+`).ReplaceAllString(s.inApp(script+queries), "")
	return slices.Sorted(strings.Lines(text))
}
