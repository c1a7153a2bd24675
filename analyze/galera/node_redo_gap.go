package galera

// continueFromGap judges the node again, as the server will see it.
func (m *model) continueFromGap() {
	m.WithGap = m.Engine
	atGap := *m.Engine
	atGap.Beyond = nil
	atGap.Doubts = nil
	atGap.Exact = true
	m.Engine = &atGap
	m.judge()
}
