
# Repaired files.

# unpack writes the repaired files of this host, which this script has at its end,
# into a directory OUT. Commands take them from there.
unpack() {
	[ ! -d "$state/OUT" ] || return 0
	grep -q "^#repaired $me\$" "$0" 2>/dev/null || return 0
	rm -rf "$state/new"
	if ! mkdir -p "$state/new/OUT" || ! sed -e "1,/^#repaired $me\$/d" -e "/^#end $me\$/,\$d" -e 's/^#//' "$0" | base64 -d | gzip -dc | tar -xmf - -C "$state/new/OUT" ||
		! mv "$state/new/OUT" "$state/OUT"; then
		stop 1 "The repaired files of this script could not be unpacked into $state. Is the disk full, or the script truncated?"
	fi
}
