package hostlayout

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
)

// EncodeInfo returns the info.yaml of n. Fields that are not set are written
// as 0 and "".
func EncodeInfo(n Node) []byte {
	var b bytes.Buffer
	encodeNode(&b, n, "", "")
	return b.Bytes()
}

// EncodeCluster returns the cluster.yaml of the members, in their order.
func EncodeCluster(members []Node) []byte {
	return encodeList(members, func(b *bytes.Buffer, n Node) { encodeNode(b, n, "- ", "  ") })
}

// EncodeRecovery returns the recovery.yaml that microcluster looks for in a
// recovery archive (cluster/recover.go DqliteMember).
func EncodeRecovery(members []Node) []byte {
	return encodeList(members, func(b *bytes.Buffer, n Node) {
		fmt.Fprintf(b, "- id: %d\n  address: %s\n  role: %s\n  name: %s\n",
			n.ID.V, encodeText(n.Address.V), n.Role.V.GoWord(), encodeText(n.Name.V))
	})
}

// EncodeRaftNodes returns the raft_nodes.yaml that LXD looks for in a
// recovery archive.
func EncodeRaftNodes(members []Node) []byte {
	return encodeList(members, func(b *bytes.Buffer, n Node) {
		b.WriteString("- nodeinfo:\n")
		encodeNode(b, n, "    ", "    ")
		fmt.Fprintf(b, "  name: %s\n", encodeText(n.Name.V))
	})
}

// EncodeNodeStore returns the node-store of the C server interface (cowsql
// src/server.c writeNodeStore). Addresses must not contain a line break.
func EncodeNodeStore(members []Node) ([]byte, error) {
	var b bytes.Buffer
	b.WriteString(serverFormat + "\n")
	for _, n := range members {
		if err := oneLine(n.Address.V); err != nil {
			return nil, err
		}
		fmt.Fprintf(&b, "%s\n%d\n%s\n", n.Address.V, n.ID.V, n.Role.V)
	}
	return b.Bytes(), nil
}

// EncodeServerInfo returns the server-info of the C server interface (cowsql
// src/server.c writeLocalInfo). The address must not contain a line break.
func EncodeServerInfo(n Node) ([]byte, error) {
	if err := oneLine(n.Address.V); err != nil {
		return nil, err
	}
	return fmt.Appendf(nil, "%s\n%s\n%d\n", serverFormat, n.Address.V, n.ID.V), nil
}

// EncodeDaemon returns the daemon.yaml of microcluster for a member without listeners of
// its own.
func EncodeDaemon(name, address string) []byte {
	return fmt.Appendf(nil, "name: %s\naddress: %s\nservers: {}\n", encodeText(name), encodeText(address))
}

// EncodeAddress returns an address as the value of a key in a YAML file of
// microcluster.
func EncodeAddress(address string) []byte { return []byte(encodeText(address)) }

func oneLine(s string) error {
	if strings.ContainsAny(s, "\n\x00") {
		return fmt.Errorf("address %s does not fit on one line", strconv.QuoteToASCII(s))
	}
	return nil
}

func encodeList(members []Node, write func(*bytes.Buffer, Node)) []byte {
	if len(members) == 0 {
		return []byte("[]\n")
	}
	var b bytes.Buffer
	for _, n := range members {
		write(&b, n)
	}
	return b.Bytes()
}

// encodeNode writes the three keys of the Go client's NodeInfo.
func encodeNode(b *bytes.Buffer, n Node, first, rest string) {
	fmt.Fprintf(b, "%sID: %d\n%sAddress: %s\n%sRole: %d\n", first, n.ID.V, rest, encodeText(n.Address.V), rest, n.Role.V)
}

// encodeText quotes a text unless every YAML library reads it back as it is.
func encodeText(s string) string {
	out, err := yaml.Marshal(s)
	if plain := string(out) == s+"\n"; err != nil || !plain || !printable(s) || strings.HasPrefix(s, "? ") { // goccy/go-yaml 1.19 leaves the latter plain and cannot read it
		return doubleQuoted(s)
	}
	return s
}

// doubleQuoted escapes bytes as YAML 1.1 and 1.2 read them back. Bytes that
// are not UTF-8 become U+FFFD: YAML cannot hold them.
func doubleQuoted(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r < 0x20 || r >= 0x7f && r < 0xa0:
			fmt.Fprintf(&b, `\x%02x`, r)
		default:
			b.WriteRune(r)
		}
	}
	b.WriteByte('"')
	return b.String()
}
