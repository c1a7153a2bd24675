package analyze

import "cmp"

// LookUpLastWrites ends every doubt about a loss, where no file can.
const LookUpLastWrites = "look up the application's last acknowledged writes"

// Remedy returns the way to end the doubt or the condition that the loss statement names first, "" if it has none.
func (b Basis) Remedy() string {
	var general, assumed string
	for _, p := range b {
		switch {
		case p.Remedy == "":
		case p.Support == Assumed:
			assumed = cmp.Or(assumed, p.Remedy)
		case p.isGeneral:
			general = cmp.Or(general, p.Remedy)
		default:
			return p.Remedy
		}
	}
	return cmp.Or(general, assumed)
}

const lookUpLastWrites = "look up the application's last acknowledged writes"

// settlingActions has the step of a finding's page that ends its doubt, by the finding's ID.
var settlingActions = map[string]string{
	"LWC100": "look for the missing segment on the host, and copy the directory again",
	"LWG009": "compare the checksums of the tables between the nodes",
	"LWG026": "keep a copy of the directory, and " + lookUpLastWrites,
	"LWG057": "look for binary logs or a data directory that are newer than the backup",
	"LWG140": "copy the directory again, unless an import of that table was interrupted",
	"LWG141": "repair the table, and compare its rows with a backup",
	"LWG151": "find that node's own rows with lastwrite diff --tables",
	"LWG200": lookUpLastWrites + " before that bootstrap",
	"LWM010": "look up the last documents that were written",
	"LWM063": "look up the last documents that were written before that outage",
	"LWW007": "look for the missing log file in the original directory and in backups",
	"LWW022": "keep a copy of the former leader, and compare that row between the nodes",
	"LWX012": "check that the tables have the last writes before that transfer",
	"LWX023": "run CHECK TABLE on the damaged tables, on every member",
}
