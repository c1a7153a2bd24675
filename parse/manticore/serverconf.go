package manticore

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// Limits of a server configuration.
const (
	ConfMaxSize = 1 << 20
	confMaxLine = 4096
	maxListen   = 64
)

// A Setting is one value of the configuration.
type Setting struct {
	parse.Span
	Set   bool   `json:"set"`
	Value string `json:"value"`
}

// A ServerConf is what a manticore.conf says about
// where things are. Nothing else of the file is kept: sources in it carry
// passwords.
type ServerConf struct {
	File        string    `json:"file"`
	Script      bool      `json:"script"`  // it begins with #!, so that the server runs it and reads its output
	Searchd     bool      `json:"searchd"` // it has a searchd section
	DataDir     Setting   `json:"data_dir"`
	BinlogPath  Setting   `json:"binlog_path"`  // set and empty: no transaction log
	BinlogFlush Setting   `json:"binlog_flush"` // 0 every second, 1 every commit, 2 written every commit and synced every second
	Binlog      Setting   `json:"binlog"`       // binlog_common
	NodeAddress Setting   `json:"node_address"`
	ServerID    Setting   `json:"server_id"`
	Log         Setting   `json:"log"`
	PIDFile     Setting   `json:"pid_file"`
	Listen      []Setting `json:"listen"` // address:port[:protocol], in the order of the file

	SetsBinlogSize bool `json:"sets_binlog_size,omitempty"` // it has binlog_max_log_size
	HasLoneReturns bool `json:"has_lone_returns,omitempty"` // see parse.LoneReturns

	Refused *parse.Damage `json:"refused,omitempty"` // because of which the server ends

	Tables []Table `json:"tables,omitempty"` // of plain mode; Path is that of the files without their extensions
}

// ReadServerConf reads a manticore.conf (src/sphinxutils.cpp
// CSphConfigParser). The last of several values counts, listen excepted. The
// error is for reading.
func ReadServerConf(in io.Reader, file string) (*ServerConf, error) {
	c := &ServerConf{File: file}
	data, err := io.ReadAll(io.LimitReader(in, ConfMaxSize))
	if err != nil {
		return c, err
	}
	_, c.HasLoneReturns = parse.LoneReturns(file, bytes.TrimRight(data, "\r\n"))
	check := checkConf(data)
	c.read(plainConf(data))
	if c.Script {
		return c, nil
	}
	if c.Refused = check.refused(file, len(data)); c.Refused == nil && check.unended == "data_dir" {
		c.DataDir = Setting{} // the server does not see it, and it may be cut
	}
	return c, nil
}

// plainConf returns a configuration without the mark that editors of Windows write. The
// server does not read such a file, and what it says is needed all the same.
func plainConf(data []byte) []byte {
	if rest, ok := bytes.CutPrefix(data, []byte("\xef\xbb\xbf")); ok {
		return append([]byte("# \n"), rest...) // everything stays at its place
	}
	text, _ := io.ReadAll(plain.Decoded(bytes.NewReader(data))) // memory can be read
	return text
}

// read notes what the searchd section says.
func (c *ServerConf) read(data []byte) {
	lines := parse.NewLines(bytes.NewReader(data), confMaxLine)
	section, depth := "", 0
	var joined string // lines that end with a backslash
	var joinedAt int64
	for line, at, _, ok := lines.Next(); ok; line, at, _, ok = lines.Next() {
		text := string(line)
		if at == 0 && strings.HasPrefix(text, "#!") {
			c.Script = true
			return
		}
		if joined != "" {
			text, at = joined+text, joinedAt
			joined = ""
		}
		text, _, _ = strings.Cut(text, "#")
		text = strings.TrimSpace(text)
		if more, ok := strings.CutSuffix(text, "\\"); ok && len(more) < confMaxLine {
			joined, joinedAt = more, at
			continue
		}
		for text != "" {
			switch {
			case text[0] == '{':
				depth++
				text = strings.TrimSpace(text[1:])
			case text[0] == '}':
				depth, section = 0, ""
				text = strings.TrimSpace(text[1:])
			case depth == 0:
				head, rest, brace := strings.Cut(text, "{")
				if words := strings.Fields(head); len(words) > 0 {
					section = words[0]
					c.Searchd = c.Searchd || section == "searchd"
					if isTableSection(section) {
						c.addTable(strings.Join(words[1:], ""))
					}
				}
				text = ""
				if brace {
					text = "{" + rest
				}
			default:
				if section == "searchd" || isTableSection(section) {
					value, rest, end := strings.Cut(text, "}")
					c.set(section, value, at)
					text = ""
					if end {
						text = "}" + rest
					}
				} else if i := strings.LastIndexByte(text, '}'); i >= 0 {
					text = text[i:]
				} else {
					text = ""
				}
			}
		}
	}
}

func isTableSection(section string) bool { return section == "table" || section == "index" }

// addTable starts the section "name", or "name:parent", which inherits the parent's settings.
func (c *ServerConf) addTable(head string) {
	name, parent, inherits := strings.Cut(head, ":")
	t := Table{Type: "plain"}
	if inherits {
		if i := slices.IndexFunc(c.Tables, func(t Table) bool { return t.Name == parent }); i >= 0 {
			t = c.Tables[i]
		}
	}
	t.Name = name
	c.Tables = append(c.Tables, t)
}

// set notes one line of a section.
func (c *ServerConf) set(section, line string, at int64) {
	key, value, ok := strings.Cut(line, "=")
	if !ok {
		return
	}
	key = strings.ToLower(strings.TrimSpace(key))
	s := Setting{Span: parse.Span{File: c.File, Offset: at, Length: int64(len(line)), Field: key}, Set: true, Value: strings.TrimSpace(value)}
	if isTableSection(section) {
		switch t := &c.Tables[len(c.Tables)-1]; key {
		case "type":
			t.Type = s.Value
		case "path":
			t.Path = s.Value
		}
		return
	}
	if to := map[string]*Setting{
		"data_dir": &c.DataDir, "binlog_path": &c.BinlogPath, "binlog_flush": &c.BinlogFlush, "binlog_common": &c.Binlog,
		"node_address": &c.NodeAddress, "server_id": &c.ServerID, "log": &c.Log, "pid_file": &c.PIDFile,
	}[key]; to != nil {
		*to = s
	}
	c.SetsBinlogSize = c.SetsBinlogSize || key == "binlog_max_log_size"
	if key == "listen" && len(c.Listen) < maxListen {
		c.Listen = append(c.Listen, s)
	}
}

// Addresses returns the addresses under which the cluster's API of this node
// can be asked: listeners without a protocol or with sphinx, http and
// replication ports left out. A listener without a host stands for
// node_address.
func (c *ServerConf) Addresses() []string {
	var out []string
	for _, l := range c.Listen {
		parts := strings.Split(l.Value, ":")
		if last := parts[len(parts)-1]; len(parts) > 1 {
			switch strings.TrimSuffix(last, "_vip") {
			case "mysql", "mysql41", "http", "https", "replication":
				continue
			case "sphinx":
				parts = parts[:len(parts)-1]
			}
		}
		switch {
		case strings.HasPrefix(l.Value, "/"):
		case len(parts) == 1 && c.NodeAddress.Value != "":
			out = append(out, c.NodeAddress.Value+":"+parts[0])
		case len(parts) == 2 && parts[0] != "0.0.0.0":
			out = append(out, parts[0]+":"+parts[1])
		case len(parts) == 2 && c.NodeAddress.Value != "":
			out = append(out, c.NodeAddress.Value+":"+parts[1])
		}
	}
	return out
}
