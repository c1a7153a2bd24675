# What make packages builds, for anybody with a checkout. It is the same whoever
# builds it: no paths, no clock, no C.
#
# The Makefile passes the commit and its time: goreleaser knows neither in a clone without a remote.
version: 2
project_name: lastwrite
snapshot:
  version_template: "{{ .Env.VERSION }}" # from the Makefile: there are no tags
before:
  hooks:
    - go mod verify
    - .ci/copy-docs dist-extra/doc
    - go run ./cmd/lastwrite man --dir dist-extra/man
    - sh -c "mkdir -p dist-extra/completion && for s in bash zsh fish; do go run ./cmd/lastwrite completion $s > dist-extra/completion/lastwrite.$s; done"
builds:
  - &program
    id: linux
    main: ./cmd/lastwrite
    binary: lastwrite
    env: [CGO_ENABLED=0]
    goos: [linux]
    goarch: [amd64, arm64]
    flags: [-trimpath, -buildvcs=false]
    ldflags:
      - -s -w -buildid=
      - -X github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation.version={{ .Version }}
      - -X github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation.commit={{ .Env.COMMIT }}
    mod_timestamp: "{{ .Env.COMMIT_TIME }}"
    hooks:
      post: cp -p "{{ .Path }}" dist-extra/lastwrite-linux-{{ .Arch }}
  - <<: *program
    id: laptop
    goos: [darwin, windows]
    hooks: {}
archives:
  - &archive
    id: linux
    ids: [linux]
    formats: [tar.gz]
    name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - &doc {src: dist-extra/doc, dst: ., info: &owned {owner: root, group: root, mtime: "{{ .Env.COMMIT_DATE }}"}}
      - &man {src: dist-extra/man, dst: man, info: *owned}
      - &completion {src: dist-extra/completion, dst: completion, info: *owned}
    builds_info: *owned
  - <<: *archive
    id: laptop
    ids: [laptop]
    files:
      - *doc
      - *man
      - *completion
      - {src: dist-extra/lastwrite-linux-*, strip_parent: true, info: *owned} # collect sends these to the hosts
nfpms:
  - id: packages
    ids: [linux]
    package_name: lastwrite
    maintainer: lastwrite maintainers <maintainers@lastwrite.example>
    description: |
      Which node of a dead database cluster wrote last.
      Reads copies of the data directories of cowsql, dqlite, Galera, Manticore
      and WeSQL clusters, ranks them, forecasts each start, and writes repaired
      copies. Starts no server and changes nothing that it reads.
    section: database
    formats: [deb, rpm]
    mtime: "{{ .Env.COMMIT_DATE }}"
    contents:
      - src: dist-extra/doc
        dst: /usr/share/doc/lastwrite
        type: tree
      - src: dist-extra/man/*.1
        dst: /usr/share/man/man1/
      - src: dist-extra/completion/lastwrite.bash
        dst: /usr/share/bash-completion/completions/lastwrite
      - src: dist-extra/completion/lastwrite.zsh
        dst: /usr/share/zsh/vendor-completions/_lastwrite
      - src: dist-extra/completion/lastwrite.fish
        dst: /usr/share/fish/vendor_completions.d/lastwrite.fish
checksum:
  name_template: "{{ .ProjectName }}_{{ .Version }}_SHA256SUMS"
  algorithm: sha256
sboms:
  - artifacts: archive
changelog:
  disable: true # CHANGELOG.md is written for users
release:
  draft: true
