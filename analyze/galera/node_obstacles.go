package galera

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

func (m *model) obstacles(kind ondisk.ObstacleKind) []ondisk.Obstacle {
	return lists.Where(m.Obstacles, func(o ondisk.Obstacle) bool { return o.Kind() == kind })
}

func (m *model) inTheWay() []string {
	names := analyze.Gather(m.Obstacles, func(o ondisk.Obstacle) []string { return o.Without })
	return lists.Distinct(names, func(name string) string { return name })
}
