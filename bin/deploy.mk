# Native executables, images, manifests and the chart: included by the Makefile.

REGISTRY ?= registry.example
REVISION := $(shell sed -n 's:.*<revision>\(.*\)</revision>.*:\1:p' pom.xml)
TAG ?= $(REVISION)
PLAIN_HTTP ?= false
BASE_JVM_IMAGE ?= docker.io/library/eclipse-temurin:25-jre
# The default is for JVM images; a base image of your own may have only one platform. bin/native has its own default.
PLATFORMS ?= $(if $(filter file,$(origin BASE_JVM_IMAGE)),linux/amd64$(comma)linux/arm64,$(OWN_PLATFORM))
OWN_PLATFORM = linux/$(if $(filter aarch64 arm64,$(shell uname -m)),arm64,amd64)
BASE_NATIVE_IMAGE ?= quay.io/quarkus/ubi9-quarkus-micro-image:2.0
comma := ,
GRAALVM_HOME ?=
NATIVE ?=
# -O level of the builder; bin/native has the defaults. b builds fast and runs slower (CI)
NATIVE_LEVEL ?=
# -march of the builder; bin/native has the defaults
NATIVE_MARCH ?=
NATIVE_ARGS ?=
EXECUTABLES ?= store coordinator cli

# What stands before `store` in the image's name: ashlar/, or ashlar- where a registry takes one name behind the user's (Docker Hub).
IMAGE_PREFIX ?= ashlar/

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

# Prerequisites of targets that need native services, or the native command line, of any level.
NATIVE_STAMP := target/native.stamp
NATIVE_CLI := services/tools/cli/target/ashlar
BUILT_WITH = $$(awk 'FNR == 1' services/store/target/native.built services/coordinator/target/native.built | paste -s -d ' ' -)

# These goals run the native executables, or pack them for this machine.
ON_THIS_MACHINE = $(filter dist artifacts publish-release test-native test-dist $(if $(NATIVE),run test test-% bench bench-%) \
  $(if $(filter native dist,$(SUITE)),test),$(MAKECMDGOALS))
ifneq ($(ON_THIS_MACHINE),)
ifneq ($(shell uname -s),Linux)
$(error Native executables run only on Linux, so nothing was built. Here, `make run` uses the JVM, and `make dev-image` builds a native container)
endif
ifeq ($(findstring $(OWN_PLATFORM),$(or $(PLATFORMS),$(OWN_PLATFORM))),)
$(error `make $(ON_THIS_MACHINE)` needs executables for $(OWN_PLATFORM), so nothing was built. Leave out PLATFORMS)
endif
endif

.PHONY: manifests kind-images chart

# Write the generated Kubernetes manifests to gitops/base
manifests: jdk
	$(PACKAGE) -pl $(SERVICES) -am
	$(MVN) -q -Dquick test -pl services/tests/acceptance -am -Dtest=ManifestDriftTest -Dsurefire.failIfNoSpecifiedTests=false -Dashlar.manifests.write=true

OR_ADVISE = || { echo 'At least one image was not pushed. If the registry has no TLS, add PLAIN_HTTP=true.' >&2; exit 1; }

images: jdk $(if $(NATIVE),$(NATIVE_STAMP))
	@echo "Packaging the store and the coordinator, and pushing them to $(REGISTRY), which can take some minutes"
ifneq ($(NATIVE),)
	@echo "Images of the native executables built with: $(BUILT_WITH)"
	@JAVA_HOME="$(JDK)" bin/native images $(NATIVE_ARGS) $(IMAGE_ARGS) $(OR_ADVISE)
else
	@$(PACKAGE) -pl $(SERVICES) -am $(IMAGE_ARGS) -Dquarkus.jib.platforms=$(PLATFORMS) $(OR_ADVISE)
endif
	@echo "Pushed $(REGISTRY)/$(IMAGE_PREFIX)store:$(TAG) and $(REGISTRY)/$(IMAGE_PREFIX)coordinator:$(TAG)"

# For one platform, since a container engine takes no index of images.
KIND ?= kind
ENGINE ?= $(if $(shell command -v docker),docker,podman)
# Build both images with Docker or Podman, and load them into the nodes of kind (KIND_CLUSTER_NAME, ENGINE, NATIVE=1).
# They go as an archive: `kind load docker-image` runs the program docker, whichever engine has the nodes.
kind-images: jdk $(if $(NATIVE),$(NATIVE_STAMP))
	$(if $(NATIVE),JAVA_HOME="$(JDK)" bin/native images $(NATIVE_ARGS),$(PACKAGE) -pl $(SERVICES) -am -Dquarkus.jib.platforms=$(OWN_PLATFORM)) \
	  $(subst .push=,.build=,$(IMAGE_ARGS)) -Dquarkus.jib.docker-executable-name=$(ENGINE)
	mkdir -p target && for service in store coordinator; do \
	  $(ENGINE) save $(REGISTRY)/$(IMAGE_PREFIX)$$service:$(TAG) > target/kind-image.tar && \
	  $(KIND) load image-archive target/kind-image.tar || exit; done

DEV_MODULE := services/tools/dev-image
DEV_IMAGE = $(if $(PUSH),$(REGISTRY:%/=%)/)$(IMAGE_PREFIX)dev:$(TAG)

# Jib demands a folder of classes, although this image has none.
dev-image: dev-image-prerequisites $(NATIVE_STAMP) $(NATIVE_CLI)
	@rm -rf $(DEV_MODULE)/target/root && mkdir -p $(DEV_MODULE)/target/root/data $(DEV_MODULE)/target/classes
	@bin/dist --folder $(DEV_MODULE)/target/root/ashlar
	platform=$$(bin/native platform store coordinator cli) && $(MVN) -q -f $(DEV_MODULE) jib:$(if $(PUSH),build,dockerBuild) \
	  -Djib.from.image=$(BASE_NATIVE_IMAGE) -Djib.from.platforms=$$platform -Djib.to.image=$(DEV_IMAGE) \
	  -Djib.allowInsecureRegistries=$(PLAIN_HTTP) -Djib.dockerClient.executable="$$(command -v $(ENGINE))" -Djib.disableUpdateChecks=true
	@echo "Start it: $(ENGINE) run -p 127.0.0.1:8080:8080 -p 127.0.0.1:2379:2379 -p 127.0.0.1:8180:8180 -v ashlar:/data $(DEV_IMAGE)"

.PHONY: dev-image-prerequisites
dev-image-prerequisites:
	@[ -n "$(PUSH)" ] || $(ENGINE) info > /dev/null 2>&1 || \
	  { echo 'No container engine runs, so nothing was built. Start Docker or Podman, or add PUSH=1 REGISTRY=HOST/PATH.' >&2; exit 1; }

# `make demo` runs this before it builds.
.PHONY: demo-prerequisites
demo-prerequisites:
	@services/tests/e2e/prerequisites
# Every build waits for jdk, so this keeps the order under make -j.
jdk: $(if $(filter demo,$(MAKECMDGOALS)),demo-prerequisites)

CHART := target/dist/ashlar-chart-$(REVISION).tgz

# Pack the Helm chart of gitops/helm (REGISTRY, IMAGE_PREFIX and TAG of the images)
chart:
	REGISTRY="$(REGISTRY)" IMAGE_PREFIX="$(IMAGE_PREFIX)" bin/chart $(CHART) $(TAG)

HELM ?= helm
# A registry that takes one name behind the user's (Docker Hub) has no room for a folder of charts.
CHARTS ?= oci://$(REGISTRY)$(if $(IMAGE_GROUP),/charts)
publish: chart images
	$(HELM) push $(CHART) $(CHARTS) $(if $(filter true,$(PLAIN_HTTP)),--plain-http)

native-build: jdk
	@JAVA_HOME="$(JDK)" bin/native build $(EXECUTABLES)

# bin/native compares contents, and touches these files only when it replaces an executable.
$(NATIVE_STAMP): FORCE | jdk
	@JAVA_HOME="$(JDK)" bin/native current store coordinator

$(NATIVE_CLI): FORCE | jdk
	@JAVA_HOME="$(JDK)" bin/native current cli

DIST := target/dist/ashlar-$(REVISION)-linux-$(shell uname -m).tar.gz

dist: $(DIST)
	@echo "$(DIST) has services built with: $(BUILT_WITH)"

$(DIST): $(NATIVE_STAMP) $(NATIVE_CLI) bin/dist
	bin/dist $@
