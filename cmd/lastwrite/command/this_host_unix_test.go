//go:build unix

package command

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// hostWith returns the environment of a user with sudo on the host web1, whose Incus has the directory of a node.
func hostWith(t *testing.T, node string) invocation.Env {
	t.Helper()
	env := testEnv(t)
	env.Root = t.TempDir()
	env.Getenv = func(name string) string { return map[string]string{"SUDO_USER": "ops"}[name] }

	for _, dir := range []string{"etc", "var/lib"} {
		require.NoError(t, os.MkdirAll(filepath.Join(env.Root, dir), 0o755))
	}
	require.NoError(t, os.WriteFile(filepath.Join(env.Root, "etc/hostname"), []byte("web1.example.org\n"), 0o644))
	if node != "" {
		fixtures.CopyTo(t, filepath.Join(env.Root, "var/lib/incus"), node)
	}
	t.Chdir(t.TempDir())
	return env
}

func TestThisHost(t *testing.T) {
	env := hostWith(t, damagedIncus(t))

	page, status := typeLine(t, env, "analyze")
	require.Equal(t, invocation.ExitFindings, status, page)
	assert.Contains(t, page, "web1")
	assert.NotContains(t, page, "--live-ok")
	require.Equal(t, []string{"sudo lastwrite plan -o recover.sh"}, suggestedLines(page, "plan"))

	screen, status := typeLine(t, env, "plan -o recover.sh")
	require.Equal(t, invocation.ExitOK, status, screen)
	assert.Contains(t, screen, "\n  sudo sh recover.sh\n")
	assert.NotContains(t, screen, "copy it to")

	script, err := os.ReadFile("recover.sh")
	require.NoError(t, err)
	assert.Regexp(t, `planned_here='?yes`, string(script))
}

func TestThisHostHasNoServer(t *testing.T) {
	screen, status := typeLine(t, hostWith(t, ""), "analyze")
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, screen, "a path is missing")
}
