package command

import (
	"crypto/sha256"
	"fmt"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/report"
)

// pseudonymKey returns the key of a strict bundle. The same files give the same key.
//
// A bundle has nearly all that its report says, so a key from the report alone could be guessed along with the names.
// The digests of the files also cover rows and omitted log lines, and a strict bundle does not reveal them.
func pseudonymKey(a *invocation.Analysis, env invocation.Env) ([]byte, error) {
	if shared := env.Getenv(invocation.KeyVariable); shared != "" {
		return []byte(shared), nil
	}
	plain, err := a.Bundle(string(report.RedactNone), a.Document.Redactor(report.RedactNone))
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
		return a.Document.PrivateKey(), nil
	}
	for _, name := range a.Document.SiteNames() {
		fmt.Fprintln(key, name.Text)
	}
	return key.Sum(nil), nil
}
