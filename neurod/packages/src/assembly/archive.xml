<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>dir</format>
  </formats>
  <baseDirectory>neurocache-${packages.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${release.folder}</directory>
      <outputDirectory />
      <includes>
        <include>bin/*</include>
      </includes>
      <excludes>
        <exclude>bin/*.options</exclude>
      </excludes>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${release.folder}</directory>
      <outputDirectory />
      <excludes>
        <exclude>%regex[bin/[^.]*]</exclude>
        <exclude>lib/*${foreign.natives}*.jar</exclude>
        <exclude>lib/*osx*.jar</exclude>
        <!-- Exclude the files that "neurod train" and bin/make-aot-cache may have created in the
             checkout. The archive gets its own AOT caches, because they depend on the runtime. -->
        <exclude>lib/trainer/**</exclude>
        <exclude>*.aot*</exclude>
        <exclude>*.aot*/**</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}</directory>
      <outputDirectory />
      <includes>
        <include>runtime/bin/*</include>
        <include>runtime/lib/jspawnhelper</include>
      </includes>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}</directory>
      <outputDirectory />
      <includes>
        <include>bom.json</include>
        <include>runtime/**</include>
        <include>share/**</include>
      </includes>
      <excludes>
        <exclude>runtime/bin/*</exclude>
        <exclude>runtime/lib/jspawnhelper</exclude>
        <!-- Exclude the class data archives for heaps above 32 GB and for JVM options that we do not use. -->
        <exclude>runtime/lib/server/classes_*.jsa</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>src/systemd</directory>
      <outputDirectory>share/systemd</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
