// Package galera judges data directories of MariaDB and Percona XtraDB
// Cluster nodes that replicate with Galera, and of their arbitrators.
package galera
