package hostfacts

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestKeptDirectoriesAreNamed(t *testing.T) {
	r := &reader{Machine: Machine{Root: fstest.MapFS{"db/mysql.before-recovery/ibdata1": {}, "db/mysql/ibdata1": {}}}}
	assert.Equal(t, []string{"/db/mysql.before-recovery"}, r.setAsideDirectories("/db/mysql"))
}

func TestRefusedLoginIsRepeatedWithTheOptionFile(t *testing.T) {
	t.Setenv("HOME", "/root")
	client := func(_ context.Context, argv ...string) ([]byte, error) {
		if argv[1] != "--defaults-file=/root/.my.cnf" {
			return nil, errors.New("mariadb: ERROR 1045 (28000): Access denied")
		}
		assert.Subset(t, argv, []string{"--host=localhost", "--protocol=socket"})
		return []byte("wsrep_cluster_status\tPrimary\n"), nil
	}

	for file, isAnswered := range map[string]bool{"root/.my.cnf": true, "etc/my.cnf": false} {
		r := &reader{Machine: Machine{Root: fstest.MapFS{file: {}}, Run: client}}
		r.askGalera(t.Context(), replyWait, []string{"--protocol=socket"})
		assert.Equal(t, isAnswered, r.facts.Reply != nil, file)
	}
}

func TestAWarningDoesNotHideARefusedLogin(t *testing.T) {
	fixtures.Linux(t)
	home := t.TempDir()
	const client = `#!/bin/sh
case "$*" in
--no-defaults*) printf 'WARNING: option --ssl-verify-server-cert is disabled\nERROR 1045 (42000): Access denied\n' >&2; exit 1 ;;
*--skip-ssl) echo answer ;;
*) echo 'ERROR 2026 (HY000): TLS/SSL error' >&2; exit 1 ;;
esac
`
	require.NoError(t, os.WriteFile(filepath.Join(home, "mariadb"), []byte(client), 0o700))
	t.Setenv("PATH", home)
	t.Setenv("HOME", home)

	r := &reader{Machine: Local()}
	_, err := r.runStatement(t.Context(), manticoreStatus, nil)
	require.ErrorContains(t, err, "ERROR 1045")

	require.NoError(t, os.WriteFile(filepath.Join(home, ".my.cnf"), nil, 0o600))
	out, err := r.runStatement(t.Context(), manticoreStatus, nil)
	require.NoError(t, err)
	assert.Equal(t, "answer\n", string(out))
}
