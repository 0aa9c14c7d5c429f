# The release of a version, which docs/testing.md describes: included by the Makefile, after deploy.mk.

.PHONY: artifacts sbom client-jars release-check registry-login publish-release github-release

ARTIFACTS := target/artifacts
SBOM := target/dist/ashlar-$(REVISION).cdx.json
CLIENT_JAR := services/lib/client/target/ashlar-client-$(REVISION)
NOTES := target/release-notes.md
CYCLONEDX := org.cyclonedx:cyclonedx-maven-plugin:2.9.1

# The modules that are shipped, with their libraries; no tests.
sbom: jdk
	$(MVN) -q -Dquick $(CYCLONEDX):makeAggregateBom -pl $(SERVICES),services/tools/cli,services/lib/client -am \
	  -Dbouncycastle.scope=compile \
	  -DprojectType=application -DincludeProvidedScope=false -DoutputFormat=json -Dcyclonedx.skipAttach=true \
	  -DoutputDirectory="$(CURDIR)/$(dir $(SBOM))" -DoutputName=$(basename $(notdir $(SBOM)))

client-jars: jdk
	$(MVN) -q -DskipTests -Dquick -Psources package -pl services/lib/client

CHECKSUMS = cd $(ARTIFACTS) && rm -f SHA256SUMS && sums=$$(sha256sum -- *) && echo "$$sums" > SHA256SUMS

artifacts: dist chart client-jars sbom
	rm -rf $(ARTIFACTS) && mkdir -p $(ARTIFACTS)
	cp $(DIST) $(CHART) $(SBOM) $(CLIENT_JAR).jar $(CLIENT_JAR)-sources.jar $(CLIENT_JAR)-javadoc.jar $(ARTIFACTS)
	$(CHECKSUMS)

# GIT_TAG is read by the shell, never by make: the name of a tag may contain any punctuation.
release-check:
	@mkdir -p $(dir $(NOTES))
	@bin/release-check "$$GIT_TAG" "$(REGISTRY)" > $(NOTES)

# Jib reads the container engine's credentials; Helm has its own.
registry-login:
	@[ -n "$$REGISTRY_USERNAME" ] && [ -n "$$REGISTRY_PASSWORD" ] || { echo "Set REGISTRY_USERNAME and REGISTRY_PASSWORD." >&2; exit 2; }
	@printf %s "$$REGISTRY_PASSWORD" | $(ENGINE) login $(REGISTRY_HOST) --username "$$REGISTRY_USERNAME" --password-stdin
	@printf %s "$$REGISTRY_PASSWORD" | $(HELM) registry login $(REGISTRY_HOST) --username "$$REGISTRY_USERNAME" --password-stdin

# $(call digests,TAG): appends the images that were pushed last to images.txt.
digests = for service in store coordinator; do digest=$$(cat services/$$service/target/jib-image.digest) && \
  echo "$(REGISTRY)/$(IMAGE_PREFIX)$$service:$1@$$digest" >> $(ARTIFACTS)/images.txt || exit; done

# Nothing is pushed until every file is built and the archive has run a cluster.
publish-release: release-check
	$(MAKE) --no-print-directory artifacts test-dist TAG=$(REVISION)
	$(MAKE) --no-print-directory images NATIVE=1 TAG=$(REVISION)-native
	@$(call digests,$(REVISION)-native)
	$(MAKE) --no-print-directory publish NATIVE= TAG=$(REVISION)
	@$(call digests,$(REVISION))
	$(CHECKSUMS)

github-release: release-check
	cd $(ARTIFACTS) && sha256sum --quiet --check SHA256SUMS
	gh release create v$(REVISION) $(ARTIFACTS)/* --verify-tag --title "Ashlar $(REVISION)" --notes-file $(NOTES) \
	  $(if $(findstring -,$(REVISION)),--prerelease)
