package phrase

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestForbiddenStartQuotesNoCompoundCommand(t *testing.T) {
	for _, kind := range []string{"systemd", "docker", "podman", "kolla", "kolla-podman", "kubernetes"} {
		start := recovery.Action{Op: recovery.Start, Host: recovery.NewHost("db1", "mariadb", "data-db-1", kind, ""), Why: "it would bootstrap"}
		commands := recovery.Commands([]recovery.Action{start})
		assert.NotEmpty(t, commands, kind)
		for i := range commands {
			assert.Regexp(t, `^[^;|&]+$`, Forbidden(&commands[i]), kind)
		}
	}
}
