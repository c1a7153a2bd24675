package command

import "time"

// A busy test machine needs longer than a user would wait.
func init() { completionTime = time.Minute }
