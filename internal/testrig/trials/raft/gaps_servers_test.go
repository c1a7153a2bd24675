//go:build trials

package raft

import (
	"context"
	"errors"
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

// A demoServer is one dqlite-demo. It cannot delete a key.
type demoServer struct {
	*demo
	address string
	client  *http.Client // keeps its connection
}

func newDemoServer(d *demo) demoServer {
	return demoServer{d, d.freeAddresses(1)[0], &http.Client{Transport: &http.Transport{}}}
}

func (s demoServer) home() string     { return filepath.Join(s.dir, "data", s.address) }
func (demoServer) kinds() string      { return "k" }
func (demoServer) saveStorage()       {}
func (demoServer) resetStorage()      {}
func (demoServer) stopOne()           {}
func (demoServer) raftDirs() []string { return []string{"."} }
func (demoServer) query() string      { return "SELECT key, value FROM model" }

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

// put gives one value in eight the size of a Kubernetes object, which needs overflow pages.
func (s demoServer) put(key, value string, _ bool) (ledger, error) {
	if value == "" {
		value = "deleted"
	} else if len(value)%8 == 0 {
		value = strings.Repeat(value, 6000/len(value))
	}

	body, err := s.call(http.MethodPut, key, value)
	if err == nil && body != "done" {
		err = errors.New(body)
	}
	return ledger{key: value}, err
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
