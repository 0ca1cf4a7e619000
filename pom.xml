<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.unibus</groupId>
  <artifactId>unibus-parent</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>unibus</name>
  <description>An all-in-one message bus for bots, agents and services: one jar per host.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <!-- In the order of their dependencies; ARCHITECTURE.md has the map. -->
  <modules>
    <module>test-support</module>
    <module>protocol</module>
    <module>embedded-nats</module>
    <module>store</module>
    <module>bootstrap</module>
    <module>streams</module>
    <module>client</module>
    <module>gateway</module>
    <module>mcp</module>
    <module>cli</module>
    <module>node</module>
    <module>testing</module>
    <module>peer-tests</module>
    <module>packaging</module>
    <module>cluster-tests</module>
    <module>benchmarks</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>

    <error-prone.version>2.42.0</error-prone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <dagger.version>2.61</dagger.version>
    <palantir-java-format.version>2.102.0</palantir-java-format.version>
    <!-- The parts of dev/test-parts.txt that run. A test that is named with -Dtest or -Dit.test runs whatever its part. -->
    <unibus.parts>quick</unibus.parts>
    <unit.parts>${unibus.parts}</unit.parts>
    <integration.parts>${unibus.parts}</integration.parts>
    <!-- Integration tests of a module that run at once: most wait for servers. Its unit tests share one JVM. -->
    <integration.forks>3</integration.forks>
    <!-- False in the profile "checks". -->
    <enforcer.skip>true</enforcer.skip>
    <!--
      For the JVMs of tests, and those that they start. Most code ends before Java's second compiler has paid off, but signatures
      and ciphers are many times slower without it. So it gets only very hot code, and AES, SHA-256 and Curve25519 early. Code that
      waits for it keeps no profile, which would slow it down for good. Class data is mapped at its own address, which saves a copy.
    -->
    <test.compiler.options>-XX:Tier4InvocationThreshold=1000000 -XX:Tier4MinInvocationThreshold=120000
      -XX:Tier4CompileThreshold=3000000 -XX:Tier4BackEdgeThreshold=8000000 -XX:CompileCommand=quiet
      -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GHASH::update,0.001
      -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::crypt,0.001
      -XX:CompileCommand=CompileThresholdScaling,sun.security.provider.SHA2::implCompress,0.002
      -XX:CompileCommand=CompileThresholdScaling,org.bouncycastle.math.ec.rfc7748.X25519Field::mul,0.05
      -XX:CompileCommand=CompileThresholdScaling,org.bouncycastle.math.ec.rfc7748.X25519Field::sqr,0.05
      -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:-C1ProfileCalls -XX:-C1ProfileBranches -XX:-C1ProfileCheckcasts
      -XX:-C1ProfileVirtualCalls -XX:-C1ProfileInlinedCalls</test.compiler.options>
    <test.jit.arguments>${test.compiler.options} -XX:+UseSerialGC</test.jit.arguments>
    <!-- Failsafe does not look at -DskipTests by itself. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- False in the libraries that bin/dist publishes. -->
    <unpublished>true</unpublished>
    <!-- Set by the profile "coverage". -->
    <coverage.jvm.arguments/>
    <!-- sqlite-jdbc loads native code: JDK 24 and newer warn without it, JDK 17 accepts it. -->
    <test.jvm.arguments>--enable-native-access=ALL-UNNAMED</test.jvm.arguments>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-embedded-nats</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-bootstrap</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-streams</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-gateway</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-mcp</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- For modules that run the packaged node as a process: the order of the build, and nothing on the class path. -->
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-node</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <!-- NATS client; also the NKey codec, JWT encoding and, through BouncyCastle LTS, HPKE. -->
      <dependency>
        <groupId>io.nats</groupId>
        <artifactId>jnats</artifactId>
        <version>2.26.4</version>
      </dependency>
      <!-- BouncyCastle LTS, of the version that jnats brings: Ed25519, 5 to 18 times as fast as the JDK's. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-lts8on</artifactId>
        <version>2.73.12.1</version>
      </dependency>
      <!-- The store of a single node. -->
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>3.54.1.0</version>
      </dependency>
      <!-- Reads and writes the HTTP/1 messages that are forwarded to a server. The JDK's client cannot read while it writes. -->
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>5.4.4</version>
      </dependency>
      <!-- Parses Markdown in the room page. It runs in the browser. -->
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>marked</artifactId>
        <version>18.1.3</version>
      </dependency>
      <!-- HTTP server of the control plane. -->
      <dependency>
        <groupId>io.undertow</groupId>
        <artifactId>undertow-core</artifactId>
        <version>2.4.4.Final</version>
      </dependency>
      <!-- Pinned: Undertow's own dependencies ask for different versions. -->
      <dependency>
        <groupId>org.jboss.logging</groupId>
        <artifactId>jboss-logging</artifactId>
        <version>3.6.3.Final</version>
      </dependency>
      <!-- For the build alone: converts old classes in the executable jar, see dev/UpgradeClasses.java. -->
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>9.10.1</version>
      </dependency>
      <!-- The node's object graph, resolved by the compiler: no reflection at start. -->
      <dependency>
        <groupId>com.google.dagger</groupId>
        <artifactId>dagger</artifactId>
        <version>${dagger.version}</version>
      </dependency>
      <!-- Command line: parsing, help, suggestions for unknown options. -->
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <!-- JSON, streaming only: data binding costs a quarter of a second in a fresh JVM. -->
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>2.23.1</version>
      </dependency>
      <!-- Structured fields of HTTP (RFC 9651), in which signatures and digests are written. -->
      <dependency>
        <groupId>org.greenbytes.http</groupId>
        <artifactId>structured-fields</artifactId>
        <version>0.4</version>
      </dependency>
      <!-- Metrics registry and the Prometheus text format. -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-core</artifactId>
        <version>1.10.0</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>1.10.0</version>
      </dependency>
      <!-- Metrics of the process and the JVM, under the names that dashboards know. -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
        <version>1.10.0</version>
      </dependency>
      <!-- Logging: one interface for all modules, one implementation in the node. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>2.0.20</version>
      </dependency>
      <!-- For tests and measurements that look at the logs of processes, not at their own. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>2.0.20</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>1.6.8</version>
      </dependency>
      <!-- @NullMarked and @Nullable, checked by NullAway. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>1.0.1</version>
      </dependency>
      <!-- @GuardedBy, checked by Error Prone. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>

      <!-- Tests. -->
      <dependency>
        <groupId>io.unibus</groupId>
        <artifactId>unibus-test-support</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>5.14.5</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
      </dependency>
      <!-- Runs the example of docs/guides/tracing.md in a test. -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>1.66.0</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-context</artifactId>
        <version>1.66.0</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-trace</artifactId>
        <version>1.66.0</version>
      </dependency>
      <!-- Waits in tests for what other threads and processes bring about. -->
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>4.3.0</version>
      </dependency>
      <!-- Holds the answers of a node against docs/openapi.yaml; on Jackson 3, so that nothing of it meets ours. -->
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>3.0.9</version>
      </dependency>
      <!-- Holds the packages free of cycles, and libraries to the packages that may know them. -->
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>1.5.1</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <!-- Tests are compiled and run on the class path: they share packages with the test jars of other modules. -->
            <useModulePath>false</useModulePath>
            <compilerArgs>
              <!-- "processing" and "classfile" report on annotations of other people's classes. -->
              <arg>-Xlint:all,-processing,-classfile,-serial,-missing-explicit-ctor</arg>
              <arg>-Werror</arg>
              <!-- Text is joined by plain code: Java would generate the other kind anew at every start. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>@{coverage.jvm.arguments} ${test.jvm.arguments} ${test.jit.arguments}</argLine>
            <!-- Surefire's default would also take an integration test whose name begins with "Test". -->
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <systemPropertyVariables>
              <unibus.parts>${unit.parts}</unibus.parts>
            </systemPropertyVariables>
            <!-- No test finds a profile of the person who runs it. -->
            <excludedEnvironmentVariables>UNIBUS_PROFILE,UNIBUS_PROFILE_SECRET</excludedEnvironmentVariables>
            <environmentVariables>
              <XDG_CONFIG_HOME>${project.build.directory}/test-home/config</XDG_CONFIG_HOME>
              <XDG_STATE_HOME>${project.build.directory}/test-home/state</XDG_STATE_HOME>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <useModulePath>false</useModulePath>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jvm.arguments} ${test.jit.arguments}</argLine>
            <forkCount>${integration.forks}</forkCount>
            <systemPropertyVariables>
              <unibus.parts>${integration.parts}</unibus.parts>
              <unibus.compiler.options>${test.compiler.options}</unibus.compiler.options>
            </systemPropertyVariables>
            <properties>
              <!-- The first turns on MachineSlots. The second keeps a runOrder from sorting methods. -->
              <configurationParameters>
                junit.jupiter.extensions.autodetection.enabled=true
                junit.jupiter.testmethod.order.default=
              </configurationParameters>
            </properties>
            <!-- No test finds a profile of the person who runs it. -->
            <excludedEnvironmentVariables>UNIBUS_PROFILE,UNIBUS_PROFILE_SECRET</excludedEnvironmentVariables>
            <environmentVariables>
              <XDG_CONFIG_HOME>${project.build.directory}/test-home/config</XDG_CONFIG_HOME>
              <XDG_STATE_HOME>${project.build.directory}/test-home/state</XDG_STATE_HOME>
            </environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <useModulePath>false</useModulePath>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.vafer</groupId>
          <artifactId>jdeb</artifactId>
          <version>1.15</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.9.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>0.8.16</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>house-rules</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.6,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requirePluginVersions/>
                <banDuplicatePomDependencyVersions/>
                <requireUpperBoundDeps/>
                <bannedDependencies>
                  <excludes>
                    <!-- Same packages as the BouncyCastle LTS that jnats brings. -->
                    <exclude>org.bouncycastle:bcprov-jdk18on</exclude>
                    <!-- Clash with the NKey and JWT classes inside jnats. -->
                    <exclude>io.nats:nkeys-java</exclude>
                    <exclude>io.nats:jwt-java</exclude>
                    <!-- Data binding: a quarter of a second of every start. -->
                    <exclude>com.fasterxml.jackson.core:jackson-databind</exclude>
                    <!-- One logging interface, one test framework. -->
                    <exclude>commons-logging:commons-logging</exclude>
                    <exclude>log4j:log4j</exclude>
                    <exclude>junit:junit</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!--
        The checks of format and dependencies, Error Prone and NullAway. The last two make compiling four times as slow, and see
        only what is compiled: use "clean".
      -->
      <id>checks</id>
      <properties>
        <enforcer.skip>false</enforcer.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:MissingSummary:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>declared-and-used</id>
                <goals>
                  <goal>analyze-only</goal>
                </goals>
                <configuration>
                  <failOnWarning>true</failOnWarning>
                  <ignoreNonCompile>true</ignoreNonCompile>
                  <!-- Parts of libraries that are declared under another name. -->
                  <ignoredUsedUndeclaredDependencies>
                    <ignoredUsedUndeclaredDependency>org.junit.jupiter</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>org.opentest4j</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>ch.qos.logback:logback-core</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>org.jboss.xnio:xnio-api</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>javax.inject:javax.inject</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>io.prometheus:prometheus-metrics-model</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>tools.jackson*</ignoredUsedUndeclaredDependency>
                    <ignoredUsedUndeclaredDependency>org.snakeyaml</ignoredUsedUndeclaredDependency>
                  </ignoredUsedUndeclaredDependencies>
                  <!-- Annotations that all modules have. -->
                  <ignoredNonTestScopedDependencies>
                    <ignoredNonTestScopedDependency>org.jspecify</ignoredNonTestScopedDependency>
                  </ignoredNonTestScopedDependencies>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>named</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <unit.parts/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <id>named-it</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <integration.parts/>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <profile>
      <!-- For .ci/run and dev/full: tests the classes and jars of the last build, whose class data thus stays valid. -->
      <id>prebuilt</id>
      <properties>
        <maven.resources.skip>true</maven.resources.skip>
        <maven.main.skip>true</maven.main.skip>
        <exec.skip>true</exec.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-shade-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!--
        For bin/unibus: the executable jar and nothing else. Tests are taken out and not just skipped, so that a
        first build does not download their tools.
      -->
      <id>launcher</id>
      <build>
        <!-- Apart, or the next whole build would find these classes up to date and not check them. -->
        <directory>${project.basedir}/target/launcher</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- Without -Werror: a newer JDK may warn of more. -->
              <compilerArgs combine.self="override">
                <arg>-XDstringConcat=inline</arg>
              </compilerArgs>
            </configuration>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For bin/dist: sources and Javadoc of the libraries, and in the module "node" the SBOM. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <configuration>
              <skipSource>${unpublished}</skipSource>
              <!-- The binary of nats-server is no source. -->
              <excludeResources>true</excludeResources>
            </configuration>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <skip>${unpublished}</skip>
              <doclint>none</doclint>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Writes target/site/jacoco of each module: which lines its own unit tests run. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <configuration>
              <propertyName>coverage.jvm.arguments</propertyName>
            </configuration>
            <executions>
              <execution>
                <id>agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
              </execution>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
