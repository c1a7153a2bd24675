package command

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// keyVariable names the secret that replaces the private key of a strict bundle.
const keyVariable = "LASTWRITE_PSEUDONYM_KEY"

// pseudonymKey returns the key of a strict bundle. The same files give the same key.
//
// A bundle has nearly all that its report says, so a key from the report alone could be guessed along with the names.
// The digests of the files also cover rows and omitted log lines, and a strict bundle does not reveal them.
func (a *analysis) pseudonymKey(env Env) ([]byte, error) {
	if shared := env.Getenv(keyVariable); shared != "" {
		return []byte(shared), nil
	}
	plain, err := a.bundle(string(report.RedactNone), a.document.Redactor(report.RedactNone))
	if err != nil {
		return nil, err
	}

	key, hasDigests := sha256.New(), false
	for _, in := range plain.Manifest.Inputs {
		for _, f := range in.Files {
			fmt.Fprintln(key, f.SHA256, f.Head)
			hasDigests = hasDigests || f.SHA256+f.Head != ""
		}
	}
	if !hasDigests { // as for SQL dumps
		return a.document.PrivateKey(), nil
	}
	for _, name := range a.document.SiteNames() {
		fmt.Fprintln(key, name.Text)
	}
	return key.Sum(nil), nil
}

// requireOneKey refuses inputs that call the same hosts and tables by different names. One cluster would look like several, or like a split brain.
func (a *analysis) requireOneKey() error {
	inputs := a.inputs
	if outage := a.options.outage; outage != nil {
		inputs = slices.Concat(inputs, outage.inputs)
	}
	if len(lists.Distinct(inputs, keyIDOf)) < 2 {
		return nil
	}

	strict := lists.First(inputs, func(in *pathlist.Input) bool { return keyIDOf(in) != "" })
	return usage("%s is a strict bundle with a key of its own, so its pseudonyms match no name in the other inputs\n"+
		"to combine hosts, make an ordinary bundle on each, and then run: lastwrite bundle BUNDLE... --redact strict -o ticket.tar.zst\n"+
		"or make all strict bundles again, with the same secret in %s", strict.Stored.From.Path, keyVariable)
}

// keyIDOf returns "" for an input with real names.
func keyIDOf(in *pathlist.Input) string {
	if in.Stored == nil {
		return ""
	}
	return in.Stored.From.Manifest.KeyID
}
