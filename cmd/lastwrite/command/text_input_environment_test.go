package command_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHintsFitTheEnvironmentOfAText(t *testing.T) {
	const (
		galera = "2026-03-01  4:00:01 0 [ERROR] WSREP: the moon is full\n"
		dqlite = "Mar 01 04:00:02 h microk8s.daemon-k8s-dqlite[5]: level=error msg=\"the moon is full\"\n"
	)
	for _, tt := range []struct{ text, log, collect string }{
		{galera, "journalctl", "--ssh"},
		{"$ kubectl logs db-0\n" + galera, "kubectl logs POD", "--kubernetes"},
		{"We use docker compose.\n\n" + galera, "docker logs CONTAINER", "--docker"},
		{"$ podman logs db\n" + galera, "podman logs CONTAINER", "--podman"},
		{"kubectl hangs.\n\n" + dqlite, "journalctl", "--ssh"},
	} {
		screen, _ := analyzeFiles(t, map[string]string{"ticket.txt": tt.text})
		assert.Contains(t, screen, tt.log)
		assert.Contains(t, screen, "lastwrite collect "+tt.collect)

		page, _, _ := pipe(t, tt.text, "explain", "-")
		assert.Contains(t, page, tt.log)
	}
}

func TestRoutineNotesAskForTheLog(t *testing.T) {
	const note = "2026-03-01 04:00:01 0 [Note] WSREP: State transfer required: "
	for _, text := range []string{note, strings.Repeat("Our shop is slow. ", 20) + note} {
		page, _, _ := pipe(t, text, "explain", "-")

		assert.Contains(t, strings.Join(strings.Fields(page), " "), "| lastwrite analyze -")
		assert.NotContains(t, page, "Our shop")
	}
}
