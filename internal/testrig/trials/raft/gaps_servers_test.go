//go:build trials

package raft

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"
)

// An incusServer stores each key as a profile, with its value both in the description and in a setting.
type incusServer struct{ *site }

func (s incusServer) home() string  { return filepath.Clean(s.first.Path(s.cluster.DatabaseDir())) }
func (incusServer) raftDir() string { return "global" }

func (incusServer) query() string {
	return "SELECT name, iif(description = value, value, 'torn') FROM profiles LEFT JOIN profiles_config ON profile_id = profiles.id"
}

func (s incusServer) start() (log string, isUp bool) {
	const script = `systemctl reset-failed; rm -f /var/log/incus/incusd.log; systemctl start --no-block incus.service
		incus admin waitready --timeout=40 >/dev/null 2>&1 & waiter=$!
		while kill -0 $waiter 2>/dev/null; do
			case $(systemctl show -p ExecMainCode --value incus.service) in 0) sleep 0.2 ;; *) kill $waiter; break ;; esac
		done
		wait $waiter && echo up || cat /var/log/incus/incusd.log || true`
	log, err := s.first.Output(s.Context(), script)
	require.NoError(s, err)
	return log, strings.TrimSpace(log) == "up"
}

func (s incusServer) stop() { s.run(stopUnits) }
func (s incusServer) kill() { s.run(killDaemon) }

func (s incusServer) put(key, value string, exists bool) string {
	profile := map[string]any{"name": key, "description": value, "config": map[string]string{"user.value": value}}
	method, url := http.MethodPost, "/1.0/profiles"
	switch {
	case value == "":
		method, url = http.MethodDelete, url+"/"+key
	case exists:
		method, url = http.MethodPut, url+"/"+key
	}
	require.NoError(s, s.cluster.Request(s.Context(), s.first, method, url, profile, nil))
	return value
}

func (s incusServer) values(ledger) (map[string]string, error) {
	rows, err := s.cluster.SQL(s.Context(), s.first, s.query())
	if err != nil {
		return nil, err
	}
	values := map[string]string{}
	for _, row := range rows[0] {
		values[fmt.Sprint(row[0])] = fmt.Sprint(row[1])
	}
	return values, nil
}

// A demoServer is one dqlite-demo. It cannot delete a key.
type demoServer struct {
	*demo
	address string
	client  *http.Client // keeps its connection
}

func (s demoServer) home() string  { return filepath.Join(s.dir, "data", s.address) }
func (demoServer) raftDir() string { return "." }
func (demoServer) query() string   { return "SELECT key, value FROM model" }

func (s demoServer) start() (log string, isUp bool) {
	output, err := os.Create(filepath.Join(s.dir, "demo.log"))
	require.NoError(s, err)
	defer output.Close()

	api := s.freeAddresses(1)[0]
	cmd := exec.CommandContext(s.Context(), "dqlite-demo", "--dir", "data", "--api", api, "--db", s.address)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.dir, output, output
	require.NoError(s, cmd.Start())
	s.running, s.apis = []*exec.Cmd{cmd}, []string{api}

	for deadline := time.Now().Add(15 * time.Second); !isUp && !hasExited(cmd) && time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		_, err := s.call(http.MethodGet, "ready", "")
		isUp = err == nil
	}
	text, err := os.ReadFile(output.Name())
	require.NoError(s, err)
	return string(text), isUp
}

// hasExited reports whether a process that was not waited for has ended.
func hasExited(cmd *exec.Cmd) bool {
	status, err := os.ReadFile("/proc/" + strconv.Itoa(cmd.Process.Pid) + "/stat")
	return err != nil || strings.Contains(string(status), ") Z ")
}

func (s demoServer) stop() {
	require.NoError(s, s.running[0].Process.Signal(syscall.SIGTERM))
	_ = s.running[0].Wait() // the files show how it ended
	s.running, s.apis = nil, nil
}

func (s demoServer) call(method, key, value string) (string, error) {
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, "http://"+s.apis[0]+"/"+key, strings.NewReader(value))
	if err != nil {
		return "", err
	}
	response, err := s.client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(body)), err
}

func (s demoServer) put(key, value string, _ bool) string {
	if value == "" {
		value = "deleted"
	}
	body, err := s.call(http.MethodPut, key, value)
	require.NoError(s, err)
	require.Equal(s, "done", body)
	return value
}

func (s demoServer) values(keys ledger) (map[string]string, error) {
	values := map[string]string{}
	for key := range keys {
		body, err := s.call(http.MethodGet, key, "")
		switch {
		case err != nil:
			return nil, err
		case !strings.HasPrefix(body, "Error:"):
			values[key] = body
		case !strings.Contains(body, "no rows"):
			return nil, errors.New(body)
		}
	}
	return values, nil
}
