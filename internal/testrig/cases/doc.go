// Package cases runs the program on every stored case, and compares its answers with the case's truth.json.
// It has only tests. fixtures/cases/README.md describes the format.
package cases
