package optionfile

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// nameList has the options that --help --verbose prints in MariaDB 10.11 and 11.8 and in MySQL 9.6, and those of Galera's provider.
// Plugins and other releases have more, so a name that is missing here proves nothing by itself.
//
//go:embed names.txt
var nameList string

var knownNames = sync.OnceValue(func() []string { return slices.Sorted(strings.FieldsSeq(nameList)) })

// namePrefix matches what the servers accept before a name (MariaDB mysys/my_getopt.c special_opt_prefix).
var namePrefix = regexp.MustCompile(`^(?:skip|disable|enable|maximum|autoset)_`)

// shortestMisspelling is the length below which one letter often tells two real names apart.
const shortestMisspelling = 8

// Misspelled returns the option that a name is a misspelling of, "" if there is none.
func Misspelled(name string) string {
	name = strings.ToLower(name)
	bare := namePrefix.ReplaceAllString(name, "")
	if len(name) < shortestMisspelling || isAbbreviation(name) || isAbbreviation(bare) {
		return ""
	}

	// Two edits can turn one real option into another, as with "min" and "max". They count only in long words that no option has.
	most := 1
	if strange := lists.Where(wordsOf(name), isStrangeWord); len(strings.Join(strange, "")) >= shortestMisspelling {
		most = 2
	}

	for edits := 1; edits <= most; edits++ {
		for _, known := range knownNames() {
			if isWithinEdits(name, known, edits) || isWithinEdits(bare, known, edits) {
				return known
			}
		}
	}
	return ""
}

// isAbbreviation reports whether a name begins a known one. MariaDB accepts that if it is unique (mysys/my_getopt.c findopt).
func isAbbreviation(name string) bool {
	names := knownNames()
	at, isKnown := slices.BinarySearch(names, name)
	isOfProvider := strings.Contains(name, ".") // it accepts only whole names
	return isKnown || !isOfProvider && at < len(names) && strings.HasPrefix(names[at], name)
}

func wordsOf(name string) []string {
	return strings.FieldsFunc(name, func(r rune) bool { return r == '_' || r == '.' })
}

func isStrangeWord(word string) bool {
	return !slices.ContainsFunc(knownNames(), func(name string) bool {
		return strings.Contains(name, word) && slices.Contains(wordsOf(name), word)
	})
}

// isWithinEdits reports whether some insertions, deletions, replacements or swaps of neighbours turn one text into the other.
func isWithinEdits(a, b string, edits int) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if a == "" || b == "" {
		return len(a)+len(b) <= edits
	}
	if edits == 0 {
		return false
	}

	edits--
	isSwapped := len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0]
	if isSwapped && isWithinEdits(a[2:], b[2:], edits) {
		return true
	}
	return isWithinEdits(a[1:], b, edits) || isWithinEdits(a, b[1:], edits) || isWithinEdits(a[1:], b[1:], edits)
}

// Options of old guides, of MySQL and of Percona's server that MariaDB refuses, by the first release in which that was measured.
// It accepts many other removed options with a warning.
var (
	refusedSince1011 = []string{
		"default_character_set", "default_collation", "enforce_gtid_consistency", "engine_condition_pushdown", "gtid_mode",
		"innodb_adaptive_hash_index_partitions", "innodb_additional_mem_pool_size", "innodb_checksums", "innodb_dedicated_server",
		"innodb_file_format_check", "innodb_file_format_max", "innodb_file_io_threads", "innodb_instrument_semaphores", "innodb_log_arch_dir",
		"innodb_mirrored_log_groups", "innodb_mtflush_threads", "innodb_redo_log_capacity", "innodb_support_xa", "innodb_use_fallocate",
		"innodb_use_mtflush", "innodb_use_sys_malloc", "innodb_use_trim", "log_error_verbosity", "log_replica_updates", "log_slow_queries",
		"log_timestamps", "master_host", "master_port", "master_user", "pxc_encrypt_cluster_traffic", "pxc_strict_mode", "skip_locking",
		"slave_parallel_type", "sql_require_primary_key", "super_read_only", "table_type", "wsrep_applier_threads",
	}
	refusedSince118 = []string{"debug_no_thread_alarm", "innodb_change_buffer_max_size", "max_tmp_tables", "old_alter_table"}
)

// IsRefusedByMariaDB reports whether a release is known to refuse an option that another server has. A later major release may adopt it.
func IsRefusedByMariaDB(name string, release [2]int) bool {
	isBetween := func(first [2]int) bool { return slices.Compare(release[:], first[:]) >= 0 && release[0] <= 11 }
	return isBetween([2]int{10, 11}) && slices.Contains(refusedSince1011, name) || isBetween([2]int{11, 8}) && slices.Contains(refusedSince118, name)
}

// IsWrongName reports whether a text is a misspelled option, or one that some release of MariaDB refuses.
func IsWrongName(text string) bool {
	return slices.Contains(refusedSince1011, text) || slices.Contains(refusedSince118, text) || isName(text) && Misspelled(text) != ""
}
