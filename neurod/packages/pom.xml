<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.neurocache</groupId>
    <artifactId>neurocache</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>packages</artifactId>
  <packaging>pom</packaging>
  <name>NeuroCache packages</name>

  <!-- Builds the release archive from the unpacked release, a bundled Java runtime and the ahead-of-time (AOT)
       caches for that runtime. The .deb and the container image are built from that archive. This module
       requires Debian or Ubuntu with buildah, curl and helm, and builds only for the host's CPU
       architecture. -->
  <properties>
    <packages.folder>${maven.multiModuleProjectDirectory}/target/packages</packages.folder>
    <packages.name>neurocache-${packages.version}-linux-${packages.arch}</packages.name>
    <!-- jdk.jcmd is included so that operators can run diagnostics, and jdk.httpserver because
         bin/make-aot-cache needs it. -->
    <runtime.modules>java.base,java.logging,java.management,java.naming,java.net.http,java.xml,jdk.httpserver,jdk.jcmd,jdk.jfr,jdk.management,jdk.unsupported</runtime.modules>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>neurod</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>neuroctl</artifactId>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>replay</artifactId>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>demo</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>start-empty</id>
            <phase>initialize</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <filesets>
                <fileset>
                  <directory>${packages.folder}</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Releases have a plain version such as 0.1.0. Snapshots get a pre-release suffix with the commit
           time and ID, so that apt and helm sort them before the release. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>${build-helper.version}</version>
        <configuration>
          <value>${project.version}</value>
          <regex>-SNAPSHOT</regex>
          <failIfNoMatch>false</failIfNoMatch>
        </configuration>
        <executions>
          <execution>
            <id>version</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>regex-property</goal>
            </goals>
            <configuration>
              <name>packages.version</name>
              <replacement>-${commit.time}.g${commit.id}</replacement>
            </configuration>
          </execution>
          <execution>
            <id>deb-version</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>regex-property</goal>
            </goals>
            <configuration>
              <name>deb.version</name>
              <replacement>~${commit.time}.g${commit.id}</replacement>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>${cyclonedx.version}</version>
        <executions>
          <execution>
            <phase>generate-resources</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <outputFormat>json</outputFormat>
              <skipNotDeployed>false</skipNotDeployed>
              <skipAttach>true</skipAttach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>staging</id>
            <phase>compile</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>src/assembly/archive.xml</descriptors>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <finalName>staging</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>${jdeb.version}</version>
        <executions>
          <execution>
            <id>deb</id>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <deb>${packages.folder}/neurocache_${deb.version}_${packages.arch}.deb</deb>
              <controlDir>${project.basedir}/src/deb</controlDir>
              <skipPOMs>false</skipPOMs>
              <attach>false</attach>
              <dataSet>
                <data>
                  <type>archive</type>
                  <src>${packages.folder}/${packages.name}.tar.gz</src>
                  <excludes>*/share/**</excludes>
                  <mapper>
                    <type>perm</type>
                    <strip>1</strip>
                    <prefix>/usr/lib/neurocache</prefix>
                  </mapper>
                </data>
                <data>
                  <type>directory</type>
                  <src>${project.build.directory}/share</src>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share</prefix>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${maven.multiModuleProjectDirectory}/LICENSE</src>
                  <dst>/usr/share/doc/neurocache/copyright</dst>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/systemd/neurocache.service</src>
                  <dst>/usr/lib/systemd/system/neurocache.service</dst>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/systemd/neurocache.sysusers</src>
                  <dst>/usr/lib/sysusers.d/neurocache.conf</dst>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/systemd/neurocache.default</src>
                  <dst>/etc/default/neurocache</dst>
                </data>
                <data>
                  <type>template</type>
                  <paths>
                    <path>etc/neurocache</path>
                  </paths>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/neurod</linkName>
                  <linkTarget>../lib/neurocache/bin/neurod</linkTarget>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/neuroctl</linkName>
                  <linkTarget>../lib/neurocache/bin/neuroctl</linkTarget>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun.version}</version>
        <executions>
          <execution>
            <id>runtime</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <exec executable="${java.home}/bin/jlink" failonerror="true">
                  <arg line="--add-modules ${runtime.modules} --output target/runtime" />
                  <arg line="--strip-java-debug-attributes --no-header-files --no-man-pages --generate-cds-archive" />
                </exec>
                <!-- Add the bundled JDK to the SBOM, because the plugin lists only Maven dependencies. -->
                <replaceregexp file="target/bom.json" match='^  "components" : \[' flags="m" replace='\0 {"type": "platform", "name": "openjdk", "publisher": "${java.vendor}", "version": "${java.version}", "purl": "pkg:generic/openjdk@${java.version}"},' />
                <copy file="target/bom.json" tofile="${packages.folder}/${packages.name}.cdx.json" />
                <macrodef name="neuroctl">
                  <attribute name="command" />
                  <attribute name="to" />
                  <sequential>
                    <touch file="target/share/@{to}" mkdirs="true" verbose="false" />
                    <exec executable="${release.folder}/bin/neuroctl" output="target/share/@{to}" logError="true" failonerror="true">
                      <arg line="@{command}" />
                    </exec>
                  </sequential>
                </macrodef>
                <neuroctl command="manual" to="man/man1/neuroctl.1" />
                <neuroctl command="completion bash" to="bash-completion/completions/neuroctl" />
                <neuroctl command="completion zsh" to="zsh/vendor-completions/_neuroctl" />
                <neuroctl command="completion fish" to="fish/vendor_completions.d/neuroctl.fish" />
              </target>
            </configuration>
          </execution>
          <execution>
            <id>archive</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="top" value="neurocache-${packages.version}" />
                <!-- The JVM rejects an AOT cache if a jar's modification time differs from the one that it
                     recorded, so the jars get their final time first. All packages must keep that time. -->
                <apply executable="touch" parallel="true" failonerror="true">
                  <arg value="--date=${project.build.outputTimestamp}" />
                  <fileset dir="target/staging" includes="**/*.jar" />
                </apply>
                <exec executable="${basedir}/target/staging/${top}/bin/make-aot-cache" failonerror="true" />
                <exec executable="${basedir}/target/staging/${top}/bin/make-aot-cache" failonerror="true">
                  <arg value="neuroctl" />
                </exec>
                <exec executable="tar" dir="target/staging" failonerror="true">
                  <arg value="--file=${packages.folder}/${packages.name}.tar.gz" />
                  <arg line="--create --gzip --sort=name --mtime=${project.build.outputTimestamp} --exclude=*.lock" />
                  <arg line="--owner=root:0 --group=root:0 --mode=go=u,go-w ${top}" />
                </exec>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>image-chart-checksums</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="src/image/build.xml" dir="${project.basedir}">
                  <property name="archive" value="${packages.folder}/${packages.name}.tar.gz" />
                  <property name="image" value="${packages.folder}/${packages.name}.oci.tar" />
                  <property name="version" value="${packages.version}" />
                  <property name="time" value="${project.build.outputTimestamp}" />
                  <property name="commit" value="${commit.id}" />
                  <property name="libraries" value="${system.libraries}" />
                  <property name="loader" value="${system.loader}" />
                </ant>
                <exec executable="helm" failonerror="true">
                  <arg line="package src/chart/neurocache --version ${packages.version} --app-version ${packages.version}" />
                  <arg value="--destination=${packages.folder}" />
                </exec>
                <apply executable="sha256sum" dir="${packages.folder}" relative="true" parallel="true" output="${packages.folder}/SHA256SUMS" failonerror="true">
                  <fileset dir="${packages.folder}" includes="neurocache*" />
                </apply>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>amd64</id>
      <activation>
        <os>
          <arch>amd64</arch>
        </os>
      </activation>
      <properties>
        <packages.arch>amd64</packages.arch>
        <foreign.natives>aarch</foreign.natives>
        <system.libraries>usr/lib/x86_64-linux-gnu</system.libraries>
        <system.loader>lib64/ld-linux-x86-64.so.2</system.loader>
      </properties>
    </profile>
    <profile>
      <id>arm64</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <packages.arch>arm64</packages.arch>
        <foreign.natives>x86_64</foreign.natives>
        <system.libraries>usr/lib/aarch64-linux-gnu</system.libraries>
        <system.loader>lib/ld-linux-aarch64.so.1</system.loader>
      </properties>
    </profile>
  </profiles>
</project>
