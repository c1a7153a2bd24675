// Package invocation has what all commands share: their environment and exit statuses, the flags
// for inputs and outputs, and the analysis of the inputs.
package invocation
