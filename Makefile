SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
GO ?= go
FUZZTIME ?= 20s
# Tests of live mode often wait, so more packages run at once than there are cores.
JOBS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
# Compiling is faster with fewer garbage collections, and without tables for debuggers. Fewer libraries would hardly help, because
# no single one takes most of the time.
export GOGC ?= 400
export GOFLAGS := -gcflags=all=-dwarf=false $(shell $(GO) env GOFLAGS)
DIST ?= dist
PARTS ?= postgres-cost
TARGETS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "make %-9s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

TEST_FLAGS = -vet=off -p $(JOBS) -timeout 2h
# The cache of go test does not see a variable that is read before the first test. It would print the result of the short form.
ifeq ($(HOPCHECK_TESTS),whole)
TEST_FLAGS += -count=1
endif
# The tests of the manual build the command live.
LIVE = ./sim/internal/live/... ./docs/... ./sim/internal/testkit/reference
NOT_LIVE = $(filter-out $(shell $(GO) list $(LIVE)),$(shell $(GO) list ./...))
# Tests that import the overlay need it, except those of the launcher. `simrun test` builds them once, and `go test` would build them twice.
IMPORTS_OVERLAY = {{range .Deps}}{{if eq . "github.com/hopcheck/hopcheck/sim/internal/simulation/overlay"}}{{$$.ImportPath}}{{end}}{{end}}
SIMULATING = $(shell $(GO) list -test -f '$(IMPORTS_OVERLAY)' $(filter-out %/simrun/launcher,$(NOT_LIVE)) | sed -n 's/\.test$$//p')

.PHONY: test
test: ## test the simulator, the models and the judge; long tests in a short form, unless HOPCHECK_TESTS=whole
	@echo 'With an empty build cache, the first results come after some minutes.'
	@$(GO) list -test ./... >/dev/null # make ignores its errors in the lists above, and would test nothing
	@$(GO) test $(TEST_FLAGS) $(filter-out $(SIMULATING),$(NOT_LIVE))
	@$(GO) run ./cmd/simrun test $(TEST_FLAGS) $(SIMULATING)

.PHONY: test-live
test-live: ## test live mode and the manual, with the servers that are installed
	$(GO) test $(TEST_FLAGS) $(LIVE)

# These libraries are slow to compile, and live spends little time in them: the AWS SDK, and a JSON package of the MySQL client.
UNOPTIMISED = $(foreach path,github.com/aws/... github.com/goccy/...,'-gcflags=$(path)=-N -l -dwarf=false')

.PHONY: install
install: ## install simrun and live; with an empty build cache, that is faster than go install
	@echo 'With an empty build cache, this takes some minutes.'
	$(GO) install -ldflags=-s $(UNOPTIMISED) ./cmd/simrun ./cmd/live

.PHONY: run
run: ## print what the five example programs guarantee
	$(GO) run ./cmd/simrun

.PHONY: dist
dist: ## build archives, wheels and npm packages for TARGETS, with checksums, in DIST (dist)
	GO=$(GO) bash .ci/dist "$(DIST)" $(TARGETS)

.PHONY: ci
ci: ## do what continuous integration does, with the time of each step
	bash .ci/run

.PHONY: fmt
fmt: ## format the Go files
	gofmt -w .

.PHONY: vet
vet: ## vet, with the tests on real servers
	$(GO) vet -tags live ./...

.PHONY: lint
lint: ## run the linter
	$(GO) run honnef.co/go/tools/cmd/staticcheck@v0.8.2 ./...

.PHONY: tidy
tidy: ## show what `go mod tidy` would change, and change nothing
	$(GO) mod tidy -diff

.PHONY: fuzz
fuzz: ## run each fuzz target for FUZZTIME (20s)
	@$(GO) test -list '^Fuzz' ./... | \
	awk '/^Fuzz/ {name[n++] = $$1} /^ok/ {for (i = 0; i < n; i++) print $$2, name[i]; n = 0}' | \
	while read -r package target; do \
		echo "== $$target in $$package"; \
		$(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) \
			"$$package" </dev/null; \
	done

.PHONY: bench
bench: ## measure schedules per second, and run PARTS of .ci/more (postgres-cost)
	$(GO) test -run '^$$' -bench Schedules ./sim/internal/example/worlds
	bash .ci/more $(PARTS)
