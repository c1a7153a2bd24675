package catalogue

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
)

// A Cache speeds up FindIn for the lines of one log, most of which differ only in their numbers.
// It is not safe for concurrent use.
type Cache struct {
	Family string // of the log, "" if unknown

	key   []byte
	found map[string][]*Page
}

const maxCachedLines = 5000

// Find is FindIn for a line whose first timeLength bytes are its time.
func (c *Cache) Find(line string, timeLength int) []*Page {
	c.key = append(append(c.key[:0], line[timeLength:]...), byte(timeLength))
	c.key = append(c.key, c.Family...)
	numbers := loadPatternNumbers()
	for i := timeLength; i < len(line); i++ {
		start := i
		for i < len(line) && '0' <= line[i] && line[i] <= '9' {
			i++
		}
		if i > start && !numbers.canDecide(line, start, i) {
			clear(c.key[start-timeLength : i-timeLength])
		}
	}
	if found, ok := c.found[string(c.key)]; ok {
		return found
	}
	if c.found == nil || len(c.found) == maxCachedLines {
		c.found = map[string][]*Page{}
	}
	found := FindIn(c.Family, line)
	c.found[string(c.key)] = found
	return found
}

// patternNumbers holds the numbers that occur in patterns.
type patternNumbers struct {
	byHash   [1 << 12]bool // rules out nearly all other numbers without a map lookup
	bare     map[string]bool
	prefixed map[string]bool // with up to two characters before them
}

var digits = regexp.MustCompile(`[0-9]+`)

var loadPatternNumbers = sync.OnceValue(func() *patternNumbers {
	numbers := &patternNumbers{bare: map[string]bool{}, prefixed: map[string]bool{}}
	for _, page := range All() {
		for _, text := range page.Texts() {
			numbers.add(text)
		}
	}
	for _, e := range osErrors {
		numbers.add(fmt.Sprintf("errno=%[1]d errno:%[1]d errcode=%[1]d errcode:%[1]d", e.number))
	}
	return numbers
})

func (n *patternNumbers) add(text string) {
	for _, span := range digits.FindAllStringIndex(text, -1) {
		number, prefix := text[span[0]:span[1]], text[max(0, span[0]-2):span[0]]
		n.byHash[n.hash(number)] = true
		n.bare[number] = true
		n.prefixed[prefix[strings.LastIndexByte(prefix, '*')+1:]+number] = true
	}
}

func (n *patternNumbers) hash(number string) (hash uint) {
	for i := range len(number) {
		hash = 10*hash + uint(number[i]-'0')
	}
	return hash % uint(len(n.byHash))
}

// canDecide reports whether the number line[start:end] can change the line's page. MySQL's message codes identify the program.
func (n *patternNumbers) canDecide(line string, start, end int) bool {
	if start >= 3 && line[start-1] == '-' && strings.EqualFold(line[start-3:start], "my-") {
		return true
	}
	if number := line[start:end]; !n.byHash[n.hash(number)] || !n.bare[number] {
		return false
	}
	if start < 2 || !survivesNormalizing(line[start-2]) || !survivesNormalizing(line[start-1]) {
		return true
	}
	prefixed := strings.ToLower(line[start-2 : end])
	return n.prefixed[prefixed] || n.prefixed[prefixed[1:]] || n.prefixed[prefixed[2:]]
}

// survivesNormalizing reports whether normalize keeps a character in its place. An "m" can end a colour code.
func survivesNormalizing(c byte) bool {
	return c > ' ' && c < 0x7f && strings.IndexByte("'\"`\\m", c) < 0
}
