
# Backing up, restoring and deleting the files of a step.

# shellcheck disable=SC2012
inode() { ls -di "$1" | sed 's/^ *\([0-9]*\).*/\1/'; }

# asides lists what commands left beside a path: copies, and what they renamed.
asides() {
	for aside in "$1".before-recovery*; do
		if [ -e "$aside" ]; then say "$aside"; fi
	done
}

# entries lists what is in a directory, and the directories there that have what
# was moved out of it: a mount point cannot be renamed.
entries() {
	for entry in "$1"/* "$1"/.[!.]* "$1"/*/.before-recovery-*; do
		if [ -e "$entry" ] || [ -L "$entry" ]; then say "$entry"; fi
	done
}

# recent lists what is in a directory now, and was not when its entries were listed.
recent() {
	entries "$1" | while read -r entry; do
		grep -qxF -e "$entry" "$2"
		case $? in 0) ;; 1) say "$entry" ;; *) exit 1 ;; esac # callers delete what is listed
	done
}

# has_no_match takes the arguments of grep. A negated grep would also succeed if it could not read its file.
has_no_match() {
	grep -q "$@"
	[ $? -eq 1 ]
}

# back_up keeps the files that a command changes or moves.
back_up() {
	unchanged
	if [ -f "$run/begun" ]; then restore_files; fi # it was interrupted
	rm -rf "$run"
	[ -d "${volume%/*}" ] || made=yes #[pods]
	mkdir -p "$run" || stop 1 "Cannot write backups to $state. Is the disk full?"
	[ "${made:-no}" = no ] || : >"$state/around" #[pods]
	if ! preserve "$@" || ! : >"$run/begun"; then
		stop 1 "The files could not be backed up to $run, so the command did not run. Is the disk full?"
	fi
	flush "$run" "$state/touched"
}

preserve() {
	how=$1
	shift
	for path; do # a command replaces the directory behind a symbolic link
		if [ -L "$path" ] && [ ! -f "$path" ]; then set -- "$(readlink -f "$path")" "$@"; fi
	done
	case $how.$1 in
	edits.*.recovery-staged) # the command makes this copy anew
		path=${1%.recovery-staged}
		if [ -L "$path" ] && [ ! -f "$path" ]; then set -- "$(readlink -f "$path").recovery-staged"; fi
		rm -rf "$1"
		;;
	*) if [ -d "$1.recovery-staged" ]; then set -- "$1.recovery-staged" "$@"; fi ;; # it takes the place of $1
	esac
	i=0
	for path; do
		i=$((i + 1))
		say "$path" >"$run/$i.path" && asides "$path" >"$run/$i.asides" || return 1
		with_inodes <"$run/$i.asides" >"$run/$i.inodes" || return 1
		if [ ! -e "$path" ] && [ ! -L "$path" ]; then
			say nothing >"$run/$i.was"
		elif [ "$how" = edits ] && is_empty_directory "$path"; then # a rename may replace it
			: >"$run/$i.entries" && say "empty $(inode "$path")" >"$run/$i.was"
		elif [ "$how" = moves ] || [ -d "$path" ]; then
			entries "$path" >"$run/$i.entries" && say "moved $(inode "$path")" >"$run/$i.was"
		else
			cp -a "$path" "$run/$i.copy" && say copied >"$run/$i.was"
		fi || return 1
		say "$path" >>"$state/touched" || return 1
	done
}

# record_result notes what a command made of its files, and of those that were changed
# before in or around them.
record_result() {
	for was in "$run"/*.was; do
		[ -f "$was" ] || continue
		path=$(cat "${was%.was}.path")
		flush "$path"
		new_originals "${was%.was}" >"${was%.was}.originals"
		for other in "$state"/*/*.was; do
			near=$(cat "${other%.was}.path")
			case $path/ in "$near"/*) shape "$near" >"${other%.was}.now" ;; esac
			case $near in "$path"/*) shape "$near" >"${other%.was}.now" ;; esac
		done
	done
}

with_inodes() { while read -r named_path; do say "$(inode "$named_path") $named_path"; done; }

# new_originals lists what the command that has just run set aside of a path, with inode
# numbers: a numbered backup takes the name of an older one, which is not this script's.
new_originals() {
	{
		asides "$path"
		if [ -f "$1.entries" ]; then recent "$path" "$1.entries" | grep -e '/\.*before-recovery-[^/]*$' | grep -v -e -sst_in_progress/; fi
	} | with_inodes | while read -r number original; do
		if has_no_match "^$number " "$1.inodes"; then say "$number $original"; fi
	done
}

# kept_originals lists those that are still there.
kept_originals() { originals_in "$state"; }

# originals_in NOTES does so for any script.
originals_in() {
	cat "$1"/*/*.originals 2>/dev/null | while read -r number original; do
		find_original "$number" "$original"
	done | sort -u
}

# find_original INODE PATH prints the present path of an original. A later recovery appends a time or a number to it. After its start
# on Debian, MariaDB takes each folder of its data directory for a database, and encodes the "+" and "-" in its name (measured with 11.8).
find_original() {
	for candidate in "$2" "$(say "$2" | sed 's,/lost+found/,/lost@002bfound/,')" "$2"[-.]*; do
		if [ -e "$candidate" ] && [ "$(inode "$candidate")" = "$1" ]; then say "$candidate" && return; fi
	done

	# The server creates the new folder, so it has another inode. The random part of its name identifies it.
	candidate=${2%/*}/$(say "${2##*/}" | sed 's/-/@002d/g')
	case $2 in */before-recovery-??????-sst_in_progress) [ ! -d "$candidate" ] || say "$candidate" ;; esac
}

# restore_files puts back what one command changed.
restore_files() {
	for was in "$run"/*.was; do
		[ -f "$was" ] || continue
		saved=${was%.was}
		path=$(cat "$saved.path")
		read -r kind number <"$was"
		case $kind in
		nothing) rm -rf "$path" ;;
		copied) cp -a "$saved.copy" "$path.undo" && mv -f "$path.undo" "$path" ;;
		moved) return_to "$path" ;;
		empty) if [ -d "$path" ] && [ "$(inode "$path")" = "$number" ]; then refill "$path"; else rm -rf "$path"; fi ;;
		esac || stop 1 "$path could not be restored. The original is in $run, or at $path.before-recovery"
		rm -rf "${path%.recovery-staged}".incoming-?????? # a copy that was never renamed
		asides "$path" | while read -r aside; do # copies that the command made
			if has_no_match -xF -e "$aside" "$saved.asides" && [ -f "$aside" ]; then rm -f "$aside"; fi
		done
	done
}

# return_to gives a path back what was moved away from it.
return_to() {
	if [ -e "$1" ] && [ "$(inode "$1")" = "$number" ]; then
		if [ -d "$1" ]; then refill "$1"; fi
		return
	fi
	from=$({ asides "$1" && cat "$run"/*.path; } | while read -r other; do
		if [ -e "$other" ] && [ "$(inode "$other")" = "$number" ]; then say "$other"; fi
	done)
	if [ -n "$from" ] && [ -d "$1" ]; then rmdir "$1"; fi # made empty in its place
	[ -n "$from" ] && [ ! -e "$1" ] && mv "$from" "$1"
}

# refill gives a directory back what was moved out of it, in the place of what came
# into it since.
refill() {
	recent "$1" "$saved.entries" >"$saved.recent" || return 1
	while read -r entry; do
		case $entry in
		*/.before-recovery-*) ;;
		*-sst_in_progress) [ ! -d "$1/lost+found/.$(basename "$entry" -sst_in_progress)" ] || rm -rf "$entry" ;; # hard links
		*) ls -d "$entry"/.before-recovery-* >/dev/null 2>&1 || rm -rf "$entry" ;;
		esac
	done <"$saved.recent"
	grep -e '/\.before-recovery-[^/]*$' "$saved.recent" | while read -r aside; do
		[ -d "$aside" ] || continue
		find "$aside" -mindepth 1 -maxdepth 1 -exec mv {} "$1" \; && rmdir "$aside" || exit 1
	done || return 1
	while read -r entry; do # a directory that was made for them
		if [ -d "$entry" ]; then rmdir "$entry"; fi
	done <"$saved.recent"
}

# backwards lists the commands that were begun here, the last one first.
backwards() { find "$state" -mindepth 2 -maxdepth 2 -name begun | sed 's,.*/\([0-9]*\)/begun$,\1,' | sort -rn; }

# undoable stops if a server wrote to the files since the analysis, or since this script changed them.
undoable() {
	differs=$(
		changed_files
		for now in "$state"/*/*.now; do
			[ -f "$now" ] && path=$(cat "${now%.now}.path") && [ "$(shape "$path")" != "$(cat "$now")" ] && say "    $path"
		done
	)
	[ -n "$differs" ] || return 0
	differs=$(say "$differs" "The originals are kept:" && list_originals)
	stop 4 "Nothing was restored: a server has used $data of $self since, and undo would lose its writes. These have changed:
$differs"
}

# put_back undoes all that was done to the files.
put_back() {
	[ -d "$state" ] || return 0
	for number in $(backwards); do
		run=$state/$number
		restore_files
	done
#[if pods]
	around=$(find "$state" -name around)
	remove_volume_notes # all that they hold is back in its place
	if [ -n "$around" ] && is_empty_directory "${volume%/*}"; then rmdir "${volume%/*}"; fi
#[end]
}
