//go:build trials

// Package pods has the trial of Galera on real Kubernetes, with and without mariadb-operator: docs/dev/trials-kubernetes.md.
package pods
