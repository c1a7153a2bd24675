// Package released tests what a release promises: the program has the names that the user docs show, and opens the
// stored files of the formats that have no such test beside their code. It has only tests.
package released
