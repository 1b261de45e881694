# The targets of the Java SDK for sdk/sdk.mk.

JAVA_BUILD := $(SDK_BUILD)/java
MAVEN = env $(QUICK_JVM) mvn --batch-mode --no-transfer-progress -Dmaven.repo.local=$(CACHE)/m2
JAVA_INPUTS := $(shell find sdk/java/src) sdk/java/pom.xml sdk/java/checkstyle.xml $(wildcard rpc/tidemarkv1/*.proto) \
	docs/errors.md docs/reference/format.md

.PHONY: sdk-java-lint sdk-java-check sdk-java-gate sdk-java-package sdk-java-driver sdk-java-bug

# Maven is slow to start, so one run lints, compiles, tests and installs.
$(JAVA_BUILD)/classpath: $(JAVA_INPUTS)
	$(MAVEN) -f sdk/java/pom.xml -Dtidemark.target=$(JAVA_BUILD) -Dmdep.outputFile=$@ \
		checkstyle:check install dependency:build-classpath
	@touch $@

sdk-java-lint:
	$(MAVEN) --quiet -f sdk/java/pom.xml -Dtidemark.target=$(JAVA_BUILD) checkstyle:check

sdk-java-check: $(JAVA_BUILD)/classpath

# released-javac compiles sources of the release into the directory $(1), against the classes of the tree.
released-javac = $(QUICK_JVM) javac -d $(SDK_RELEASED)/$(1) \
	-cp "$(JAVA_BUILD)/classes:$$(cat $(JAVA_BUILD)/classpath)"

# The gate of the protocol covers the generated classes. The driver of the release is a program that must still compile.
sdk-java-gate: $(JAVA_BUILD)/classpath | $(SDK_RELEASED)/sdk
	$(call released-javac,java) $(SDK_RELEASED)/sdk/java/src/main/java/tidemark/client/*.java
	sdk/java/list-api $(SDK_RELEASED)/java >$(SDK_RELEASED)/java.api
	sdk/java/list-api $(JAVA_BUILD)/classes >$(SDK_BUILD)/java.api
	sdk/compare-api $(SDK_RELEASED)/java.api $(SDK_BUILD)/java.api
	$(call released-javac,java-driver) $(SDK_RELEASED)/sdk/java/src/test/java/tidemark/driver/Driver.java

# Clones share Maven's repository, so another one may have installed its jar since this one did.
sdk-java-package: $(JAVA_BUILD)/classpath
	$(QUICK_JVM) sdk/java/check-package $(JAVA_BUILD)/test-classes $(MAVEN) \
		org.apache.maven.plugins:maven-install-plugin:3.2.0:install-file \
		-Dfile=$$(ls $(JAVA_BUILD)/tidemark-client-*.jar) -DpomFile=$(CURDIR)/sdk/java/pom.xml

# java_driver writes the script $(1), with the classes $(2) in front of all others.
define java_driver
	@mkdir -p $(dir $(1))
	@printf '#!/bin/sh\nexec java -cp %s tidemark.driver.Driver\n' \
		"$(2)$(JAVA_BUILD)/classes:$(JAVA_BUILD)/test-classes:$$(cat $(JAVA_BUILD)/classpath)" > $(1)
	@chmod +x $(1)
endef

sdk-java-driver: $(JAVA_BUILD)/classpath
	$(call java_driver,$(SDK_BUILD)/drivers/java,)

sdk-java-bug: $(JAVA_BUILD)/classpath
	rm -rf $(SDK_BUILD)/java-bug
	cp -R sdk/java/src/main/java/tidemark/client $(SDK_BUILD)/java-bug
	patch -d $(SDK_BUILD)/java-bug < sdk/java/new-id.patch
	javac -d $(SDK_BUILD)/java-bug/classes \
		-cp "$(JAVA_BUILD)/classes:$$(cat $(JAVA_BUILD)/classpath)" $(SDK_BUILD)/java-bug/*.java
	$(call java_driver,$(SDK_BUILD)/bugs/java,$(SDK_BUILD)/java-bug/classes:)
