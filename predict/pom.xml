<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.neurocache</groupId>
    <artifactId>neurocache</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>predict</artifactId>
  <name>NeuroCache predict</name>

  <dependencies>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>slab</artifactId>
    </dependency>
    <dependency>
      <groupId>io.neurocache</groupId>
      <artifactId>testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
