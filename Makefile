# The targets that people use. CI runs .ci/run, which needs no make.

PREFIX   ?= /usr/local
VERSION  ?= $(shell cat cmd/lastwrite/command/VERSION)
COMMIT   ?= $(shell git rev-parse HEAD 2>/dev/null)
FUZZTIME ?= 60s
DIFFERENTIAL ?=
CRASHES  ?= 20
CRASHLOOP ?=
ROOT     ?=
DEATHS   ?=
FAULTS   ?=
TRIALS   ?=
SUITES   ?=
CUTS     ?=
STAGES   ?=

package := github.com/lastwrite/lastwrite/cmd/lastwrite/command
ldflags := -s -w -X $(package).version=$(VERSION:v%=%) -X $(package).commit=$(COMMIT)

export CGO_ENABLED = 0
bench differential crashloop trials-galera deaths: export LASTWRITE_TEST_FULL = 1

.PHONY: build test test-full ci lint fuzz bench differential crashloop trials trials-galera trials-raft trials-manticore trials-starts trials-suites deaths faults update man install packages clean

build:
	go build -trimpath -ldflags '$(ldflags)' -o lastwrite ./cmd/lastwrite

test:
	go test ./...

# Both tiers: also real servers and libraries, the browser and the external corpus. Lists every skipped test with its reason.
test-full:
	.ci/test-full

ci:
	bash .ci/run

# What CI leaves out because of its duration. To repeat some stages: make release-check STAGES='api fuzz'
.PHONY: release-check
release-check:
	.ci/release $(STAGES)

# The linter as in .ci/run, and known holes in what the program is built from:
# govulncheck has to be installed, and asks vuln.go.dev.
lint:
	.ci/tool golangci-lint run ./...
	govulncheck ./...

# Every fuzz target for FUZZTIME.
fuzz:
	FUZZTIME=$(FUZZTIME) .ci/fuzz

bench:
	go test -run '^$$' -bench . -benchmem ./...

# The forecasts against the real libraries, on many more damaged copies than
# the ordinary tests have time for: docs/dev/differential.md. See internal/testrig/reallib
# for what it needs; for another run: make differential DIFFERENTIAL='-seed 7'
differential:
	go test -count=1 -timeout 12h -v -run '^TestDifferential' ./internal/testrig/differential -long $(DIFFERENTIAL)

# Real MariaDB servers with Galera, killed under load CRASHES times in each
# configuration, and backed up as often; more than the ordinary tests have time
# for. See internal/testrig/realserver for what it needs. For another run, or the servers
# of another Debian release, whose files lie in DIR:
#   make crashloop CRASHLOOP='-crash-seed 7 -crash-keep /var/tmp/wrong'
#   make crashloop ROOT=DIR
crashloop:
	go test -count=1 -timeout 12h -v $(if $(ROOT),-exec '$(CURDIR)/.ci/in-root $(ROOT)') -run '^TestGalera(Crashes|Backups|MySQL)$$' \
		./internal/testrig/servers -crashes $(CRASHES) $(CRASHLOOP)

# Randomized outages of real MariaDB Galera and Incus clusters: docs/dev/trials.md. For other seeds:
#   make trials TRIALS='-seed 500 -trials 10'
trials: trials-suites trials-galera trials-raft trials-manticore trials-power-cuts

# The race, clusters with a past, and the vendors' guides. All need root: docs/dev/trials-race.md and docs/dev/trials-lives.md.
.PHONY: trials-race trials-lives trials-aimed trials-guides
trials-race:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/life -run '^TestRace$$' -race-outages $(TRIALS)

trials-lives:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/life -families galera,incus $(TRIALS)

trials-aimed:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/life -aimed $(TRIALS)

trials-guides:
	go test -count=1 -timeout 2h -v ./internal/testrig/trials/raft -run 'Guide$$' -guides
	go test -count=1 -timeout 2h -v ./internal/testrig/trials/life ./internal/testrig/trials/manticore -p 1 -run TestGuide -guide
	LASTWRITE_TEST_FULL=1 go test -count=1 -timeout 1h -v ./internal/testrig/trials/wesql -guide

# Galera and Incus clusters on test hosts that lose their page cache. Needs root and loop devices. For another draw:
#   make trials-power-cuts CUTS='-seed 500 -galera 12 -incus 0'
.PHONY: trials-power-cuts
trials-power-cuts:
	go test -count=1 -timeout 24h -v ./internal/testrig/trials/life -run TestPowerCuts -outages 6 -clusters 5 -galera 60 -incus 20 $(CUTS)

# Galera under Docker Compose, and with $KUBERNETES_BIN in pods. Needs root: docs/dev/trials-containers.md.
.PHONY: trials-containers
trials-containers:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/life -compose 12 -pods 3 $(TRIALS)

# Galera on Kubernetes, with and without mariadb-operator. Needs root and their programs: docs/dev/trials-kubernetes.md.
.PHONY: trials-kubernetes
trials-kubernetes:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/pods -kubernetes '$(KUBERNETES_BIN)' -operator '$(MARIADB_OPERATOR)' $(TRIALS)

# Snapshots of MariaDB's own test suites. Needs root and Debian's mariadb-test. For another draw:
#   make trials-suites SUITES='-seed 7'
trials-suites:
	go test -count=1 -timeout 24h -v ./internal/testrig/trials/suites -trials 150 $(SUITES)

# Incus runs on test hosts, which need root: docs/dev/test-hosts.md.
trials-raft:
	go test -count=1 -timeout 24h -v ./internal/testrig/trials/raft -trials 30 $(TRIALS)

# Manticore runs on test hosts too, and is skipped without $MANTICORE.
trials-manticore:
	go test -count=1 -timeout 24h -v ./internal/testrig/trials/manticore -run TestManticore -trials 12 $(TRIALS)

# Split brains and undo: docs/dev/replay-trials.md.
.PHONY: trials-replay
trials-replay:
	LASTWRITE_TEST_FULL=1 go test -count=1 -timeout 24h -v ./internal/feature/handback -run 'RandomForks|UndoUnderLoad' -forks 300 $(TRIALS)
	go test -count=1 -timeout 24h -v ./internal/testrig/trials/raft -run IncusForks -forks 30 $(TRIALS)

# Dumps are loaded into real servers: docs/dev/trials-dump.md.
.PHONY: trials-dump
trials-dump:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/dump -tables 400 $(if $(ROOT),-root '$(ROOT)') $(TRIALS)

.PHONY: trials-until
trials-until:
	go test -count=1 -timeout 2h -v ./internal/testrig/trials/dump -run Until -points 100 $(TRIALS)

.PHONY: trials-undo
trials-undo:
	LASTWRITE_TEST_FULL=1 go test -count=1 -timeout 2h -v ./internal/testrig/trials/dump -run WhileApplicationsWrite -busy 18 $(TRIALS)

.PHONY: trials-dump-crashes
trials-dump-crashes:
	LASTWRITE_TEST_FULL=1 go test -count=1 -timeout 6h -v $(if $(ROOT),-exec '$(CURDIR)/.ci/in-root $(ROOT)') ./internal/feature/dump \
		-run 'TestCrashes|TestDiffTables' -crashes $(CRASHES) -rows 1000000 $(TRIALS)

# Verdicts on backups and their restore steps: docs/dev/trials-backups.md.
.PHONY: trials-backups
trials-backups:
	LASTWRITE_TEST_FULL=1 go test -count=1 -timeout 6h -v $(if $(ROOT),-exec '$(CURDIR)/.ci/in-root $(ROOT)') ./internal/testrig/trials/backups -folders 100 -nights 1 -trials 300 -chains 20 $(if $(ROOT),,-drills 24 -programs) $(TRIALS)

# Outages that an operator has already tried to repair: docs/dev/trials.md.
.PHONY: trials-attempts
trials-attempts:
	LASTWRITE_TEST_FULL=1 go test -count=1 -timeout 24h -v ./internal/testrig/trials/loopback -run EarlierAttempts -attempts 10 -outages 3 $(TRIALS)

trials-galera:
	go test -count=1 -timeout 24h -v $(if $(ROOT),-exec '$(CURDIR)/.ci/in-root $(ROOT)') ./internal/testrig/trials/loopback -trials 30 $(TRIALS)

# Known causes of failed starts, injected on test hosts: docs/dev/trials-starts.md.
trials-starts:
	go test -count=1 -timeout 6h -v ./internal/testrig/trials/starts -starts $(TRIALS)

# Clusters of real hosts (MariaDB 10.5, 10.11 and 11.8, Incus, LXD, Manticore) and of
# pods die in several ways and are brought back by what the program prints, typed word
# for word. Needs root: docs/dev/test-hosts.md. Pods need $KUBERNETES_BIN (see internal/testrig/deaths/deaths_test.go).
# Manticore needs $MANTICORE.
# For a few: make deaths DEATHS=/dead-incus
deaths:
	go test -count=1 -timeout 12h -v -run '^Test(Deaths|ScriptSituations|RowComparison|Verdicts|LowPositions|LoggedCorruption|FullDisk|DroppedSegment|SecondCopy|DamagedBase|BuiltInDataDirectory|ContainerOptionsAndSurvivor|ThreeCommands|RescueUnderWrites|CollectEqualsCopy|MovedDataDirectory|KubernetesSite|BindMountSite|DataRootSite|CollectTenHosts)$$$(DEATHS)' ./internal/testrig/deaths -deaths

# recover.sh is killed, or its host loses power, before and after each of its commands on
# real hosts. Needs the same. For a few: make faults FAULTS=/Red_Hat_bootstrap/node1_
faults:
	go test -count=1 -timeout 12h -v -run '^TestScript(Faults|Surprises)$$$(FAULTS)' ./internal/testrig/deaths -deaths

# The three uses with the program for Windows. Needs wine, wine64 and zstd of Debian 13: the Wine of Debian 12 lacks
# bcryptprimitives.dll, which Go needs. With those packages in another root: make test-wine ROOT=DIR
.PHONY: test-wine
test-wine:
	GOOS=windows GOARCH=amd64 go build -trimpath -o dist/lastwrite.exe ./cmd/lastwrite
	$(if $(ROOT),.ci/in-root '$(ROOT)') env WINEDEBUG=-all LC_ALL=C.UTF-8 \
		sh -c 'WINEPREFIX="$$PWD/dist/wine" .ci/three-uses fixtures wine "$$PWD/dist/lastwrite.exe"'

# Rewrites the recorded outputs. Read the difference before it is committed.
update:
	go test ./report/text ./cmd/lastwrite ./internal/testrig/arch ./internal/testrig/schema -update
	go test ./internal/kit/secret/vocabulary -update
	LASTWRITE_TEST_FULL=1 go test ./cmd/lastwrite -run '^TestDocuments$$' -update

man: build
	rm -rf dist/man
	./lastwrite man --dir dist/man

install: build man
	install -D -m 755 lastwrite $(DESTDIR)$(PREFIX)/bin/lastwrite
	install -d $(DESTDIR)$(PREFIX)/share/man/man1
	install -m 644 dist/man/*.1 $(DESTDIR)$(PREFIX)/share/man/man1

# Packages and archives for every system, in dist, from this checkout. With these flags, the manual pages come from the same compiled packages.
packages: export GOFLAGS += -trimpath -buildvcs=false
packages:
	rm -rf dist-extra
	VERSION=$(VERSION:v%=%) COMMIT=$(COMMIT) COMMIT_TIME=$$(git log -1 --format=%ct) COMMIT_DATE=$$(git log -1 --format=%cI) \
		.ci/tool goreleaser release --snapshot --clean --skip=publish,sbom

clean:
	rm -rf lastwrite dist dist-extra
