// Package docs embeds the pages that the program shows or reads.
package docs

import "embed"

// FS has the manual, the guides to a recovery, the pages of the findings and the catalogue of messages.
//
//go:embed *.md recovery/*.md findings/*.md messages/pages/*.md
var FS embed.FS
