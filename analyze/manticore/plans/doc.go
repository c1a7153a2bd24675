// Package plans has the strategies that recover a Manticore cluster. Each returns a draft.
package plans
