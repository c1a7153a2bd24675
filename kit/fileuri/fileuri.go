// Package fileuri names a file for the SQLite driver.
package fileuri

import (
	"net/url"
	"path/filepath"
	"strings"
)

// Of returns the data source name of a file. The driver would cut a plain path at a question mark.
func Of(path string, query url.Values) (string, error) {
	abs, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}

	abs = filepath.ToSlash(abs)
	if !strings.HasPrefix(abs, "/") {
		abs = "/" + abs // a drive letter
	}
	return (&url.URL{Scheme: "file", Path: abs, RawQuery: query.Encode()}).String(), nil
}
