// Package servers compares what the commands say and write with real MariaDB and MySQL servers, and with the real raft libraries.
//
// The package has tests only. They belong to the second tier.
package servers
