package ondisk

import (
	"fmt"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A confProblem is why searchd does not serve what the host has, whatever is in its data
// directory: its configuration.
type confProblem struct {
	File string
	At   parse.Span
	Is   string // what is wrong with it
	Says string // the server's words if it ends; "" if it starts, and serves nothing
}

// ConfProblem returns what is wrong with the configuration, nil if nothing is, or none was
// given. searchd reads it before anything else (manticoresearch src/searchd.cpp ServiceMain).
// Without data_dir it takes tables from the configuration alone, and does not even look for
// manticore.json (src/searchdconfig.cpp LoadConfigInt).
func (h *Host) ConfProblem() *confProblem {
	c := h.Conf
	if c == nil {
		c = h.Unread
	}
	if c == nil || c.Script {
		return nil
	}
	name := path.Base(c.File)
	if strings.HasPrefix(c.File, "etc/") {
		name = "/" + c.File
	}
	orLineEnds := func(defect string) string { // those hide every setting
		return prose.Either(c.HasLoneReturns, "lines that end in carriage returns alone", defect)
	}
	if d := c.Refused; d != nil {
		says := fmt.Sprintf("failed to parse config file '%s':", name)
		if d.Got == manticore.NoSection {
			says = fmt.Sprintf("'searchd' config section not found in '%s'", name)
		}
		return &confProblem{c.File, d.Span, orLineEnds(d.Got + " instead of " + d.Want), says}
	}
	registered := h.Salvage != nil && len(h.Salvage.Tables)+len(h.Salvage.Clusters) > 0
	if c.DataDir.Value == "" && registered {
		return &confProblem{c.File, parse.Span{File: c.File}, orLineEnds("no data_dir"), ""}
	}
	return nil
}

// Corrected is the configuration as a person corrects it before a start.
func Corrected(c *manticore.ServerConf, dataDir string) *manticore.ServerConf {
	out := *c
	out.Refused, out.DataDir = nil, manticore.Setting{Span: c.DataDir.Span, Set: true, Value: dataDir}
	return &out
}
