//go:build trials

// Package loopback holds the Galera trials that need neither root nor test hosts: their servers listen on loopback addresses.
// A seed draws a configuration, a workload, outages and damage. The servers and the record of acknowledged writes then
// decide whether the analysis of the directories was right. docs/dev/trials.md describes them.
//
// The package has tests only. They belong to the second tier.
package loopback
