package analyze

import "strings"

// A QuotedLine is a line of a log, a status or a state file, and what that line means.
type QuotedLine struct {
	Source  string `json:"source"`                       // the file, prompt or heading under which it is; "" if the text has no name
	Time    string `json:"time,omitempty" redact:"keep"` // as in Moment
	Text    string `json:"text"`                         // without its time and level, secrets and rows; a long one is shortened
	Meaning string `json:"meaning"`
	Minor   bool   `json:"minor,omitempty"` // the first screen omits it
}

// Label returns what the input calls the excerpt, or "". The name of a lone file tells nothing about a host.
func (e *Excerpt) Label(isOneOfSeveral bool) string {
	if strings.HasPrefix(e.Host, unnamedPrefix) || e.Host == "" && !isOneOfSeveral {
		return ""
	}
	return e.Name
}
