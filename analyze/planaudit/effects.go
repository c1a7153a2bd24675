package planaudit

import (
	"bytes"
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/galera"
)

const stateFile = "grastate.dat"

// effectsOf returns what a plan does, in place and through repaired copies. It reads the final commands and
// the bytes that the steps write, so it also sees what the plan does not declare.
func effectsOf(c *analyze.Cluster, p *analyze.Plan) []audit.Effect {
	effects := slices.Concat(declaredEffects(c, p), commandEffects(p.Commands), commandEffects(p.Placement), dumpEffects(p.Commands), dumpEffects(p.Placement))
	for i := range p.Steps {
		effects = append(effects, stepEffects(&p.Steps[i])...)
	}

	compare := func(a, b audit.Effect) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Index, b.Index))
	}
	slices.SortStableFunc(effects, compare)
	return slices.CompactFunc(effects, func(a, b audit.Effect) bool { return compare(a, b) == 0 })
}

// declaredEffects are those that no command shows: a server's own state transfer, and where the data ends.
// repair verifies the latter on the copies that it has written.
func declaredEffects(c *analyze.Cluster, p *analyze.Plan) (effects []audit.Effect) {
	for _, n := range c.Nodes {
		isLeftOut := func(s analyze.Step) bool { return s.Op == analyze.LeaveOut && s.Node == n.Name && s.File == "." }
		switch fate := p.FateOf(n.Name); {
		case fate.IsReplaced(), fate == analyze.FateResynced:
			effects = append(effects, audit.Effect{Node: n.Name, Kind: audit.Replace})
		case fate == analyze.FateKept, len(p.Fates) == 0 && !slices.ContainsFunc(p.Steps, isLeftOut): // early plan files have no fates
			effects = append(effects, audit.Effect{Node: n.Name, Kind: audit.Keep})
		}
	}

	if r := p.Replay; r != nil {
		return append(effects, audit.Effect{Node: p.Base, Kind: audit.Replay, Index: r.First}, audit.Effect{Node: p.Base, Kind: audit.EndAt, Index: r.Last})
	}
	for _, promise := range p.Promise {
		if !c.Units.Seqnos {
			effects = append(effects, audit.Effect{Node: promise.Node, Kind: audit.EndAt, Index: promise.Index})
		}
	}
	return effects
}

func commandEffects(commands []analyze.Command) (effects []audit.Effect) {
	serverKinds := map[analyze.ServerWork]audit.Kind{analyze.Stops: audit.Stop, analyze.Starts: audit.Start, analyze.Forms: audit.Bootstrap}
	isEmptied, hasFormed, hasHeir := map[string]bool{}, map[string]bool{}, false
	for _, command := range commands {
		w := command.Work
		if w == nil {
			continue
		}
		for _, site := range w.Sites {
			if kind, ok := serverKinds[command.Server()]; ok {
				effects = append(effects, audit.Effect{Node: site.Node, Kind: kind})
			}
			if command.Changes {
				effects = append(effects, audit.Effect{Node: site.Node, Kind: audit.Edit})
			}
			if command.Spec.Effect.Has(step.Recovers) {
				effects = append(effects, audit.Effect{Node: site.Node, Kind: audit.RecoverPosition, Index: testedFloor(&command.Spec)})
			}
			if setsDataAside(&command) {
				effects = append(effects, audit.Effect{Node: site.Node, Kind: audit.SetAside})
			}
			if len(command.Spec.Object.Files) > 0 {
				effects = append(effects, stateEffects(site.Node, command.Spec.Object.Files[0], []byte(strings.Join(slices.Concat(command.Spec.Object.Sets, command.Spec.Object.Writes), "\n")+"\n"))...)
			}

			// The data of the first node lives on in one that has joined it with its own files.
			joins := command.Server() == analyze.Starts && len(hasFormed) > 0 && !hasFormed[site.Node]
			hasHeir = hasHeir || joins && !isEmptied[site.Node]
			if command.Server() == analyze.Forms {
				hasFormed[site.Node] = true
			}
			if hasHeir && hasFormed[site.Node] {
				continue
			}

			// A directory that is set aside stays empty, unless a later command installs or renames one.
			installs := command.Spec.Object.Takes != "" || w.Restore != nil
			if installs || slices.Contains(command.Spec.Object.Files, site.Data) {
				isEmptied[site.Node] = command.Spec.Traits.Has(step.Moves) && len(command.Spec.Object.Files) == 1 && !installs
			}
		}
	}

	for node, staysEmpty := range isEmptied {
		if staysEmpty {
			effects = append(effects, audit.Effect{Node: node, Kind: audit.Replace})
		}
	}
	return effects
}

var floorTest = regexp.MustCompile(`"\$s" -ge (\d+)`)

// testedFloor returns the lowest seqno that a recovery accepts. It reads the command's text, because only that stops the step.
func testedFloor(s *step.Step) (floor uint64) {
	if s.Traits.Has(step.Manual) {
		return s.Object.Position
	}

	if match := floorTest.FindStringSubmatch(s.Code.Identity); match != nil {
		floor, _ = strconv.ParseUint(match[1], 10, 64) // one that overflows accepts nothing
	}
	return floor
}

// setsDataAside reports whether a command moves or copies more than the provider's state files, or saves the data in another way.
func setsDataAside(c *analyze.Command) bool {
	isKept := func(file string) bool {
		return c.Spec.Traits.Has(step.Moves) && path.Ext(file) != ".dat" && path.Ext(file) != ".cache" || strings.HasSuffix(file, analyze.Aside)
	}
	return slices.ContainsFunc(c.Spec.Object.Files, isKept) || c.Spec.Effect.Has(step.Saves)
}

func stepEffects(s *analyze.Step) []audit.Effect {
	file := path.Base(s.File)
	name := cowsql.ParseName(file)
	hasOneEntry := name.Kind == cowsql.KindClosed && name.First == name.Last
	switch {
	case s.Op == analyze.LeaveOut && hasOneEntry:
		return []audit.Effect{{Node: s.Node, Kind: audit.DropEntry, Index: name.First}}
	case s.Op == analyze.Write && hasOneEntry:
		return segmentEffects(s, name.First, writtenBytes(s))
	case s.Op == analyze.Write && file == stateFile:
		return stateEffects(s.Node, s.File, writtenBytes(s))
	}
	return nil
}

func writtenBytes(s *analyze.Step) []byte {
	return analyze.Gather(s.Parts, func(p analyze.Part) []byte { return p.Data })
}

// stateEffects returns the position that some lines set, if they go into a state file.
func stateEffects(node, file string, lines []byte) []audit.Effect {
	if path.Base(file) != stateFile {
		return nil
	}

	state := galera.ParseState(file, lines, int64(len(lines)))
	if state.Seqno < 0 {
		return nil
	}
	return []audit.Effect{{Node: node, Kind: audit.SetPosition, Index: uint64(state.Seqno)}}
}

// segmentEffects returns the configuration in a Raft segment of one entry.
func segmentEffects(s *analyze.Step, index uint64, content []byte) []audit.Effect {
	segment, err := cowsql.ReadSegment(bytes.NewReader(content), bytes.NewReader(content), s.File, int64(len(content)))
	if err != nil || len(segment.Specials) != 1 || segment.Specials[0].Type != cowsql.Change {
		return nil
	}

	configuration, _ := cowsql.ParseConfiguration(s.File, "", 0, segment.Specials[0].Payload)
	effect := audit.Effect{Node: s.Node, Kind: audit.SetMembers, Index: index}
	for _, server := range configuration.Servers {
		effect.Members = append(effect.Members, audit.Member{ID: strconv.FormatUint(server.ID, 10), Address: server.Address, Commits: server.Role == cowsql.Voter})
	}
	return []audit.Effect{effect}
}
