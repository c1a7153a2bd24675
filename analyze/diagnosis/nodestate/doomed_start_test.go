package nodestate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnOptionThatIsStillSetDoomsTheNextStart(t *testing.T) {
	const (
		rejects = joining + "\nmariadbd[7]: [ERROR] /usr/sbin/mariadbd: unknown variable 'max-conections=500'\n" + aborting + "\n" + unitFailed
		noData  = joining + "\n" + noState + "\n" + unitFailed
	)
	typo := map[string]string{"max_conections": ""}

	for name, c := range map[string]struct {
		options  map[string]string
		changes  []Change
		isDoomed bool
	}{
		"it is still set":           {typo, nil, true},
		"it was written before":     {typo, []Change{{Time: epoch.Add(-time.Second), Name: "/etc/my.cnf"}}, true},
		"it was corrected":          {map[string]string{"max_connections": "500"}, nil, false},
		"a plugin may know it now":  {typo, []Change{{Time: epoch.Add(time.Minute), Name: "mariadb-plugin"}}, false},
		"the options were not read": {nil, nil, false},
	} {
		s := assessNextTo(servingPeer(), Evidence{
			Running: true, Opened: true, Log: journal(rejects, noData, joining), Settings: &Settings{Options: c.options},
			Facts: &Facts{Manager: unit("activating", 2), Transfer: &Transfer{Connected: true}, Changes: c.changes},
		})

		require.True(t, s.IsInProgress(), name)
		assert.Equal(t, c.isDoomed, s.IsDoomed(), name)
		if c.isDoomed {
			assert.Contains(t, s.Cause.Fix, "max_conections", name)
		}
	}
}

func TestFlowingDataRefutesOnlyACauseOfTheTransfer(t *testing.T) {
	for _, isAboutNetwork := range []bool{true, false} {
		cause := &Cause{Clause: "it was refused", Quote: "denied", Fix: "Correct it.", isAboutNetwork: isAboutNetwork}
		assert.Equal(t, cause, (&Status{earlierCause: cause}).UnrefutedCause())

		flowing := &Status{earlierCause: cause, Transfer: &Transfer{BytesPerSecond: 1}}
		assert.Equal(t, isAboutNetwork, flowing.UnrefutedCause() == nil)
	}
}

func TestAnSSTThatCouldNotListenIsNotAwaited(t *testing.T) {
	const refused = "\nmariadbd[8]: 2026/03/01 04:00:09 socat[49] E bind(6, {AF=2 0.0.0.0:4444}, 16): Address already in use"
	orphan := []Listener{{Port: 4444, PID: 12, Program: "socat"}}

	for name, c := range map[string]struct {
		log       string
		listeners []Listener
		bytes     int64
		isDoomed  bool
	}{
		"another program has the port": {refused, orphan, 0, true},
		"it may be the joiner's own":   {"", orphan, 0, false},
		"that program is gone":         {refused, nil, 0, false},
		"data has arrived":             {refused, orphan, 1, false},
	} {
		s := assessNextTo(servingPeer(), Evidence{
			Running: true, Opened: true, Log: journal(joining + c.log),
			Facts: &Facts{Manager: unit("activating", 0), Transfer: &Transfer{Connected: true, Bytes: c.bytes}, Listeners: c.listeners},
		})
		assert.Equal(t, c.isDoomed, s.IsDoomed(), name)
	}
}
