# Images, manifests and the cluster: included by the Makefile of the repository.

##@ Deploy

REGISTRY ?= $(or $(shell sed -n 's/^  registry: //p' gitops/parameters/parameters.yaml 2>/dev/null),registry.example)
REVISION := $(shell sed -n 's:.*<revision>\(.*\)</revision>.*:\1:p' pom.xml)
TAG ?= $(REVISION)
PLAIN_HTTP ?= false
BASE_JVM_IMAGE ?= docker.io/library/eclipse-temurin:25-jre
# Of the JVM images; a base image of your own may have one of them alone. Native images are for the machine that builds.
PLATFORMS ?= $(if $(filter file,$(origin BASE_JVM_IMAGE)),linux/amd64$(comma)linux/arm64,$(OWN_PLATFORM))
OWN_PLATFORM = linux/$(if $(filter aarch64 arm64,$(shell uname -m)),arm64,amd64)
BASE_NATIVE_IMAGE ?= quay.io/quarkus/ubi9-quarkus-micro-image:2.0
comma := ,
GRAALVM_HOME ?=
NATIVE ?=
# -O level of the builder: b builds fast and runs slower (CI), 2 is its default and what is shipped
NATIVE_LEVEL ?=
NATIVE_ARGS ?=

# What stands before `store` in the image's name: ashlar/, or ashlar- where a registry takes one name behind the user's (Docker Hub).
IMAGE_PREFIX ?= $(or $(shell sed -n 's/^ *image: *\(.*\)store:.*/\1/p' gitops/overlays/rolling/store/version.yaml 2>/dev/null),ashlar/)

# Quarkus takes a host (and port) as registry; what stands behind it belongs to the group.
REGISTRY_HOST = $(firstword $(subst /, ,$(REGISTRY)))
REGISTRY_PATH = $(patsubst $(REGISTRY_HOST)%,%,$(patsubst %/,%,$(REGISTRY)))
IMAGE_GROUP = $(patsubst %/,%,$(filter %/,$(IMAGE_PREFIX)))
ifneq ($(findstring ://,$(REGISTRY)),)
$(error REGISTRY is HOST[:PORT][/PATH] without a scheme, not '$(REGISTRY)'; PLAIN_HTTP=true is for http)
endif

SERVICES = services/store,services/coordinator
IMAGE_ARGS = -Dquarkus.container-image.push=true -Dquarkus.container-image.insecure=$(PLAIN_HTTP) \
  -Dquarkus.container-image.registry=$(REGISTRY_HOST) -Dquarkus.container-image.group=$(patsubst /%,%,$(REGISTRY_PATH)$(if $(IMAGE_GROUP),/$(IMAGE_GROUP))) \
  -Dquarkus.container-image.name='$(IMAGE_PREFIX:$(IMAGE_GROUP)/%=%)$${quarkus.application.name}' -Dquarkus.container-image.tag=$(TAG) \
  -Dquarkus.jib.base-jvm-image=$(BASE_JVM_IMAGE) -Dquarkus.jib.base-native-image=$(BASE_NATIVE_IMAGE)

# Like the stamp of the jars. `native-build` builds again when its arguments differ from the last ones; the other targets take what is there.
NATIVE_BUILD_ARGS = $(strip $(if $(NATIVE_LEVEL),-Dquarkus.native.additional-build-args-append=-O$(NATIVE_LEVEL)) \
  $(if $(filter b,$(NATIVE_LEVEL)),-Dashlar-build.inlining=) $(NATIVE_ARGS))
NATIVE_STAMP := target/native.stamp
ifneq ($(filter native-build,$(MAKECMDGOALS)),)
ifneq ($(strip $(shell cat $(NATIVE_STAMP) 2>/dev/null)),$(strip $(NATIVE_BUILD_ARGS) .))
$(shell rm -f $(NATIVE_STAMP))
endif
endif
NATIVE_MODULES := store coordinator $(filter-out lib/client,$(patsubst services/%/pom.xml,%,$(wildcard services/lib/*/pom.xml)))
NATIVE_SOURCES := pom.xml $(NATIVE_MODULES:%=services/%/pom.xml) $(shell find $(NATIVE_MODULES:%=services/%/src/main) -type f)
ROCKSDB_LIBRARY := $(if $(filter aarch64 arm64,$(shell uname -m)),librocksdbjni-linux-aarch64.so,librocksdbjni-linux64.so)
NATIVE_LIBRARIES := services/store/target/$(ROCKSDB_LIBRARY) services/coordinator/target/$(ROCKSDB_LIBRARY)
$(if $(and $(word 2,$(wildcard $(NATIVE_LIBRARIES))),$(word 2,$(wildcard services/store/target/*-runner services/coordinator/target/*-runner))),,$(shell rm -f $(NATIVE_STAMP)))

.PHONY: manifests images kind-images chart publish cluster keyspace native-build dist test-dist test-fresh test-native e2e drills release promote rollback scale switch

manifests: jdk ## Write the generated Kubernetes manifests to gitops/base
	$(MVN) -q -DskipTests -Dquick package -pl $(SERVICES) -am
	$(MVN) -q -Dquick test -pl services/tests/acceptance -am -Dtest=ManifestDriftTest -Dsurefire.failIfNoSpecifiedTests=false -Dashlar.manifests.write=true

images: jdk $(if $(NATIVE),$(NATIVE_STAMP)) ## Build and push both images (REGISTRY, TAG, NATIVE=1, PLAIN_HTTP=true, BASE_JVM_IMAGE, BASE_NATIVE_IMAGE)
ifneq ($(NATIVE),)
	@echo "Images of the native executables built with: $$(cat $(NATIVE_STAMP))"
	JAVA_HOME="$(JDK)" bin/native images $(NATIVE_BUILD_ARGS) $(IMAGE_ARGS)
else
	$(MVN) -q -DskipTests -Dquick package -pl $(SERVICES) -am $(IMAGE_ARGS) -Dquarkus.jib.platforms=$(PLATFORMS)
endif
	@echo "Pushed $(REGISTRY)/$(IMAGE_PREFIX)store:$(TAG) and $(REGISTRY)/$(IMAGE_PREFIX)coordinator:$(TAG)"

# For one platform, since a container engine takes no index of images.
KIND ?= kind
kind-images: jdk ## Build both images with Docker or Podman, and load them into the nodes of kind (KIND_CLUSTER_NAME)
	$(MVN) -q -DskipTests -Dquick package -pl $(SERVICES) -am $(subst .push=,.build=,$(IMAGE_ARGS)) -Dquarkus.jib.platforms=$(OWN_PLATFORM)
	for service in store coordinator; do $(KIND) load docker-image $(REGISTRY)/$(IMAGE_PREFIX)$$service:$(TAG) || exit; done

CHART := target/dist/ashlar-chart-$(REVISION).tgz

chart: ## A Helm chart of the manifests (needs kubectl; TAG of the images)
	bin/chart $(CHART) $(TAG)

HELM ?= helm
publish: chart images ## Push both images and the chart to a registry (REGISTRY, TAG, HELM, and what `make images` takes)
	$(HELM) push $(CHART) oci://$(REGISTRY)/charts $(if $(filter true,$(PLAIN_HTTP)),--plain-http)

cluster: ## NAME=staging: one more cluster from this repository, in clusters/NAME (bin/cluster says more)
	@bin/cluster "$(NAME)"

keyspace: ## NAME=team-a: one more etcd in this cluster (QUOTA=2GiB, RATE=500, CLUSTER; docs/etcd.md)
	@bin/keyspace "$(NAME)" "$(QUOTA)" "$(RATE)"

# The command line has a stamp of its own: a change there builds no service again.
NATIVE_CLI := services/tools/cli/target/ashlar
CLI_MODULES := services/tools/cli services/lib/client services/lib/common
CLI_SOURCES := pom.xml $(CLI_MODULES:%=%/pom.xml) $(shell find $(CLI_MODULES:%=%/src/main) -type f)
$(NATIVE_CLI): $(CLI_SOURCES) bin/native | $(STAMP)
	JAVA_HOME="$(JDK)" bin/native cli $(if $(NATIVE_LEVEL),-O$(NATIVE_LEVEL))

native-build: $(NATIVE_STAMP) $(NATIVE_CLI) ## Build the native executables of services and command line (GRAALVM_HOME: GraalVM or Mandrel for JDK 25; NATIVE_LEVEL=b for a quick build)

$(NATIVE_STAMP): $(NATIVE_SOURCES) bin/native | jdk
	@echo "Building native executables: some minutes"
	JAVA_HOME="$(JDK)" bin/native build $(NATIVE_BUILD_ARGS)
	@mkdir -p $(@D) && echo '$(NATIVE_BUILD_ARGS) .' > $@

DIST := target/dist/ashlar-$(REVISION)-linux-$(shell uname -m).tar.gz

dist: $(DIST) ## An archive of the native executables: unpack it anywhere and run ./ashlar dev, without Java
	@echo "$(DIST) has services built with: $$(cat $(NATIVE_STAMP))"

$(DIST): $(NATIVE_STAMP) $(NATIVE_CLI) bin/dist
	bin/dist $@

test-dist: $(DIST) ## Start a cluster from that archive, as a user without Java (PORT_OFFSET)
	bin/dist-test $<

FRESH_TARGETS ?= test-quick MODULE=access
test-fresh: jdk ## `make run` and FRESH_TARGETS without JDK and Maven, in a root directory that it makes (needs root; PORT_OFFSET)
	bin/fresh-test $(FRESH_TARGETS)

# Rounds of the kill loop, and how many test classes run at the same time: their processes mostly wait.
NATIVE_ROUNDS ?= 4
NATIVE_FORKS ?= 2

# Every acceptance test runs on JVMs. Those run on native executables, too, that may end otherwise there: reflection (every call and
# record of the API), TLS, errors of RocksDB, snapshots, backups, memory, signals. Left out are
#   tests that start no service                   cluster, commits, documents, history, manifests, tools
#   rules of consensus, the same code in both     TwinTest, LostCoordinatorDiskTest, EtcdFaultsTest
#   tests with a make target of their own         KubernetesGuideTest, PatroniGuideTest
#   the Java client, which is a JVM in both       ClientThroughLeaderKillTest
NATIVE_WITHOUT = cluster/*Test commits/*Test documents/*Test history/*Test manifests/*Test tools/*Test \
  rollout/TwinTest etcd/*GuideTest etcd/EtcdAfterFinalizeTest placement/LostCoordinatorDiskTest etcd/EtcdFaultsTest client/ClientThroughLeaderKillTest
NATIVE_TESTS = dev/ashlar/acceptance/**/*Test $(NATIVE_WITHOUT:%=!dev/ashlar/acceptance/%)

test-native: $(NATIVE_STAMP) $(NATIVE_CLI) ## Run the acceptance tests that may end otherwise there against the native executables (NATIVE_ROUNDS, NATIVE_FORKS, UNTIL)
	@rm -rf services/tests/acceptance/target/surefire-reports
	$(ACCEPTANCE) -Dquick -Dtest='$(subst $() ,$(comma),$(strip $(NATIVE_TESTS)))' -Dacceptance.forks=$(NATIVE_FORKS) \
	  $(LIMITED) -Dashlar.acceptance.native=true -Dashlar.acceptance.rounds=$(NATIVE_ROUNDS)

e2e: jdk ## Deploy to a real cluster by git push through Argo CD and run the drills (NATIVE=1, DRILLS="name ...")
	JAVA_HOME="$(JDK)" NATIVE=$(NATIVE) services/tests/e2e/run $(DRILLS)

drills: jdk ## Every drill, into target/drills/report.md; one by name: make drill-node-cut (NATIVE=1)
	JAVA_HOME="$(JDK)" NATIVE=$(NATIVE) ENVIRONMENT=$(or $(ENVIRONMENT),partitioned) services/tests/e2e/run --report $$(cd services/tests/e2e/drills && ls -1 *.sh | sed 's/\.sh$$//' | sort -u | grep -vxFf order | cat order - | grep -v '^#')

drill-%: jdk
	JAVA_HOME="$(JDK)" NATIVE=$(NATIVE) ENVIRONMENT=$(or $(ENVIRONMENT),partitioned) services/tests/e2e/run first-sync $*

##@ Roll out by commits (bin/rollout says more: SERVICE, ENVIRONMENT, WAIT)

release: ## VERSION=1.2.3: version and canary partition in one commit, pushed
	@bin/rollout release "$(VERSION)"

promote: ## One pod more
	@bin/rollout promote

rollback: ## Revert the commits of the newest release
	@bin/rollout rollback

scale: ## REPLICAS=5
	@bin/rollout scale "$(REPLICAS)"

switch: ## TO=stopped: the other environment (rolling, partitioned, stopped, recovery)
	@bin/rollout switch "$(TO)"
