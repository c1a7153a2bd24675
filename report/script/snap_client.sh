
# The client of a snap.

# observe_server runs a command that reads the database, which answers only through a leader.
observe_server() {
	reply=$(limited 20 "$ask_sql" 2>&1)
	case $? in
	0) seen=serving size=$expected_members reason="$ask_sql gets an answer" ;;
	126 | 127) seen=silent reason=$reply ;;
	*)
		if [ "$seen" = running ]; then seen=isolated; fi
		reason="$reason; $ask_sql gets no answer"
		;;
	esac
}
