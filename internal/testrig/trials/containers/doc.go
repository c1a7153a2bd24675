// Package containers holds the trial that recovers Galera clusters under Docker Compose and Kubernetes: docs/dev/trials-containers.md.
package containers
