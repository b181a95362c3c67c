<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.neurocache</groupId>
    <artifactId>neurocache</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cluster</artifactId>
  <name>NeuroCache cluster</name>

  <properties>
    <!-- Use only the C1 compiler even with -Pfull, because the simulations then use a third less CPU time. -->
    <integration.jit>${quick.jit}</integration.jit>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>raft</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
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
      <!-- Packages the fake server and the cluster simulation, so that other modules can use them in their
           tests. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <phase>package</phase>
            <configuration>
              <includes>
                <include>io/neurocache/cluster/client/FakeServer*</include>
                <include>io/neurocache/cluster/protocol/RandomRequests*</include>
                <include>io/neurocache/cluster/server/MemoryLeaseStore*</include>
                <include>io/neurocache/cluster/server/SimulatedServer*</include>
                <include>io/neurocache/cluster/sim/**</include>
                <include>io/neurocache/cluster/state/HeapTable*</include>
                <include>io/neurocache/cluster/state/SmallMachines*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The dependency on raft's test classes is in a profile because bin/build does not compile tests. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.neurocache</groupId>
          <artifactId>raft</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
