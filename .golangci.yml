# What is checked beside go vet: few linters, with nothing left to mend.
version: "2"
run:
  build-tags: [trials]
linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - nolintlint
    - unconvert
    - usestdlibvars
  settings:
    errcheck:
      exclude-functions:
        - fmt.Fprint # to a buffer, or to standard error
        - fmt.Fprintf
        - fmt.Fprintln
        - os.Remove
        - os.RemoveAll
        - (*bufio.Writer).Write # Flush tells
        - (*bufio.Writer).WriteByte
        - (*bufio.Writer).WriteString
        - (*math/rand.Rand).Read
        - (*math/rand/v2.ChaCha8).Read
    staticcheck:
      checks: ["all", "-ST1000", "-ST1005", "-ST1020", "-ST1021", "-ST1022", "-QF*"]
  exclusions:
    rules:
      - linters: [errcheck]
        text: Error return value of `.*[cC]lose` is not checked # of what was read
      - linters: [errcheck]
        path: _test\.go
formatters:
  enable: [gofmt]
