// Package analyze holds the document that all database families share: the node, its
// position, what its start would do, findings, verdicts and plans. A family lives in a
// package of its own below this one and implements System.
//
// Nothing in this package or below it opens files: a node is read through the
// fs.FS that the caller hands over.
package analyze
