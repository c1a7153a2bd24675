package paste

import (
	"regexp"

	"github.com/lastwrite/lastwrite/kit/sieve"
)

// lines holds the rules that every line is asked for, all in one pass.
var lines sieve.Set

const traceForm = `^\++ (?:[A-Za-z_]\w*\+?=|'\[' |\[\[ |(?:exec|export|trap|set|id|install|test) )`

// hosts holds how lines begin that name their host.
var hosts sieve.Set

var (
	// stateLine is a line of grastate.dat, viewLine one of gvwstate.dat
	// (galera galera/src/saved_state.cpp, gcomm/src/view.cpp ViewState). What
	// grep or a quotation puts in front is left out.
	stateLine = lines.Rule(`(?:^|[\s>:|])(# (?i:GALERA saved state)|# saved replication state|(?:version|uuid|seqno|cert_index|safe_to_bootstrap):\s*(?:[\w.-]*|\S*\d\S*|-?\d.*))\s*$`)
	// typedLine is one that is alone, whatever its value looks like. Editors write
	// the first letter large, and pages take underscores for italics.
	typedLine = lines.Rule(`^\s*((?i:uuid|seqno|safe_?to_?bootstrap))\s*[:=]\s*(\S+)\s*$`)
	viewLine  = lines.Rule(`(?:^|[\s>:|])(my_uuid: *[\w-]+|#?vwbeg|view_id: [\w -]+|bootstrap: \d|member: [\w-]+ \d+|#?vwend)\s*$`)
	// logLine begins with a time or names the writer.
	logLine = lines.Rule(`\[(?:ERROR|Error|Warning|Note|System)\]|WSREP|InnoDB: |level=|^\W*\d{4}-\d\d-\d\d[ T]+\d?\d:\d\d:\d\d|^\w{3} +\d+ \d\d:\d\d:\d\d `)
	// logBlock goes on with what a line of a log began: the views of Galera.
	logBlock = lines.Rule(`^(?:[ \t]+\S|View:$|=====|\}|\d+: [0-9a-f]{8}-)`)
	// viewDetail is a line of such a message that nothing else looks like.
	viewDetail = lines.Rule(`^\s*(?:(?:id|Group state|Local state): +[0-9a-f-]{36}:-?\d+|group UUID *= .*|\d+: [0-9a-f-]{36}, .*)$`)
	// preambleLine follows "GCache DEBUG: opened preamble:" at every start of Galera 4.
	preambleLine = lines.Rule(`^\s*(?:(?:Version|Offset|Synced|Encrypted|Enc\w+|MasterKey\w+): -?[\w-]+|UUID: [0-9a-f-]{36}|Seqno: -?\d+ - -?\d+)$`)
	// daemonLine is a line of a log of LXD, Incus, searchd, a backup, an SST's tools or a container's entrypoint.
	daemonLine = lines.Rule(`^\W*(?:Error|FATAL|WARNING|panic): |\blvl=\w+ msg=|^(?:EROR|CRIT|WARN|INFO|DBUG|ERROR|WARNING) *\[\d|` +
		`\[\w{3} \w{3} +\d+ [\d:.]+ \d{4}\] \[\d+\]|^\[\d\d\] \d{4}-|^\d{6} +\d+:\d\d:\d\d |(?:ERROR|WARN|INFO) +==> |\w\[\d+\]: |: Assertion |` +
		`^rsync(?: error)?: | socat\[\d+\] E |^\S*[mx]bstream: `)
	// traceLine is a command that only "set -x" prints after a plus sign.
	traceLine = lines.Rule(traceForm)
	plusLine  = lines.Rule(`^\++ `)
	// fence surrounds a block of code in Markdown or Jira.
	fence = lines.Rule("^\\s*(?:```|~~~|\\{code|\\{noformat)")
	// fileName is in the listing of a data directory, and seldom alone in a log.
	fileName = lines.Rule(`(?:^|\s)(?:\d{16}-\d{16}|metadata[12]|open-\d+|snapshot-\d+-\d+-\d+|ibdata1|aria_log_control|galera\.cache|manticore\.json)(?:\s|$)|^\.?/\S+$`)
	// yamlKey is the name of a pod as the key of an object.
	yamlKey = lines.Rule(`^\s+([A-Za-z][\w.-]*-\d+):[ {]*$`)
	// positionSentence has a position between two ordinary words: "Assigning UUID:310 to".
	positionSentence = lines.Rule(`^[\W_]*[A-Za-z]+ [0-9a-f-]{36}:-?\d+ [a-z]`)
	// prompted has the end of a prompt: no line without it is a command line.
	prompted = lines.Rule(`[$#%>](?: |$)`)
	// looped begins a command over several hosts.
	looped = lines.Rule(`for `)
	// fileHead is what head and tail print before each of several files.
	fileHead  = lines.Rule(`^==> (.+) <==\s*$`)
	statePath = lines.Rule(`/\S*grastate`)
	// stateFile is the path that more, bat and people write before a state file.
	stateFile = lines.Rule(`^(?:[ │]*File: *|\++ +)?(\S+/(?:grastate|gvwstate)[\w.-]*):?$`)
	// host is a name or an address alone in its line, as a loop with echo prints it.
	host = lines.Rule(`^(?:[A-Za-z][\w-]*(?:\.[A-Za-z][\w-]*){2,}|\d+\.\d+\.\d+\.\d+)$`)
	// pager is what more and less leave in a text.
	pager = lines.Rule(`^(?:--More--(?:\(\d+%\))?|\(END\)|lines \d+-\d+(?:/\d+)?(?: \(END\))?)$`)
	// asked is a command that prints a state file, missing what it says without one.
	asked   = regexp.MustCompile(`\bcat\b.*grastate\.dat`)
	missing = lines.Rule(`grastate\.dat['’"]?: No such file`)
	// counted is a seqno without its UUID, as Percona's operator prints it.
	counted = lines.Rule(`It is ([\w.-]+) node with sequence number \(seqno\): (-?\d+)|LAST_LINE:([\w.-]+):(-?\d+):`)
	// recovered is what galera_recovery prints, or a position that somebody cut out.
	recovered = lines.Rule(`^(?:(?:_WSREP_START_POSITION=)?["']?--wsrep[-_]start[-_]position=)?([0-9a-f]{8}-[0-9a-f-]{27}:-?\d+)["']?$`)
	// created is what kubectl says of a pod that it makes to print a file, and pssh of a
	// host that answered.
	created = lines.Rule(`^pod/([\w.-]+) created$|^\[\d+\] \d\d:\d\d:\d\d \[[A-Z]+\] ([\w.-]+)`)
	// ofFile ends a heading that names a state file after its node.
	ofFile = regexp.MustCompile(`[._-](grastate|gvwstate)(?:\.dat)?$`)
	// hostHead is what ansible prints before the output of each host.
	hostHead = lines.Rule(`^(?:(?:ok|changed|fatal): \[)?([\w.-]+)(?: \| [A-Z]+!? \| rc=|\](?: =>|:))`)
	// position is a row of a table in which somebody collected the positions.
	position = lines.Rule(`^[\W_]*([\w.-]*\w)[\W_]+([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})[:,;|\s]+(-?\d+)(?:[^\w.,'-]|[.,]?$|, )`)
	// remote is a command that prints a file of another host or container, and asking
	// one that is known without its prompt.
	remote = regexp.MustCompile(`\b(?:ssh|rsh|shell|exec|logs) +(?:(?:-[cnpuil]|--\w+) +\S+ +|-\S+ +)*(?:pods?/|\w+@)?(\w[\w.-]*(?:/\d+)?)(?:\s|$)`)
	asking = lines.Rule(`\b(?:ssh|rsh|shell|exec)\b.* ["']?(?:/bin/)?cat\b.*grastate\.dat`)
	// hostPrompt is a prompt without the name of a user, and shells that show none.
	hostPrompt = lines.Rule(`^\[?([A-Za-z][\w.-]*)(?:[: ][~/]\S*)?\]? ?[#$] (?:sudo +)?(?:cat|ls|ll|mysql|mariadb|mysqld|mariadbd|galera_recovery) `)
	shells     = regexp.MustCompile(`^(?:ba|da|z|k)?sh(?:-[\d.]+)?$`)
	// stateArgument is the file that a command prints.
	stateArgument = regexp.MustCompile(`[^\s'"=]*grastate[^\s'";|)]*`)
	// heading is a word of its own that may name a node: "db1:", "### db1", "On db1:".
	heading = lines.Rule(`^(?:(?:#+ |h[1-6]\. |\d{1,2}[.)] |[*=<\[-])[\W_]*(?:(?i:on|from|host) +)?([\w.-]*\w)[\W_]*|(?:(?i:on|from|host) +)?([\w.-]*\w):\W*)$`)
	// omitted is what people write in the place of lines that they left out, and commands
	// after a prompt that looks like the mark of a heading.
	omitted = regexp.MustCompile(`^(?i:snip|snipped|snap|cut|truncated|omitted|redacted|hostname|date|pwd|whoami)$`)
	// total is what ls -l begins with, in any language.
	total = lines.Rule(`(?m)^[^\s\d/._-]+ \d[\d.,]*[KMGT]?\r?$`)
	// nodeHead is how people name the node that the next lines are of.
	nodeHead = lines.Rule(`^[\W_]*((?i:node|server|host|member|galera|mariadb|mysql|pxc|db)(?:[ _-]\w{1,12}|\d+)(?:-\d+)?)[\W_]*(?:\([^()]*\)[\W_]*)?$`)
	// subject is a host that a sentence begins with: "db1 shows position 31:".
	subject = lines.Rule(`^([A-Za-z][\w.-]*\d[\w.-]*|\d+\.\d+\.\d+\.\d+) .*:$`)
	// sentence ends with the name of a host: "This is the file on db1:", "Subject: db1".
	sentence = lines.Rule(`\b(?i:on|from|of) +(?:(?i:node|host|server) +)?([\w.-]*\d[\w.-]*?)[:.]?$|(?:\b(?i:is)|^(?i:subject|host|hostname|node|server|pod):) +([A-Za-z][\w.-]*\d[\w-]*)[:.]?$`)
)
