// Package plans has the strategies that recover a WeSQL cluster. Each returns a draft.
package plans
