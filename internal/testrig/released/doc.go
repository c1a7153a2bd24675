// Package released tests that the commands, flags, JSON keys and finding IDs of all releases remain. It also opens the
// stored files of the formats that have no such test beside their code. It has only tests.
package released
