package ondisk

import (
	"encoding/base64"
	"errors"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// Recall implements analyze.Reading: it restores what Evidence stored in a bundle.
func (r *Reading) Recall(data []byte) error {
	var k Evidence
	if err := analyze.DecodeOldEvidence(data, evidenceSchema, rearrange, &k); err != nil {
		return err
	}
	m := r.M
	m.Taken, m.Logs, m.Stored = k.Taken, k.Logs, k.Heads
	if m.Stored == nil {
		m.Stored = map[string][]byte{} // nil would mean that the files can be read
	}
	if k.Index != nil {
		m.HasIndex, m.IndexRaw, m.Index = true, []byte(*k.Index), binlog.ParseIndex(k.IndexPath, []byte(*k.Index))
	}
	if k.Auto != nil {
		m.HasAuto, m.Auto = true, *k.Auto
	}
	m.Settings = nil
	for _, o := range k.Options {
		m.Settings = append(m.Settings, optionfile.Setting{Span: o.At, Name: o.Name, HasValue: o.HasValue, Value: o.Value})
	}
	m.Conf, _ = optionfile.NewServer(m.Settings)
	if m.Layout == LayoutStore && m.Store == nil {
		return errors.New("the evidence of the object store is missing")
	}
	return nil
}

// rearrange brings evidence of the first bundles into today's order.
func rearrange(old map[string]any) {
	if text, _ := old["IndexRaw"].(string); old["HasIndex"] == true {
		index, _ := base64.StdEncoding.DecodeString(text)
		old["Index"] = string(index)
	} else {
		delete(old, "Index")
	}
	if old["HasAuto"] != true {
		delete(old, "Auto")
	}
	if engine, ok := old["Engine"].(map[string]any); ok {
		old["Engine"] = engine["Rest"]
	}
	logs, _ := old["Logs"].(map[string]any)
	for _, l := range logs {
		// What belonged to the last entry lay beside the ledger.
		file, _ := l.(map[string]any)
		if ledger, ok := file["Ledger"].(map[string]any); ok {
			ledger["Term"], ledger["Ends"] = file["Term"], file["Ends"]
		}
	}
	old["Options"] = oldOptions(old["Conf"])
}

// oldOptions lists the settings of an option file that was kept as it was
// understood.
func oldOptions(conf any) []any {
	out := []any{}
	settings, _ := conf.(map[string]any)
	for _, s := range settings {
		setting, _ := s.(map[string]any)
		at, _ := setting["At"].(map[string]any)
		name, _ := at["Field"].(string)
		if value, ok := setting["V"].(string); ok && setting["Set"] == true {
			out = append(out, map[string]any{"Name": name[strings.LastIndexByte(name, '.')+1:], "HasValue": true, "Value": value, "At": at})
		}
	}
	return out
}

// AllRepairs are those of an engine for a node. In old bundles a mended engine
// can have more.
func (e *Engine) AllRepairs(node string) []RepairedFile {
	var out []RepairedFile
	for ; e.Mended != nil; e = e.Mended {
		for _, f := range e.Repairs {
			f.Parts = slices.Clone(f.Parts)
			for i := range f.Parts {
				if f.Parts[i].Node == Self {
					f.Parts[i].Node = node
				}
			}
			out = append(out, f)
		}
	}
	return out
}
