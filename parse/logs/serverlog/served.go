package serverlog

import "bytes"

// A run is what is known of the current run of a server while it is read.
type run struct {
	began    bool  // its first line is in the log
	provider bool  // Galera was at work in it
	first    int64 // the transaction id of InnoDB before it served, 0 if not stated
	served   *Event
}

// outside are messages that a server writes which has no provider, or that are
// about the attempt to load one. Any other line of wsrep shows that there is one.
// MariaDB 10.11 with wsrep_on=OFF or wsrep_provider=none writes none at all.
var outside = [][]byte{
	[]byte("Read nil XID from storage engines"), []byte("loading provider library"), []byte("dlopen()"), []byte("Reverting to no provider"),
	[]byte("Service disconnected"), []byte("Some threads may fail to exit"), []byte("disabled, skipping position recovery"),
}

// without is what older servers and Percona's say when there is no provider.
var without = []byte("loading provider library 'none'")

// wsrepLine notes what a line of wsrep tells about the provider.
func (r *run) wsrepLine(message []byte) {
	if bytes.Contains(message, without) {
		r.provider = false
		return
	}
	if r.provider {
		return
	}
	for _, text := range outside {
		if bytes.Contains(message, text) {
			return
		}
	}
	r.provider = true
}

// follow looks for a run that served without a provider, in the events of every
// server: what it wrote was not replicated. Start, served and end of the run give
// the event ServedAlone; its end may only show in the next run.
func (g *reader) follow(e *Event) {
	r := &g.run
	switch e.Kind {
	case Start:
		*r = run{began: true, served: r.served}
	case LogSequence:
		switch {
		case e.Last <= 0:
		case r.served != nil:
			r.served.Last = e.Last
			g.endServed()
			r.first = e.Last
		default:
			r.first = e.Last
		}
	case Ready:
		if r.began && !r.provider && r.served == nil {
			served := *e
			served.Kind, served.First, served.Last, served.Text = ServedAlone, r.first, 0, ""
			r.served = &served
		}
	}
}

// endServed keeps the event of a run that is over.
func (g *reader) endServed() {
	if e := g.run.served; e != nil {
		g.run.served = nil
		g.add(e)
	}
}

// port notes a server that takes no connections over the network, as container
// images start it for a moment to set up or to upgrade the system tables.
func (r *run) port(line []byte) {
	if r.served != nil && bytes.Contains(line, []byte("Version: '")) && bytes.Contains(append(bytes.TrimSpace(line), ' '), []byte("port: 0 ")) {
		r.served, r.began = nil, false // if an SST script ran it, the next lines are those of the joiner
	}
}
