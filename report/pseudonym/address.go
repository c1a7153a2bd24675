package pseudonym

import (
	"net/netip"
	"regexp"
	"strings"
)

var (
	v4Pattern     = regexp.MustCompile(`^\d{1,3}(?:\.\d{1,3}){3}\b`)
	dashedPattern = regexp.MustCompile(`^\d{1,3}(?:-\d{1,3}){3}\b`) // in the names of pods and of cloud hosts
	v6Pattern     = regexp.MustCompile(`^[0-9a-fA-F]{0,4}(?::[0-9a-fA-F]{0,4}){2,7}(?:(?:\.\d{1,3}){3})?`)

	// Pseudonyms are in ranges that no network routes: RFC 1112 section 4, RFC 3849.
	reservedV4 = netip.MustParsePrefix("240.0.0.0/4")
	reservedV6 = netip.MustParsePrefix("2001:db8::/32")
)

// addressAt returns the length and the pseudonym of the IP address with which a text begins, 0 if there is none.
func (t *Table) addressAt(text string) (int, string) {
	if c := text[0]; c != ':' && !isHexDigit(c) {
		return 0, ""
	}
	for _, pattern := range []*regexp.Regexp{v4Pattern, dashedPattern, v6Pattern} {
		match := pattern.FindString(text)
		if !strings.HasSuffix(match, "::") {
			match = strings.TrimSuffix(match, ":")
		}
		if match == "" || startsWithWord(text[len(match):]) {
			continue
		}
		if address, err := netip.ParseAddr(strings.ReplaceAll(match, "-", ".")); err == nil {
			other := t.address(address)
			if other == address {
				return len(match), match
			}
			t.real[other.String()] = address.String()
			if pattern == dashedPattern {
				return len(match), strings.ReplaceAll(other.String(), ".", "-")
			}
			return len(match), other.String()
		}
	}
	return 0, ""
}

// address returns the pseudonym of an address. Two pseudonyms share a prefix as far as their addresses do, so subnets stay subnets.
func (t *Table) address(a netip.Addr) netip.Addr {
	if a.Is4In6() {
		return netip.AddrFrom16(t.address(a.Unmap()).As16())
	}
	if a.IsUnspecified() || a.IsLoopback() || reservedV4.Contains(a) || reservedV6.Contains(a) {
		return a
	}
	in := a.AsSlice()
	out := a.AsSlice()
	fixed := 8 // bits that say only that this is a pseudonym
	if a.Is4() {
		out[0] = 240 + t.digest("network", string(in[:1]))[0]%15
	} else {
		fixed = copy(out, reservedV6.Addr().AsSlice()[:4]) * 8
	}
	for bit := fixed; bit < a.BitLen(); bit++ {
		out[bit/8] ^= t.digest("address", netip.PrefixFrom(a, bit).Masked().String())[0] & (0x80 >> (bit % 8))
	}
	other, _ := netip.AddrFromSlice(out) // it has the length of an address
	return other
}

func isHexDigit(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'f' }
