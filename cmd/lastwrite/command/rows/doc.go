// Package rows has the commands that read rows: diff, dump, extract, transactions and undo.
package rows
