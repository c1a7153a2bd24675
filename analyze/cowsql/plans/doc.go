// Package plans has the strategies that recover a cowsql cluster. Each returns a draft.
package plans
