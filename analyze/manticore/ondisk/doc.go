// Package ondisk reads the files of one Manticore host: where its tables end, and what its next start makes of them.
package ondisk
