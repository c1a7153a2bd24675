package analyze

// DataPresent is the premise of a good copy: its files hold the database.
const DataPresent PremiseID = "data-present"

// A DataWitness is a Node.Model that settles DataPresent. It is shown by the files that were decoded, and never by
// the absence of findings. It is a standing assumption for a role that has no data, such as an arbitrator.
type DataWitness interface {
	DataPremise() Premise
}

// DataPremise says whether the files of the node hold its database.
func (n *Node) DataPremise() Premise {
	if witness, ok := n.Model.(DataWitness); ok {
		return witness.DataPremise()
	}
	return DataPresent.Of(n.Name).Contradicted("it has no data files that a server can open")
}
