package serverstart

import (
	"cmp"
	"encoding/xml"
	"io"
	"io/fs"
	"slices"
	"strings"
)

// CIB is Pacemaker's configuration, below the root of a host.
const CIB = "var/lib/pacemaker/cib/cib.xml"

// A Resource is one of Pacemaker's galera agent.
type Resource struct {
	ID       string // of the clone or the bundle around it, which commands name
	InBundle bool   // its paths are those of a container

	parameters map[string]string
}

// FindResource returns the first in the configuration of a host. In a damaged file, the part before the damage counts.
func FindResource(host fs.FS) (r Resource, found bool) {
	const maxSize = 16 << 20
	text, _ := readText(host, CIB, maxSize)
	decoder := xml.NewDecoder(strings.NewReader(strings.ToValidUTF8(text, "?")))
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }

	var parent Resource
	for {
		token, err := decoder.Token()
		if err != nil {
			return Resource{}, false
		}

		switch e := token.(type) {
		case xml.EndElement:
			if isCollective(e.Name) {
				parent = Resource{}
			}
		case xml.StartElement:
			if isCollective(e.Name) {
				parent = Resource{ID: attribute(e, "id"), InBundle: e.Name.Local == "bundle"}
			} else if e.Name.Local == "primitive" && attribute(e, "type") == "galera" {
				return Resource{cmp.Or(parent.ID, attribute(e, "id")), parent.InBundle, readParameters(decoder, e)}, true
			}
		}
	}
}

func isCollective(element xml.Name) bool {
	return slices.Contains([]string{"clone", "master", "bundle"}, element.Local)
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// readParameters returns the parameters of a primitive. Sets with a rule are skipped: it may not hold on this host.
func readParameters(decoder *xml.Decoder, start xml.StartElement) map[string]string {
	var primitive struct {
		Sets []struct {
			Rule  *struct{} `xml:"rule"`
			Pairs []struct {
				Name  string `xml:"name,attr"`
				Value string `xml:"value,attr"`
			} `xml:"nvpair"`
		} `xml:"instance_attributes"`
	}
	_ = decoder.DecodeElement(&primitive, &start) // the complete sets remain

	parameters := map[string]string{}
	for _, set := range primitive.Sets {
		if set.Rule != nil {
			continue
		}
		for _, pair := range set.Pairs {
			parameters[pair.Name] = cmp.Or(parameters[pair.Name], pair.Value)
		}
	}
	return parameters
}

// command follows mysql_common_start in ClusterLabs/resource-agents heartbeat/mysql-common.sh.
func (r Resource) command(host fs.FS) Command {
	const defaultConfig = "/etc/my.cnf"
	var words []string
	if config := r.parameters["config"]; config != "" || exists(host, defaultConfig) {
		words = append(words, "--defaults-file="+cmp.Or(config, defaultConfig))
	}
	if dir := r.parameters["datadir"]; dir != "" {
		words = append(words, "--datadir="+dir)
	}

	c := ParseCommand(append(words, splitWords(r.parameters["additional_parameters"])...))
	c.dropLaunchOptions()
	c.Sources = []string{CIB}
	for i := range c.arguments {
		c.arguments[i].file = CIB
	}
	return c
}
