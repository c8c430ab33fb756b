SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
GO ?= go
FUZZTIME ?= 20s
# Tests of live mode often wait, so more packages run at once than there are cores.
JOBS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
# The linker and the simulations are faster with fewer garbage collections.
GOGC ?= 300
DIST ?= dist
PARTS ?= postgres-cost
TARGETS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z]+:.*## / {printf "make %-6s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: test
test: ## run the tests that need only Go; long ones in a short form, unless HOPCHECK_TESTS=whole
	GOGC=$(GOGC) $(GO) test -vet=off -p $(JOBS) -timeout 1h ./...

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
bench: ## compare with the release 0d95034, measure schedules per second, and run PARTS of .ci/more (postgres-cost)
	bash .ci/bench
	$(GO) test -run '^$$' -bench Schedules ./sim/worlds
	bash .ci/more $(PARTS)
