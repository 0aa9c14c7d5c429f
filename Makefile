# `make` or `make help` lists the targets. The recipes are in bin/*.mk.
.DEFAULT_GOAL := help
.PHONY: help run demo build test lint format generate install-client bench e2e native-build dist images dev-image publish
.PHONY: release promote rollback scale switch recover verify-backup keyspace cluster

include bin/build.mk bin/deploy.mk bin/test.mk bin/bench.mk bin/release.mk

##@ Try it
help: ## List the targets
	@awk -F':.*## ' '/^##@/{printf "\n%s\n", substr($$0, 5)} /^[a-z0-9-]+:.*## /{printf "  %-16s%s\n", $$1, $$2}' Makefile
	@printf '\nSUITE: %s\nNAME:  %s\n' '$(TEST_SUITES)' '$(BENCHMARKS)' | fold -s -w 120
run: $(if $(NATIVE),native-build) build ## A cluster on this machine: 3 stores, 3 coordinators (NATIVE=1, ARGS='--stores 5')
	@bin/ashlar dev $(if $(NATIVE),--native) $(ARGS)
demo: demo-prerequisites $(STAMP) $(if $(NATIVE),$(NATIVE_STAMP)) ## Watch rollouts and a recovery through Argo CD, on kind (ACT=2, NATIVE=1; docs/first-steps.md)
	@JAVA_HOME="$(JDK)" NATIVE=$(NATIVE) services/tests/e2e/demo $(DRILLS)

##@ Build and test
build: ## Build the jars, without tests
test: $(call chosen,test,SUITE,default,$(TEST_SUITES)) ## Build everything and run the quick tests; SUITE=all or another suite for more (docs/testing.md)
lint: ## Check the scripts with shellcheck, ruff, mypy, eslint and go vet
format: ## Format the code and sort imports
generate: settings manifests ## Write the generated files: docs/settings.md and gitops/base
install-client: ## Put the Java client and its Quarkus extension into the local Maven repository
bench: $(call chosen,bench,NAME,etcd,$(BENCHMARKS)) ## Compare with etcd, or run the benchmark NAME (docs/benchmarks.md)
e2e: ## Deploy to a real cluster through Argo CD and run drills (NATIVE=1, DRILLS='name ...')

##@ Ship
native-build: ## Build the native executables (GRAALVM_HOME; EXECUTABLES=store for one; NATIVE_LEVEL=b for speed)
dist: ## An archive of the native executables, which needs no Java
images: ## Build and push both images (REGISTRY, TAG, NATIVE=1, PLATFORMS, PLAIN_HTTP=true)
dev-image: ## One container for development and tests, into Docker or Podman (PUSH=1 REGISTRY=... pushes it)
publish: ## Push both images and the Helm chart (REGISTRY, TAG)
artifacts: ## The files of a release, with checksums and an SBOM (docs/testing.md)

##@ Operate by commits (docs/operations/automatic.md; each needs OVERLAY=FOLDER)
release: ## VERSION=1.2.3: commit and push a new version
	@bin/rollout release "$(VERSION)"
promote: ## Update one more pod
	@bin/rollout promote
rollback: ## Return all pods to the previous version
	@bin/rollout rollback
scale: ## REPLICAS=5: change the number of stores
	@bin/rollout scale "$(REPLICAS)"
switch: ## TO=stopped: change the strategy, or stop (automatic, rolling, partitioned, stopped, recovery)
	@bin/rollout switch "$(TO)"
recover: ## AT=2027-01-31T14:05:09Z or AT=latest: make a backup of that time from the archive (TIMELINE, EXCLUDE, DISK)
	@bin/rollout recover "$(AT)" "$(TIMELINE)" "$(EXCLUDE)" "$(DISK)"
verify-backup: ## Verify the backup of a stopped cluster, before its claims are deleted for a restore
	@bin/rollout verify-backup
keyspace: ## NAME=team-a: one more etcd keyspace (FOR=shop/api, QUOTA=128MiB, RATE=500, RETENTION=1h, REMOVE=1)
	@bin/keyspace "$(NAME)" "$(QUOTA)" "$(RATE)" "$(RETENTION)"
cluster: ## NAME=staging: one more cluster from this repository, as a copy of the overlay
	@bin/cluster "$(NAME)"
