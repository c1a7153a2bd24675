# make help lists the targets. CI runs .ci/run, which needs no make.

PREFIX  ?= /usr/local
VERSION ?= $(shell cat cmd/lastwrite/command/invocation/VERSION)
COMMIT  ?= $(shell git rev-parse HEAD 2>/dev/null)

package := github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation
ldflags := -s -w -X $(package).version=$(VERSION:v%=%) -X $(package).commit=$(COMMIT)

export CGO_ENABLED = 0

.PHONY: build test lint update ci help test-full trials vulnerabilities release-check fuzz bench test-wine man install packages clean

## For every change:

build: ## build ./lastwrite
	go build -trimpath -ldflags '$(ldflags)' -o lastwrite ./cmd/lastwrite

test: ## run the fast tier of tests
	go test ./...

lint: ## run the linter of CI
	.ci/tool golangci-lint run ./...

update: ## rewrite the recorded outputs; read the difference afterwards
	go test ./report/text ./cmd/lastwrite ./internal/testrig/arch ./internal/testrig/schema -update
	go test ./kit/secret/vocabulary -update
	LASTWRITE_TEST_FULL=1 go test ./cmd/lastwrite -run '^TestDocuments$$' -update

ci: ## run all that CI runs, as root on Debian
	bash .ci/run

## Longer checks:

test-full: ## run both tiers with every case
	.ci/test

include internal/testrig/trials.mk

trials: ## run trials on real servers: NAME=race ARGS='-seed 7'; ROOT=DIR for another Debian release
	$(foreach name,$(NAME),$(call run_trial,$(name))$(newline))

# govulncheck has to be installed, and asks vuln.go.dev.
vulnerabilities: ## look for known faults in the modules
	govulncheck ./...

release-check: ## run what CI leaves out, or some stages: ARGS='packages fuzz'
	.ci/release $(ARGS)

fuzz: ## run each fuzz target for FUZZTIME
	.ci/fuzz

bench: ## measure the commands beside the servers' own tools
	.ci/bench

# The three uses with the program for Windows. Needs wine, wine64 and zstd of Debian 13: the Wine of Debian 12 lacks
# bcryptprimitives.dll, which Go needs. With those packages in another root: make test-wine ROOT=DIR
test-wine: ## run the three uses with the program for Windows
	GOOS=windows GOARCH=amd64 go build -trimpath -o dist/lastwrite.exe ./cmd/lastwrite
	$(if $(ROOT),.ci/in-root '$(ROOT)') env WINEDEBUG=-all LC_ALL=C.UTF-8 \
		sh -c 'WINEPREFIX="$$PWD/dist/wine" .ci/three-uses fixtures wine "$$PWD/dist/lastwrite.exe"'

## Packaging:

man: build ## write the manual pages to dist/man
	rm -rf dist/man
	./lastwrite man --dir dist/man

install: build man ## install the program and its pages below PREFIX
	install -D -m 755 lastwrite $(DESTDIR)$(PREFIX)/bin/lastwrite
	install -d $(DESTDIR)$(PREFIX)/share/man/man1
	install -m 644 dist/man/*.1 $(DESTDIR)$(PREFIX)/share/man/man1

# With these flags, the manual pages come from the same compiled packages.
packages: export GOFLAGS += -trimpath -buildvcs=false
packages: ## build the packages for all platforms in dist
	rm -rf dist-extra
	VERSION=$(VERSION:v%=%) COMMIT=$(COMMIT) COMMIT_TIME=$$(git log -1 --format=%ct) COMMIT_DATE=$$(git log -1 --format=%cI) \
		.ci/tool goreleaser release --snapshot --clean --skip=publish,sbom

clean: ## delete what the targets have built
	rm -rf lastwrite dist dist-extra

help:
	@awk -F ':.*## ' '/^## / { print gap substr($$0, 4); gap = "\n" } /^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' Makefile
	@echo; echo 'The values of NAME: $(trial_names)' | fold -s -w 100
