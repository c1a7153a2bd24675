// Package cowsql judges data directories of cowsql and dqlite nodes, and of
// the applications built on them: Incus, LXD, MicroK8s, microcluster and other
// programs. The file formats are in parse/cowsql.
package cowsql
