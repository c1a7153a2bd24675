package collect

import (
	"bytes"
	"context"
	"maps"
	"os/exec"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A Container is what the engine or Kubernetes reports of a server's container. The agent runs
// in another one, which sees neither its processes nor its log.
type Container struct {
	Running    bool   `json:"running"`
	Restarting bool   `json:"restarting"` // it waits for its next automatic start
	Restarts   int    `json:"restarts"`
	OOMKilled  bool   `json:"oom_killed"` // the last time that it ended
	Log        []byte `json:"log"`        // its end; the bundle keeps only an excerpt

	Error      string            `json:"error"`        // of the engine or the kubelet
	Settings   map[string]string `json:"settings"`     // as in nodestate.Manager; "" is not set
	IsReadOnly bool              `json:"is_read_only"` // its mounts of the data are

	Reply *nodestate.Reply `json:"reply"` // of its server, nil without one

	Holds      []nodestate.Hold `json:"holds"`
	Recoveries Recoveries       `json:"recoveries"`
	// HasImageZone says that nothing overrides the time zone of the image, which the agent has too.
	HasImageZone bool `json:"has_image_zone"`

	Definition *containerstart.Definition `json:"definition"`
}

// ContainerLog is the name of a container's log in evidence.
const ContainerLog = "container log"

// Limits of a container's log, of which the end is read.
const (
	logLines = "20000"
	maxLog   = 4 << 20
	logWait  = 20 * time.Second
)

// Observe adds the container to what the agent sees of the server. A container can run without
// its server, so a reply or the log has to show one.
func (c *Container) Observe(h analyze.Host) analyze.Host {
	if run, err := startlog.ReadLastRun(bytes.NewReader(c.Log), int64(len(c.Log))); err == nil && run.State != startlog.UnknownState {
		h.Running = h.Running || c.Running && !c.Restarting
	}
	h.Running = h.Running || c.Reply != nil
	h.Stopped, h.Logs = !h.Running && !c.Running, map[string][]byte{ContainerLog: c.Log}
	h.Facts = &nodestate.Facts{Manager: c.manager(), Unknown: []string{"processes, sockets and status of the server: they are in another container"}}
	h.Facts.Holds = c.Holds
	if c.Reply != nil {
		h.Facts.Reply, h.Facts.Unknown = c.Reply, []string{"processes and sockets of the server: they are in another container"}
	}
	c.Recoveries.addTo(h.Facts)
	if c.HasImageZone {
		h.Facts.Time, h.Facts.UTCOffset = hostfacts.WallClock(time.Now())
	}
	return h
}

func (c *Container) manager() *nodestate.Manager {
	m := &nodestate.Manager{Kind: nodestate.Container, State: nodestate.Inactive, Restarts: c.Restarts, Settings: maps.Clone(c.Settings)}
	maps.DeleteFunc(m.Settings, func(_, value string) bool { return value == "" })
	switch {
	case c.Restarting:
		m.State, m.SubState = nodestate.Activating, nodestate.AutoRestart
	case c.Running:
		m.State = nodestate.Active
	default:
		m.Error = startlog.Redact(c.Error)
	}
	if c.OOMKilled {
		m.Result = nodestate.OOMKill
	}
	return m
}

// readLog returns the end of what a client prints, nil if it fails. The engines pass the
// container's standard error on as their own.
func readLog(ctx context.Context, argv ...string) []byte {
	ctx, cancel := context.WithTimeout(ctx, logWait)
	defer cancel()
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.WaitDelay = time.Second
	log, err := cmd.CombinedOutput()
	if err != nil {
		return nil
	}
	return logline.WithoutColours(log[max(0, len(log)-maxLog):])
}
