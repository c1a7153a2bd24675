// Package opening carries a plan's own account of what happened, from its strategy to the first line of the page.
package opening

// A Link holds the account. A released type embeds it under an unexported name, and so gets no new API.
// No redaction sees it, so an output must not print it directly.
type Link struct{ sentence string }

func (l *Link) opening() *Link { return l }

type holder interface{ opening() *Link }

// Of returns the account of a plan as a sentence, "" if it has none.
func Of(plan holder) string { return plan.opening().sentence }

// Set gives a plan its account.
func Set(plan holder, sentence string) { plan.opening().sentence = sentence }
