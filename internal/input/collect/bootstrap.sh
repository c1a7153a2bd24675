# Runs on a target: finds the program there or receives it on standard input, runs it as the agent, and removes what it has received.
# It is sent as one line in single quotes through any login shell, csh and fish included. So
# every line ends a command, and there is no single quote, backslash or exclamation mark.
umask 077;
d=;
cleanup() { [ -z "$d" ] || rm -rf "$d"; d=; };
finish() { trap "" HUP INT TERM PIPE; cleanup; };
trap finish EXIT;
trap "finish; exit 130" HUP INT TERM PIPE;

# An installed program may run as root, so only root may be able to write it, or a directory above it.
# With an ACL, the group's permissions are the most that any named user has: acl(5).
program=$(readlink -f "$(command -v lastwrite || echo /usr/local/bin/lastwrite)" 2>/dev/null);
case $program in /*) [ -f "$program" ] && [ -x "$program" ] || program= ;; *) program= ;; esac;
part=$program;
while [ -n "$program" ]; do
  set -- $(ls -ldn "${part:-/}" 2>/dev/null);
  case ${3:-}.${1:-} in 0.[-d]????-??-*) ;; *) program= ;; esac;
  [ -n "$part" ] || break;
  part=${part%/*};
done;
digest=;
[ -z "$program" ] || digest=$(sha256sum 2>/dev/null <"$program");
form=plain;
command -v gzip >/dev/null && form=gzip;
echo;
echo "lastwrite-target $(uname -s) $(uname -m) $form ${digest%% *}";

sudo=;
[ "$(id -u)" = 0 ] || { sudo -n true 2>/dev/null </dev/null && sudo="sudo -n"; };

# A rule of sudo may allow only a program that was sent. Without a request, the agent ends after its greeting.
read -r size choice || exit 1;
[ "$choice" = installed ] || program=;
[ -z "$program" ] || [ -z "$sudo" ] || $sudo "$program" collect --agent 2>/dev/null </dev/null | grep -q lastwrite-agent || program=;
if [ -n "$program" ]; then
  echo "lastwrite-ready installed";
else
  need=$((size / 1024 + 1024));
  for place in "${TMPDIR:-/tmp}" /var/tmp /dev/shm "${HOME:-/}"; do
    d=$(mktemp -d "$place/lastwrite.XXXXXX" 2>/dev/null) || continue;
    set -- $(df -Pk "$d" 2>/dev/null | tail -n 1);
    [ "${4:-$need}" -lt "$need" ] 2>/dev/null && { cleanup; continue; };
    echo "exit 0" >"$d/lastwrite" && chmod 700 "$d/lastwrite" && "$d/lastwrite" 2>/dev/null && break;
    cleanup;
  done;
  [ -n "$d" ] || { echo "no temporary directory has $need KiB free and allows programs to run (noexec or read-only): tried ${TMPDIR:-/tmp}, /var/tmp, /dev/shm and the home directory" >&2; exit 1; };
  program=$d/lastwrite;
  : >"$program";

  # Each piece is asked for, because the head of BusyBox reads more than it prints.
  while [ "$(wc -c <"$program")" -lt "$size" ]; do
    echo lastwrite-ready;
    read -r form length || exit 1;
    if [ "$form" = gzip ]; then head -c "$length" | gzip -dc; else head -c "$length"; fi >>"$program" || exit 1;
  done;
  [ "$(wc -c <"$program")" -eq "$size" ] || exit 1;
fi;

$sudo "$program" collect --agent
