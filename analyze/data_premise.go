package analyze

// DataPresent is the premise of a good copy: its files hold the database.
const DataPresent PremiseID = "data-present"

// DataPremise says whether the files of the node hold its database.
func (n *Node) DataPremise() Premise {
	if witness, ok := n.Model.(DataWitness); ok {
		return witness.DataPremise()
	}
	return DataPresent.Of(n.Name).Contradicted("it has no data files that a server can open")
}
