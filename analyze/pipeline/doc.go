// Package pipeline leads a set of inputs through the families, and then applies the rules that hold
// for all of them. The last of those is the gate, which decides what a plan may say about its loss.
package pipeline
