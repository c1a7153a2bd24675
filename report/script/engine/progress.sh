
# What an earlier run of this script has done.

# finished_steps prints the numbers of the steps that are complete on this host.
# It changes the state of the run, so call it only in a subshell.
finished_steps() {
	mode=order stage=progress count=0 earlier='' queued='' own_steps='' open_steps=''
	steps >/dev/null
	for own_step in $own_steps; do is_in "$own_step" "$open_steps" || say "$own_step"; done
}

# note_progress counts the current command for finished_steps. Advice is never run.
note_progress() {
	[ "$command_kind" != advice ] || return 0
	is_in "$at" "$own_steps" || own_steps="$own_steps $at"

	read_note "$state/$count/done"
	case $note_text in done*) ;; *) open_steps="$open_steps $at" ;; esac
}

# show_progress follows the table of the steps. It prints nothing in a first run.
show_progress() {
	progress=''
#[if hosts]
	if [ "$mode" = order ]; then
		for number in $everyone; do
			read_field "$scratch/survey-$number" finished-step || continue
			name_nodes "$number"
			add_progress "$node_names" "$field_values"
		done
	fi
#[end]
	if [ "$mode" = go ] && [ -f "$state/log" ]; then add_progress '' "$(finished_steps)"; fi

	[ -z "$progress" ] || say "" "This run resumes an earlier one, and skips what is done:$progress"
}

# add_progress NODE STEPS adds a line to $progress. NODE is empty for the steps of this host.
add_progress() {
	listed=''
	for finished in $2; do listed="${listed:+$listed, }$finished"; done

	case $listed in
	'') return 0 ;;
	*,*) listed="steps $listed" ;;
	*) listed="step $listed" ;;
	esac
	progress="$progress
  done${1:+ on $1}: $listed"
}
