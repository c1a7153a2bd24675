package nodestate

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// invalidOption is the page about an option that the server rejects.
const invalidOption = "option-invalid"

// unknownOption matches the name in that page's first two lines.
var unknownOption = regexp.MustCompile(`unknown (?:variable|option) '(?:--)?([\w-]+)`)

// takenTransferPort returns the cause of a start whose SST could not listen, nil otherwise. The donor then sends its data to the
// other program, often one of an earlier SST, and the joiner hangs with an open connection for its IST (measured with MariaDB 11.8).
func (e *Evidence) takenTransferPort() *Cause {
	const sstPort = 4444
	facts := e.facts()
	at := slices.IndexFunc(facts.Listeners, func(l Listener) bool { return l.Port == sstPort })
	isFlowing := facts.Transfer != nil && facts.Transfer.Bytes+facts.Transfer.BytesPerSecond > 0
	if at < 0 || isFlowing || !e.Log.Last().Mentions("Address already in use") {
		return nil
	}
	return takenPort(e.Node, facts.Listeners[at])
}

// remainingOption returns the cause of an earlier failed start if the options that it names are still set, nil otherwise. A Galera
// server rejects them only after its state transfer (measured with MariaDB 11.8), so later starts can fail or wait for other reasons first.
func (e *Evidence) remainingOption() *Cause {
	for _, a := range slices.Backward(e.Log.FailedStarts()) {
		if a.Cause == nil || a.Cause.Answer.ID != invalidOption {
			continue
		}

		// Another program or a plugin may know the option.
		isLater := func(c Change) bool { return c.Time.After(a.Start) }
		if slices.ContainsFunc(e.facts().Changes, isLater) || cmp.Or(e.Log.Last().Version, a.Version) != a.Version {
			return nil
		}

		names := e.stillSet(append([]startlog.Quote{a.Cause.Quote}, a.NewErrors...))
		if len(names) == 0 {
			return nil
		}

		cause := fromLog(e.Node, a.Cause)
		cause.Fix = "Correct or remove " + prose.Join(names) + " in the option files."
		return cause
	}
	return nil
}

// stillSet returns the options that lines call unknown, and that the node's files have.
func (e *Evidence) stillSet(lines []startlog.Quote) (names []string) {
	options := cmp.Or(e.Settings, &Settings{}).Options
	for _, q := range lines {
		match := unknownOption.FindStringSubmatch(q.Text)
		if match == nil {
			continue
		}

		name := strings.ReplaceAll(match[1], "-", "_")
		if _, isSet := options[name]; isSet && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
