<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.neurocache</groupId>
  <artifactId>neurocache</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>NeuroCache</name>
  <description>A self-hosted CDN and predictive cache.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>base/testing</module>
    <module>base/core</module>
    <module>base/accesslog</module>
    <module>base/loops</module>
    <module>slab</module>
    <module>raft/library</module>
    <module>raft/cluster</module>
    <module>edge</module>
    <module>predict</module>
    <module>predict/gpt</module>
    <module>predict/replay</module>
    <module>neuroctl</module>
    <!-- The dashboard, which is packaged into neurod's jar. -->
    <module>web</module>
    <module>neurod/demo</module>
    <module>neurod</module>
    <!-- This module comes last because its tests analyze the classes of all other modules. -->
    <module>bench</module>
  </modules>

  <properties>
    <jdk.release>25</jdk.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- A fixed timestamp makes every jar byte-identical on every machine. -->
    <project.build.outputTimestamp>2026-11-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Libraries -->
    <acme4j.version>5.1.0</acme4j.version>
    <netty.version>4.2.22.Final</netty.version>
    <brotli4j.version>1.24.0</brotli4j.version>
    <caffeine.version>3.3.1</caffeine.version>
    <!-- Upgrade these three versions together. Newer DJL engines require a pytorch-jni version that is not in
         Maven Central, and try to download it at run time. -->
    <djl.version>0.36.0</djl.version>
    <pytorch.version>2.7.1</pytorch.version>
    <pytorch-jni.version>2.7.1-0.36.0</pytorch-jni.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <spring-security.version>7.2.1</spring-security.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <vips-ffm.version>1.9.8</vips-ffm.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <jackson.version>3.3.1</jackson.version>
    <jspecify.version>1.0.1</jspecify.version>
    <logback.version>1.6.10</logback.version>
    <!-- ONNX Runtime stays at 1.28.0 because later versions contain a client that sends telemetry to
         Microsoft. -->
    <onnxruntime.version>1.28.0</onnxruntime.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <spotbugs-annotations.version>4.10.5</spotbugs-annotations.version>
    <snakeyaml.version>2.7</snakeyaml.version>

    <!-- Tests -->
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <jazzer.version>0.30.0</jazzer.version>
    <!-- jqwik is pinned because later releases add a clause that restricts their use. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jmh.version>1.37</jmh.version>
    <!-- JUnit stays at 5.x because jqwik 1.9.3 is built for that version's test platform. -->
    <junit.version>5.14.5</junit.version>
    <flupke.version>0.9.4</flupke.version>
    <!-- kwik 0.10.9 depends on a version of agent15 that is not in Maven Central. -->
    <kwik.version>0.10.8</kwik.version>
    <json-schema-validator.version>3.0.9</json-schema-validator.version>

    <!-- Build -->
    <checkstyle.version>14.6.0</checkstyle.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <spotless.version>3.12.0</spotless.version>
    <exec-maven.version>3.8.1</exec-maven.version>
    <maven-checkstyle.version>3.6.0</maven-checkstyle.version>
    <maven-clean.version>3.5.0</maven-clean.version>
    <maven-compiler.version>3.16.0</maven-compiler.version>
    <maven-dependency.version>3.11.0</maven-dependency.version>
    <maven-enforcer.version>3.8.0</maven-enforcer.version>
    <maven-jar.version>3.5.1</maven-jar.version>
    <maven-resources.version>3.5.0</maven-resources.version>
    <maven-surefire.version>3.7.0</maven-surefire.version>
    <maven-assembly.version>3.8.0</maven-assembly.version>
    <jacoco.version>0.8.16</jacoco.version>
    <spotbugs-plugin.version>4.10.5.0</spotbugs-plugin.version>
    <spotbugs.version>4.10.5</spotbugs.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5.version>1.2.3</pitest-junit5.version>
    <cyclonedx.version>2.9.3</cyclonedx.version>
    <build-helper.version>3.9.1</build-helper.version>
    <jdeb.version>1.15</jdeb.version>
    <maven-antrun.version>3.2.0</maven-antrun.version>

    <!-- The directory of the unpacked release, which the scripts in bin/ run from. Each program's module
         installs its own files there. -->
    <release.folder>${maven.multiModuleProjectDirectory}/target/neurocache</release.folder>
    <!-- The slow integration tests, which run only with -Pfull. -->
    <excluded.tests>**/*SlowIT.java</excluded.tests>
    <!-- The default build skips tests with these tags. Tests tagged "programs" need an optional external
         program and run with -Pfull. Tests tagged "long" run with -Pfull and in .ci/run. Leaving them out
         also shortens the simulations and properties. -->
    <excludedGroups>programs,long</excludedGroups>
    <!-- The same for integration tests alone, whose long ones .ci/run leaves to a run of their own. -->
    <integration.excludedGroups>${excludedGroups}</integration.excludedGroups>
    <!-- When true, tests that scale their workload with TestSize use the larger size. -->
    <tests.full>false</tests.full>
    <!-- -DskipWeb builds without the dashboard. -->
    <skipWeb>false</skipWeb>
    <skipWebTests>false</skipWebTests>
    <!-- Extra options for the test JVMs. This is empty unless the coverage profile adds the JaCoCo agent. -->
    <coverage.argLine />
    <!-- Test JVMs use only the C1 compiler, which saves a quarter of the CPU time because most of them run
         for less than a minute. The longer integration tests of -Pfull also use C2, as in production, unless
         a module overrides integration.jit. -->
    <quick.jit>-XX:TieredStopAtLevel=1</quick.jit>
    <integration.jit>${quick.jit}</integration.jit>
    <!-- The number of JVMs that run a module's unit tests in parallel. -->
    <test.jvms>1</test.jvms>
    <!-- Warnings are errors by default. Pass -Dlint.strictness=-Xdiags:compact to see all warnings in a
         single run. -->
    <lint.strictness>-Werror</lint.strictness>
    <lint.phase>validate</lint.phase>
    <!-- Jazzer's instrumentation is disabled, because a normal build only replays the fuzz tests' saved
         inputs. Jazzer still attaches to its own JVM to extend the boot class path, and the remaining options
         let it do so without a helper process or a warning. They also start the attach listener early,
         because the JDK waits only ten seconds for it. -->
    <jazzer.argLine>-Djazzer.hooks=false -Djdk.attach.allowAttachSelf=true -XX:+StartAttachListener -XX:+EnableDynamicAgentLoading -XX:-PrintWarnings</jazzer.argLine>
    <!-- Netty's leak detection level. At "paranoid", Netty logs every leaked buffer and where it was
         allocated. Integration tests always use that level. Unit tests use it with -Pfull and in .ci/run,
         which searches their logs for leaks. Pass -Dleak.records=4 to also log where a buffer was last used. -->
    <leak.detection>simple</leak.detection>
    <leak.records>0</leak.records>
    <!-- The locale is fixed so that the results do not depend on the developer's settings. -->
    <test.argLine>${jazzer.argLine} -Duser.language=en -Duser.country=US --enable-native-access=ALL-UNNAMED -XX:+UseSerialGC -Xms256m -Xmx512m -XX:-UsePerfData -Dtests.full=${tests.full} -Dtests.excluded=${excludedGroups} -Dio.netty.leakDetection.level=${leak.detection} -Dio.netty.leakDetection.targetRecords=${leak.records}</test.argLine>
    <!-- Test output is written to target/*-reports/CLASS-output.txt, so that the console shows only failures. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- The number of integration test classes that run in parallel. -->
    <integration.classes>6</integration.classes>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>base</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>accesslog</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>loops</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>slab</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>predict</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>gpt</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>replay</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>raft</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>cluster</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>edge</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>neuroctl</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.aayushatharva.brotli4j</groupId>
        <artifactId>brotli4j</artifactId>
        <version>${brotli4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.aayushatharva.brotli4j</groupId>
        <artifactId>native-linux-x86_64</artifactId>
        <version>${brotli4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.aayushatharva.brotli4j</groupId>
        <artifactId>native-linux-aarch64</artifactId>
        <version>${brotli4j.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>${commons-codec.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.security</groupId>
        <artifactId>spring-security-crypto</artifactId>
        <version>${spring-security.version}</version>
      </dependency>
      <dependency>
        <groupId>com.microsoft.onnxruntime</groupId>
        <artifactId>onnxruntime</artifactId>
        <version>${onnxruntime.version}</version>
      </dependency>
      <dependency>
        <groupId>ai.djl</groupId>
        <artifactId>api</artifactId>
        <version>${djl.version}</version>
        <exclusions>
          <!-- JNA is excluded because DJL uses it only to detect GPUs. -->
          <exclusion>
            <groupId>net.java.dev.jna</groupId>
            <artifactId>jna</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>ai.djl.pytorch</groupId>
        <artifactId>pytorch-engine</artifactId>
        <version>${djl.version}</version>
        <exclusions>
          <exclusion>
            <groupId>net.java.dev.jna</groupId>
            <artifactId>jna</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>ai.djl.pytorch</groupId>
        <artifactId>pytorch-jni</artifactId>
        <version>${pytorch-jni.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
        <exclusions>
          <!-- This artifact contains only annotations, and its version differs from that of the Error Prone
               compiler plugin. -->
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>de.siegmar</groupId>
        <artifactId>fastcsv</artifactId>
        <version>${fastcsv.version}</version>
      </dependency>
      <dependency>
        <groupId>app.photofox.vips-ffm</groupId>
        <artifactId>vips-ffm-core</artifactId>
        <version>${vips-ffm.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${java-diff-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>${dnsjava.version}</version>
      </dependency>
      <dependency>
        <groupId>org.shredzone.acme4j</groupId>
        <artifactId>acme4j-client</artifactId>
        <version>${acme4j.version}</version>
        <exclusions>
          <!-- Bouncy Castle is excluded to save 10 MB. io.neurocache.edge.model.tls.AcmeCertificates
               implements the few features that are needed. -->
          <exclusion>
            <groupId>org.bouncycastle</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.github.spotbugs</groupId>
        <artifactId>spotbugs-annotations</artifactId>
        <version>${spotbugs-annotations.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.neurocache</groupId>
        <artifactId>testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>tech.kwik</groupId>
        <artifactId>flupke</artifactId>
        <version>${flupke.version}</version>
      </dependency>
      <dependency>
        <groupId>tech.kwik</groupId>
        <artifactId>kwik</artifactId>
        <version>${kwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema-validator.version}</version>
        <exclusions>
          <!-- YAML support is excluded because all schemas are written in JSON. -->
          <exclusion>
            <groupId>tools.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-yaml</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>${maven-assembly.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar.version}</version>
          <executions>
            <execution>
              <id>test-jar</id>
              <phase>none</phase>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.pitest</groupId>
          <artifactId>pitest-maven</artifactId>
          <version>${pitest.version}</version>
          <dependencies>
            <dependency>
              <groupId>org.pitest</groupId>
              <artifactId>pitest-junit5-plugin</artifactId>
              <version>${pitest-junit5.version}</version>
            </dependency>
          </dependencies>
          <configuration>
            <jvmArgs>
              <jvmArg>--enable-native-access=ALL-UNNAMED</jvmArg>
            </jvmArgs>
            <excludedTestClasses>
              <param>*IT</param>
              <param>*FuzzTest</param>
              <param>*ArchitectureTest</param>
            </excludedTestClasses>
            <timestampedReports>false</timestampedReports>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Delete leftovers from earlier builds that could make this one fail. Maven keeps its copy of a deleted
           fuzz input, and Failsafe reports its previous result again if a module has no tests to run. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>forget-earlier-tests</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>test-classes/**/*FuzzTestInputs/**/*</include>
                    <include>failsafe-reports/failsafe-summary.xml</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer.version}</version>
        <executions>
          <execution>
            <id>check-tools</id>
            <inherited>false</inherited>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <message>The build needs JDK ${jdk.release}. Run ./mvnw, which finds or downloads it.</message>
                  <version>[${jdk.release},)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <message>The build needs Maven 3.10. Run ./mvnw, which downloads it.</message>
                  <version>[3.10,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
          <execution>
            <id>enforce</id>
            <phase>${lint.phase}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireReleaseDeps>
                  <message>A dependency must be a release.</message>
                  <excludes>
                    <exclude>io.neurocache:*</exclude>
                  </excludes>
                </requireReleaseDeps>
                <dependencyConvergence />
                <banDuplicatePomDependencyVersions />
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${maven-compiler.version}</version>
        <executions>
          <!-- Tests are compiled and run on the class path instead of the module path, to match production. -->
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <release>${jdk.release}</release>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${maven-surefire.version}</version>
        <configuration>
          <useModulePath>false</useModulePath>
          <argLine>@{coverage.argLine} ${test.argLine} ${quick.jit}</argLine>
          <forkCount>${test.jvms}</forkCount>
          <includes>
            <include>**/*Test.java</include>
            <include>**/*Properties.java</include>
          </includes>
          <environmentVariables>
            <!-- Use a UTF-8 locale, as bin/neurod does, because the JVM corrupts non-ASCII file names in the
                 C locale. -->
            <LC_ALL>C.UTF-8</LC_ALL>
            <TZ>UTC</TZ>
          </environmentVariables>
          <trimStackTrace>false</trimStackTrace>
          <enableOutErrElements>false</enableOutErrElements>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${maven-surefire.version}</version>
        <configuration>
          <useModulePath>false</useModulePath>
          <argLine>@{coverage.argLine} ${test.argLine} ${integration.jit} -Dio.netty.leakDetection.level=paranoid</argLine>
          <includes>
            <include>**/*IT.java</include>
          </includes>
          <excludedGroups>${integration.excludedGroups}</excludedGroups>
          <excludes>
            <exclude>${excluded.tests}</exclude>
          </excludes>
          <environmentVariables>
            <!-- Use a UTF-8 locale, as bin/neurod does, because the JVM corrupts non-ASCII file names in the
                 C locale. -->
            <LC_ALL>C.UTF-8</LC_ALL>
            <TZ>UTC</TZ>
          </environmentVariables>
          <trimStackTrace>false</trimStackTrace>
          <enableOutErrElements>false</enableOutErrElements>
          <properties>
            <!-- Test classes run in parallel, because they spend most of their time waiting for sockets and
                 processes. Classes that modify or measure the whole JVM are marked @Isolated. The slowest
                 classes use @Order so that they start first. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = ${integration.classes}
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${integration.classes}
              junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
            </configurationParameters>
          </properties>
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
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>${maven-checkstyle.version}</version>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>${checkstyle.version}</version>
          </dependency>
        </dependencies>
        <configuration>
          <configLocation>${maven.multiModuleProjectDirectory}/.mvn/checkstyle.xml</configLocation>
          <excludes>**/*-info.java</excludes>
          <includeResources>false</includeResources>
          <includeTestResources>false</includeTestResources>
        </configuration>
        <executions>
          <execution>
            <phase>${lint.phase}</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <!-- The formatter also removes unused imports. -->
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
              <style>AOSP</style>
              <reflowLongStrings>true</reflowLongStrings>
            </googleJavaFormat>
          </java>
          <upToDateChecking>
            <enabled>true</enabled>
          </upToDateChecking>
        </configuration>
        <executions>
          <execution>
            <phase>${lint.phase}</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dlint enables the linters and the formatting check. They are off by default because they take up
         most of the compile time, but CI always runs them. -->
    <profile>
      <id>lint</id>
      <activation>
        <property>
          <name>lint</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <!-- StringConcatToTextBlock is disabled because HTTP's CRLF line endings are harder to read
                     in a text block. MixedMutabilityReturnType is disabled because many methods return
                     List.of() to avoid an allocation. The "serial" warnings are disabled because the project
                     does not use Java serialization. -->
                <arg>-Xlint:all,-requires-automatic,-requires-transitive-automatic,-processing,-serial</arg>
                <arg>${lint.strictness}</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/jmh_generated/.* -Xep:NullAway:ERROR -Xep:StringConcatToTextBlock:OFF -Xep:MixedMutabilityReturnType:OFF -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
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
      </build>
    </profile>
    <profile>
      <id>no-lint</id>
      <activation>
        <property>
          <name>!lint</name>
        </property>
      </activation>
      <properties>
        <!-- Unbind the lint plugins instead of skipping them, so that Maven does not even load them. -->
        <lint.phase>none</lint.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- Leave out the package-info.java files, which only the linters need. The next build with
                   -Dlint then sees them as new files, so it recompiles and checks the module. -->
              <excludes>
                <exclude>**/package-info.java</exclude>
              </excludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Dquick skips the dashboard's tests. Use it for the initial build or when running a single test. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <skipWebTests>true</skipWebTests>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- Tests selected with -Dtest run regardless of their tags, and print their output to the console. -->
    <profile>
      <id>chosen-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups />
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>
    <!-- -Pfull builds and tests everything, including the slow tests, the browser tests and the model
         trainer. -->
    <profile>
      <id>full</id>
      <modules>
        <module>predict/trainer</module>
      </modules>
      <properties>
        <excluded.tests>none</excluded.tests>
        <excludedGroups />
        <tests.full>true</tests.full>
        <leak.detection>paranoid</leak.detection>
        <integration.jit />
        <integration.classes>3</integration.classes>
      </properties>
    </profile>
    <!-- Builds the release packages in target/packages. Run:
         ./mvnw -Ppackages -Dquick -Dmaven.test.skip package -->
    <profile>
      <id>packages</id>
      <modules>
        <module>neurod/packages</module>
      </modules>
      <build>
        <plugins>
          <!-- Read the commit ID by running git directly. In a Git worktree, the usual Maven plugin would
               report the main checkout's commit instead. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>${maven-antrun.version}</version>
            <executions>
              <execution>
                <id>commit</id>
                <phase>initialize</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <exec executable="git" outputproperty="commit.id" logError="true" failonerror="true">
                      <arg line="rev-parse --short=8 HEAD" />
                    </exec>
                    <exec executable="git" outputproperty="commit.time" logError="true" failonerror="true">
                      <env key="TZ" value="UTC" />
                      <arg line="log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S" />
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <propertyName>coverage.argLine</propertyName>
                  <includes>
                    <include>io.neurocache.*</include>
                  </includes>
                </configuration>
              </execution>
              <execution>
                <id>report</id>
                <phase>verify</phase>
                <goals>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>bugs</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.spotbugs</groupId>
            <artifactId>spotbugs-maven-plugin</artifactId>
            <version>${spotbugs-plugin.version}</version>
            <dependencies>
              <dependency>
                <groupId>com.github.spotbugs</groupId>
                <artifactId>spotbugs</artifactId>
                <version>${spotbugs.version}</version>
              </dependency>
            </dependencies>
            <configuration>
              <effort>Max</effort>
              <threshold>Medium</threshold>
              <excludeFilterFile>${maven.multiModuleProjectDirectory}/.mvn/spotbugs-exclude.xml</excludeFilterFile>
            </configuration>
            <executions>
              <execution>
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
      <id>mutate</id>
      <properties>
        <excludedGroups>programs</excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx.version}</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeAggregateBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
