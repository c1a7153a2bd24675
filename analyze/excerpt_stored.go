package analyze

import (
	"bytes"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// A StoredExcerpt is an Excerpt as a bundle keeps it. All its content is in strings, which a redaction reaches.
type StoredExcerpt struct {
	System  string             `json:"system" redact:"keep"`
	Name    string             `json:"name"`
	Input   int                `json:"input"`
	Path    string             `json:"path"`
	Dir     string             `json:"dir"`
	Host    string             `json:"host,omitempty"`
	Origin  string             `json:"origin,omitempty"`
	Listing *listing.Directory `json:"listing,omitempty"`
	State   *string            `json:"grastate,omitempty"`
	View    *string            `json:"gvwstate,omitempty"`
	Log     []string           `json:"log,omitempty"` // the lines that the analysis uses, without secrets and rows
	Status  map[string]string  `json:"status,omitempty"`
	Facts   *nodestate.Facts   `json:"facts,omitempty"`

	Pasted        bool `json:"pasted,omitempty"`
	TextFiles     int  `json:"text_files,omitempty"`
	IsHost        bool `json:"is_host,omitempty"`
	IsNamedByFile bool `json:"is_named_by_file,omitempty"`
	IsWholeText   bool `json:"is_whole_text,omitempty"`
}

// Stored returns the excerpt for a bundle.
func (e *Excerpt) Stored() StoredExcerpt {
	text := func(content []byte) *string {
		if content == nil {
			return nil
		}
		return new(string(content))
	}
	return StoredExcerpt{
		System: e.System, Name: e.Name, Input: e.Input, Path: e.Path, Dir: e.Dir, Host: e.Host, Origin: e.Origin, Listing: e.Listing,
		State: text(e.State), View: text(e.View), Log: e.usedLines(), Status: e.Status, Facts: e.Facts,
		Pasted: e.Pasted, TextFiles: e.TextFiles, IsHost: e.IsHost, IsNamedByFile: e.IsNamedByFile, IsWholeText: e.IsWholeText,
	}
}

// usedLines returns the lines of the log that show positions, views and starts, and the one that is quoted.
func (e *Excerpt) usedLines() (used []string) {
	if e.Log == nil {
		return nil
	}
	isUsed := map[string]bool{}
	for line := range bytes.Lines(serverlog.Essence(e.Log)) {
		isUsed[strings.TrimSpace(string(line))] = true
	}
	isQuoted := map[int64]bool{}
	if excerpt := ExcerptOfText(e.System, "", e.Log); excerpt != nil {
		for _, line := range excerpt.Lines {
			isQuoted[line.Offset] = line.Text != ""
		}
	}
	var offset, number int64
	for line := range strings.Lines(string(e.Log)) {
		number++
		if text := strings.TrimSpace(line); isUsed[text] || isQuoted[offset] || number == e.Diagnosis().Line {
			indent, _, _ := strings.Cut(line, text)
			used = append(used, indent+startlog.Redact(text))
		}
		offset += int64(len(line))
	}
	if used == nil {
		return []string{""} // there was a log
	}
	return used
}
