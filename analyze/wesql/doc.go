// Package wesql judges data directories of WeSQL nodes, and copies of their
// object stores.
package wesql
