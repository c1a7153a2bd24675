package paste

import (
	"bytes"
	"slices"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// A log has more than messages: an entrypoint, the programs of an SST and a crashing server print lines without a time. This file decides which
// lines belong to a log, before the rules for pasted fragments see them.

// maxGap is how many lines after a message wait for the next one.
const maxGap = 1000

// A gap holds the lines since the last message of a log.
type gap struct {
	isOpen     bool // a message or a traced command precedes them
	afterTrace bool // they are the output of a traced command
	lines      [][]byte
}

var (
	// separators match what only people put between logs.
	separators = []*sieve.Rule{fileHead, hostHead, nodeHead, created, fence}
	// fragments match what people paste, but an entrypoint may print too.
	fragments = []*sieve.Rule{
		heading, yamlKey, host, subject, sentence, asking, stateFile, stateLine, typedLine, viewLine, missing, recovered, position, claimed,
		tableKeys, statusRow, statusFrame, total, fileName,
	}
)

func matchesAny(rules []*sieve.Rule, has sieve.Found) bool {
	return slices.ContainsFunc(rules, func(r *sieve.Rule) bool { return r.In(has) })
}

// isFragment reports whether a line is a part of a state file, a status or a listing, or stands between those.
func isFragment(has sieve.Found) bool {
	return matchesAny(fragments, has) || matchesAny(separators, has)
}

func isSeparator(text []byte, has sieve.Found) bool {
	if prompted.In(has) {
		if _, _, isPrompt := listing.Prompt(string(text)); isPrompt || hostPrompt.In(has) {
			return true
		}
	}
	return matchesAny(separators, has)
}

func trimLine(line []byte) []byte { return bytes.TrimRight(line[:min(len(line), maxLine)], "\r\n \t") }

// add takes the next line.
func (p *parser) add(line []byte) {
	isMessage, isTrace := dated(line) && levelled(line), false
	if !isMessage && !permitted(line) {
		text := trimLine(line)
		has := lines.Look(text)
		isTrace = traceLine.In(has) || p.isTraced && plusLine.In(has)
		isMessage = (logLine.In(has) || daemonLine.In(has)) && !isSeparator(text, has)
	}
	switch {
	case isTrace: // the command is no evidence, and may have a password
		p.closeGap(true)
		p.gap.isOpen, p.gap.afterTrace, p.isTraced = true, true, true
	case isMessage:
		p.closeGap(p.gap.afterTrace || !bytes.Contains(line, recoveredPosition)) // people collect those, with remarks between them
		p.addFragment(line)
		p.gap.isOpen = true
	case p.gap.isOpen:
		if p.gap.lines = append(p.gap.lines, bytes.Clone(line)); len(p.gap.lines) == maxGap {
			p.closeGap(false)
		}
	default:
		p.addFragment(line)
	}
}

// closeGap gives the waiting lines to the log, if that continues and nothing between was pasted. Otherwise the log ends at the first empty line or
// fragment.
func (p *parser) closeGap(logContinues bool) {
	waiting, afterTrace := p.gap.lines, p.gap.afterTrace
	p.gap = gap{}
	end := slices.IndexFunc(waiting, func(line []byte) bool {
		text := trimLine(line)
		has := lines.Look(text)
		if len(text) == 0 {
			return !logContinues
		}
		isOfLog := viewDetail.In(has) || preambleLine.In(has) || string(text) == "View:" || counted.In(has)
		isPasted := permitted(text) || matchesAny(fragments, has)
		return isSeparator(text, has) || isPasted && !afterTrace && !isOfLog
	})
	if end < 0 {
		end = len(waiting)
	}
	isOutput := logContinues || afterTrace
	for _, line := range waiting[:end] {
		text := trimLine(line)
		switch has := lines.Look(text); {
		case len(text) == 0:
		case counted.In(has):
			p.addFragment(line)
		default:
			p.appendToLog(text)
			if !isOutput && !logBlock.In(has) && !preambleLine.In(has) { // or a remark about what follows
				p.told, p.inLog = true, false
			}
		}
	}
	for _, line := range waiting[end:] {
		p.addFragment(line)
	}
}
