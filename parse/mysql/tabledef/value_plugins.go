package tabledef

import (
	"encoding/hex"
	"fmt"
	"net/netip"
)

// xmlType is stored like LONGTEXT (MariaDB/server plugin/type_xmltype/sql_type_xmltype.h Field_xmltype).
const xmlType = "xmltype"

func (c *Column) isXML() bool { return c.field.Plugin == xmlType && c.field.IsBlob() }

func (c *Column) setPluginType(serverVersion int) error {
	switch c.field.Plugin {
	case "inet4":
		c.encoding, c.size = address, 4
	case "inet6":
		c.encoding, c.size = address, 16
	case "uuid":
		if c.encoding, c.size = uuid, 16; swapsEveryUUID(serverVersion) {
			c.encoding = oldUUID
		}
	case "vector":
		c.encoding, c.maxSize = text, c.field.Length
	default:
		return fmt.Errorf("has the unsupported type %q", c.field.Plugin)
	}
	return nil
}

// swapsEveryUUID follows plugin/type_uuid/plugin.cc Type_handler_uuid_dispatcher.
func swapsEveryUUID(serverVersion int) bool {
	firstNewPatch, isListed := map[int]int{1009: 8, 1010: 6, 1011: 5, 1100: 3, 1101: 2}[serverVersion/100]
	if isListed {
		return serverVersion%100 < firstNewPatch
	}
	return serverVersion != 0 && serverVersion < 110201
}

// appendUUID follows plugin/type_uuid/sql_type_uuid.h record_to_memory. A swapped UUID has its five groups in reverse order.
func appendUUID(out, stored []byte, isSwapped bool) []byte {
	groups := [...][]byte{stored[:4], stored[4:6], stored[6:8], stored[8:10], stored[10:]}
	if isSwapped || stored[6]&-stored[8]&0x80 != 0 {
		groups = [...][]byte{stored[12:], stored[10:12], stored[8:10], stored[6:8], stored[:6]}
	}
	for _, group := range groups {
		out = append(hex.AppendEncode(out, group), '-')
	}
	return out[:len(out)-1]
}

func appendAddress(out, stored []byte) []byte {
	ip, _ := netip.AddrFromSlice(stored) // the caller has checked the length
	return ip.AppendTo(out)
}
