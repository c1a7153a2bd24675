// Package ondisk reads one WeSQL directory: how far its log goes, and how a start goes.
package ondisk
