package sieve

import (
	"encoding/binary"
	"regexp/syntax"
	"slices"
	"unicode/utf8"
)

// A machine runs a program over texts. After each character it is in a state: the
// set of steps at which the rules are. States are made when a text first leads to
// them, and kept.
type machine struct {
	*program
	width  int     // of a row: classes
	next   []int32 // rows, one a state: the row of the next state, 0 if not known yet, negative if it has something to say
	states []state
	byKey  map[string]int32 // the row of a state
	begin  int32            // row

	marked []uint32 // steps that were visited, by the number of the visit
	visit  uint32
	stack  []uint32
}

type state struct {
	row   int
	steps []uint32 // in order, without what follows from them
	last  rune     // an example of the character before, end at the beginning
	found uint64   // rules that match up to here
}

// mostStates is how many states are kept. Texts that lead to more are unlike those
// that the rules were made for; it starts afresh then.
const mostStates = 4 << 10

func newMachine(p *program) *machine {
	m := &machine{program: p, width: len(p.example), marked: make([]uint32, len(p.steps))}
	m.reset()
	return m
}

func (m *machine) reset() {
	m.next, m.states, m.byKey = make([]int32, m.width, 64*m.width), make([]state, 1, 64), map[string]int32{} // state 0 is none
	m.begin = m.state(state{steps: m.starts, last: end})
}

// run returns the rules that match a text. sure is false if the text was too much: then
// any may match.
func (m *machine) run(text []byte) (found uint64, sure bool) {
	next, ascii, row := m.next, &m.ascii, int(m.begin)
	for i := 0; i < len(text); i++ {
		var class int
		if c := text[i]; c < utf8.RuneSelf {
			class = int(ascii[c])
		} else {
			r, size := utf8.DecodeRune(text[i:])
			class = int(m.classBeyond(r))
			i += size - 1
		}
		to := int(next[row+class])
		if to <= 0 {
			if len(m.states) >= mostStates {
				m.reset()
				return 1<<most - 1, false
			}
			state := m.enter(row, class)
			if found |= state.found; m.over(state) {
				return found, true
			}
			next, to = m.next, state.row
		}
		row = to
	}
	return found | m.enter(row, m.width-1).found, true
}

// over reports whether nothing that follows can match.
func (m *machine) over(s *state) bool { return len(s.steps) == 0 && len(m.floating) == 0 }

// enter returns the state that follows a character, or the end.
func (m *machine) enter(row, class int) *state {
	to := m.next[row+class]
	if to == 0 {
		to = m.step(row, class)
	}
	return &m.states[int(max(to, -to))/m.width]
}

// step finds the state that follows a character, or the end.
func (m *machine) step(row, class int) int32 {
	from, c := m.states[row/m.width], m.example[class]
	place := syntax.EmptyOpContext(from.last, c)
	to := state{last: c}
	m.visit++
	m.stack = append(m.stack[:0], from.steps...)
	if from.last != end {
		m.stack = append(m.stack, m.floating...)
	}
	for len(m.stack) > 0 {
		i := m.stack[len(m.stack)-1]
		m.stack = m.stack[:len(m.stack)-1]
		if m.marked[i] == m.visit {
			continue
		}
		m.marked[i] = m.visit
		switch s := &m.steps[i]; s.op {
		case syntax.InstAlt, syntax.InstAltMatch:
			m.stack = append(m.stack, s.out, s.arg)
		case syntax.InstCapture, syntax.InstNop:
			m.stack = append(m.stack, s.out)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(s.arg)&^place == 0 {
				m.stack = append(m.stack, s.out)
			}
		case syntax.InstMatch:
			to.found |= s.rule
		case syntax.InstRune:
			if s.takes[class] {
				to.steps = append(to.steps, s.out)
			}
		}
	}
	slices.Sort(to.steps)
	to.steps = slices.Compact(to.steps)
	next := m.state(to)
	if to.found != 0 || m.over(&to) {
		next = -next
	}
	m.next[row+class] = next
	return next
}

// state returns the row of a state.
func (m *machine) state(s state) int32 {
	key := binary.AppendUvarint(nil, s.found)
	key = binary.AppendVarint(key, int64(kind(s.last)))
	for _, step := range s.steps {
		key = binary.AppendUvarint(key, uint64(step))
	}
	if row, ok := m.byKey[string(key)]; ok {
		return row
	}
	s.row = len(m.next)
	m.states, m.next = append(m.states, s), append(m.next, make([]int32, m.width)...)
	m.byKey[string(key)] = int32(s.row)
	return int32(s.row)
}

// kind returns what expressions can ask of the character before a place.
func kind(c rune) int {
	switch {
	case c == end, c == '\n':
		return int(c)
	case syntax.IsWordChar(c):
		return 'w'
	}
	return ' '
}
