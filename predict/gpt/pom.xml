<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.neurocache</groupId>
    <artifactId>neurocache</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>gpt</artifactId>
  <name>NeuroCache gpt</name>

  <dependencies>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>predict</artifactId>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>base</artifactId>
    </dependency>
    <!-- Its native library is loaded with the first model, not before. -->
    <dependency>
      <groupId>com.microsoft.onnxruntime</groupId>
      <artifactId>onnxruntime</artifactId>
    </dependency>
  </dependencies>

  <build>
    <!-- Without a version, so that a build replaces the jar of another version. -->
    <finalName>gpt</finalName>
    <plugins>
      <!-- The daemon takes the jars of lib/gpt if bin/add-part has put ONNX Runtime there. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <outputDirectory>${release.folder}/lib/gpt</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
