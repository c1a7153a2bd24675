package smartengine

import (
	"fmt"
	"io"
	"regexp"
	"strconv"

	"github.com/lastwrite/lastwrite/parse"
)

// maxCurrent is how much of CURRENT is looked at; real ones have some 30 bytes.
const maxCurrent = 4 << 10

// A Current is the file CURRENT: where the replay of the manifests begins
// (storage/storage_logger.cc parse_current_file, write_current_file).
type Current struct {
	Checkpoint string // name of the checkpoint file
	Manifest   uint64 // number of the first manifest to replay
	LogID      uint64 // of the first manifest record that is not in the checkpoint
	// NoNewline: the text is complete but for its end. The engine refuses it;
	// the newline repairs it.
	NoNewline bool
	Damage    *parse.Damage // what the engine stumbles over, nil if it can read the file
}

var currentText = regexp.MustCompile(`^(\d+\.checkpoint):(\d+)\.manifest:(\d+)(\n?)$`)

// ReadCurrent reads CURRENT from r.
func ReadCurrent(file string, r io.Reader) (*Current, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxCurrent+1))
	if err != nil {
		return nil, err
	}
	c, field := &Current{}, "text"
	if m := currentText.FindStringSubmatch(string(b)); m != nil && len(b) <= maxCurrent {
		manifest, err1 := strconv.ParseUint(m[2], 10, 64)
		logID, err2 := strconv.ParseUint(m[3], 10, 64)
		if err1 == nil && err2 == nil {
			c.Checkpoint, c.Manifest, c.LogID, c.NoNewline, field = m[1], manifest, logID, m[4] == "", "newline"
		}
	}
	if c.NoNewline || field == "text" {
		c.Damage = &parse.Damage{
			Span: parse.Span{File: file, Length: int64(len(b)), Field: field}, Kind: parse.BadText,
			Want: "N.checkpoint:N.manifest:N and a newline", Got: fmt.Sprintf("%.60q", b),
		}
	}
	return c, nil
}

// Text is the content of the file without the newline at its end.
func (c *Current) Text() string {
	return fmt.Sprintf("%s:%d.manifest:%d", c.Checkpoint, c.Manifest, c.LogID)
}
