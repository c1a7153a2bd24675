// Package plans has the strategies that recover a Galera cluster. Each returns a draft.
package plans
