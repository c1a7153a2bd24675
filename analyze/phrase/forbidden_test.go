package phrase

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestForbiddenStartQuotesNoCompoundCommand(t *testing.T) {
	for _, kind := range []string{"systemd", "docker", "podman", "kolla", "kolla-podman", "kubernetes"} {
		for _, dir := range []string{"data-db-1", "db1", "volumes/db1/_data"} {
			start := recovery.Action{Op: recovery.Start, Host: recovery.NewHost("db1", "mariadb", dir, kind, ""), Why: "it would bootstrap"}
			commands := recovery.Commands([]recovery.Action{start})
			assert.NotEmpty(t, commands, kind)
			for i := range commands {
				assert.Regexp(t, `^[^;|&]+$`, Forbidden(&commands[i]), kind)
			}
		}
	}
}
