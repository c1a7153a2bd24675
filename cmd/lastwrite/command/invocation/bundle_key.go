package invocation

import (
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// KeyVariable names the secret that replaces the private key of a strict bundle.
const KeyVariable = "LASTWRITE_PSEUDONYM_KEY"

// requireOneKey refuses inputs that call the same hosts and tables by different names. One cluster would look like several, or like a split brain.
func (a *Analysis) requireOneKey() error {
	inputs := a.inputsWithNames()
	if outage := a.Options.Outage; outage != nil {
		inputs = slices.Concat(inputs, outage.inputsWithNames())
	}
	if len(lists.Distinct(inputs, keyIDOf)) < 2 {
		return nil
	}

	strict := lists.First(inputs, func(in *pathlist.Input) bool { return keyIDOf(in) != "" })
	return Usage("%s is a strict bundle with a key of its own, so its pseudonyms match no name in the other inputs\n"+
		"to combine hosts, make an ordinary bundle on each, and then run: lastwrite bundle BUNDLE... --redact strict -o ticket.tar.zst\n"+
		"or make all strict bundles again, with the same secret in %s", strict.Stored.From.Path, KeyVariable)
}

// inputsWithNames leaves out the inputs in which the analysis has found nothing, such as the folder or the archive around a bundle.
func (a *Analysis) inputsWithNames() []*pathlist.Input {
	return lists.Where(a.Inputs, func(in *pathlist.Input) bool {
		return in.Stored != nil || in.BackupSet != nil || !slices.Contains(a.Result.Empty, in.Path())
	})
}

// keyIDOf returns "" for an input with real names.
func keyIDOf(in *pathlist.Input) string {
	if in.Stored == nil {
		return ""
	}
	return in.Stored.From.Manifest.KeyID
}
