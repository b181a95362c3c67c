<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.neurocache</groupId>
    <artifactId>neurocache</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raft</artifactId>
  <name>NeuroCache raft</name>

  <properties>
    <!-- Use only the C1 compiler even with -Pfull, because the simulations then use a third less CPU time. -->
    <integration.jit>${quick.jit}</integration.jit>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>base</artifactId>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>loops</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Packages the simulator, its checkers and a test certificate authority, so that other modules can
           use them in their tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <phase>package</phase>
            <configuration>
              <includes>
                <include>io/neurocache/raft/auth/TestAuthority*</include>
                <include>io/neurocache/raft/sim/**</include>
                <include>io/neurocache/raft/testing/**</include>
                <include>io/neurocache/raft/wire/Mutation*</include>
                <include>io/neurocache/raft/wire/WireText*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Runs mutation testing on the Raft core, using its unit tests and a short simulation. See
         docs/internals/testing.md. -->
    <profile>
      <id>mutate-core</id>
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
                <phase>test</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <!-- Run PIT even with -DskipTests, which is only meant to skip the regular test run. -->
              <skipTests>false</skipTests>
              <targetClasses>
                <param>~io\.neurocache\.raft\.[A-Z].*</param>
              </targetClasses>
              <targetTests>
                <param>~io\.neurocache\.raft\.[A-Z]\w*Test</param>
                <param>io.neurocache.raft.sim.SimulationTest</param>
                <param>io.neurocache.raft.sim.SnapshotRaceTest</param>
              </targetTests>
              <!-- Raise the timeout, so that PIT does not mistake a slow simulation for a hang. -->
              <timeoutConstant>8000</timeoutConstant>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
