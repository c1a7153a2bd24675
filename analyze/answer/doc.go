// Package answer builds the answer that every report begins with, and numbers the steps of each plan.
package answer
