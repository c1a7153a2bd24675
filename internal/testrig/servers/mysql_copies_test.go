package servers

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// TestCopiedTablespaces leaves copies in the data directory of a crashed MySQL. The server must refuse exactly
// the directories for which the steps rename something, and start after those renames.
func TestCopiedTablespaces(t *testing.T) {
	s, data := newMySQLServer(t)
	s.crash(data)
	appendPosition(t, data, 1000)
	state := fmt.Sprintf("# GALERA saved state\nversion: 2.1\nuuid:    %x-0000-0000-0000-000000000000\nseqno:   -1\nsafe_to_bootstrap: 0\n", mysqlGroup[:4])
	require.NoError(t, os.WriteFile(filepath.Join(data, "grastate.dat"), []byte(state), 0o644))

	rename := regexp.MustCompile(`mv -n?T \S+\s+(\\\s+)?\S+( \+%s\))?`)
	for _, copying := range []string{
		"true", "cp -a d .hidden", "cp -a d/t.ibd d/t.ibd.bak",
		"cp -a d c_bak", "cp -a d/t.ibd d/a_copy.ibd", "mkdir old && cp -a d mysql mysql.ibd undo_00? old", "mkdir old && cp -a undo_001 old",
	} {
		dir := filepath.Join(s.dir, "n1")
		require.NoError(t, realserver.CopyDir(t.Context(), data, dir))
		inDir := func(line string) {
			out, err := exec.Command("sh", "-c", "cd "+dir+" && "+line).CombinedOutput()
			require.NoError(t, err, "%s: %s", line, out)
		}
		inDir(copying)

		_, steps, _ := cli.Run(t, "analyze", dir, "--steps")
		renames := rename.FindAllString(string(steps), -1)
		if len(renames) > 0 {
			log, err := s.command(dir).CombinedOutput()
			require.Error(t, err, copying)
			assert.Contains(t, string(log), "Multiple files found", copying)
		}
		t.Log(copying, renames)

		for _, line := range renames {
			inDir(line)
		}
		server := s.start(dir)
		require.NoError(t, s.sql("SELECT COUNT(*) FROM d.t; SHUTDOWN"), copying)
		require.NoError(t, server.Wait())
		require.NoError(t, os.RemoveAll(dir))
	}
}
