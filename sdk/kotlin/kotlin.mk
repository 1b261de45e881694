# The targets of the Kotlin package for sdk/sdk.mk.

KOTLIN_BUILD := $(SDK_BUILD)/kotlin
JNI_LIBRARY := $(SDK_BUILD)/jni/$(SHARED_LIBRARY)
JDK = $(shell java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.home = //p')
R8_VERSION := 9.6.3
R8 := $(CACHE)/m2/com/android/tools/r8/$(R8_VERSION)/r8-$(R8_VERSION).jar
GET_R8 = $(MAVEN) --quiet -f sdk/kotlin/pom.xml dependency:get -Dartifact=com.android.tools:r8:$(R8_VERSION)

.PHONY: jni-library test-kotlin test-kotlin-chat test-native

jni-library: ## build the C library for Kotlin on this machine's JVM, into build/sdk/jni; needs a JDK too
	CPATH="$(JDK)/include:$(JDK)/include/linux:$(JDK)/include/darwin" $(call build-library,$(JNI_LIBRARY),tidemark_jni)

$(R8):
	$(GET_R8) || { echo "add Google's Maven repository to your settings, or pass R8=PATH of an r8.jar"; exit 1; }

test-kotlin: build jni-library $(R8) ## lint the Kotlin package, test it against a gateway, install it, and run D8 on it; needs Maven too
	$(SDK_BINARY) $(MAVEN) -f sdk/kotlin/pom.xml -Dtidemark.target=$(KOTLIN_BUILD) \
		-Dmdep.outputFile=$(KOTLIN_BUILD)/classpath -DincludeScope=compile ktlint:check install dependency:build-classpath
	$(QUICK_JVM) java -cp $(R8) com.android.tools.r8.D8 --release --min-api 26 --map-diagnostics warning error \
		--lib $(JDK) --classpath $$(sed 's/:/ --classpath /g' $(KOTLIN_BUILD)/classpath) \
		--output $(KOTLIN_BUILD) $(KOTLIN_BUILD)/tidemark-device-*.jar

test-kotlin-chat: test-kotlin examples/chat/node_modules ## let a Kotlin app and a browser chat through restarts, a suspension and kills; needs Linux, Node and Chromium too
	$(SDK_BINARY) $(QUICK_JVM) LIBRARY=$(JNI_LIBRARY) JDK=$(JDK) R8=$(abspath $(R8)) sdk/kotlin/test/check-app $(MAVEN)

test-native: test-c test-kotlin-chat ## run all tests of the C library and the Kotlin package
