<?xml version="1.0" encoding="UTF-8"?>
<!-- Assembles the container image's files in target/image, and builds the image with buildah. -->
<project default="image">
  <property name="root" location="target/image/root" />
  <property name="home" value="usr/lib/neurocache" />

  <target name="image">
    <!-- Extract the release archive, leaving out the shell scripts and documentation. -->
    <mkdir dir="${root}/${home}" />
    <exec executable="tar" dir="${root}/${home}" failonerror="true">
      <arg value="--file=${archive}" />
      <arg line="--extract --strip-components=1 --wildcards --no-wildcards-match-slash" />
      <arg line="*/runtime */lib */neurod.aot */neurod.aot.native */bin/*.options */bom.json */LICENSE" />
    </exec>

    <!-- Add the options that bin/launch would pass. The AOT cache requires the jars in sorted order, which a
         wildcard in the class path does not guarantee. -->
    <pathconvert property="class.path">
      <sort>
        <fileset dir="${root}/${home}/lib" includes="*.jar" />
      </sort>
      <fileset dir="${root}/${home}/lib/onnxruntime" includes="*.jar" />
      <map from="${root}" to="" />
    </pathconvert>
    <echo file="${root}/${home}/bin/neurod.options" append="true">
-XX:AOTCache=/${home}/neurod.aot -Xlog:aot=off -Xlog:cds=off
-Djava.library.path=/${home}/neurod.aot.native
-cp ${class.path}
</echo>

    <!-- Copy the build machine's C and C++ libraries and their licenses. Their versions are recorded in
         dpkg's status file so that vulnerability scanners can find them. -->
    <copy todir="${root}">
      <filelist dir="/" files="${loader} usr/lib/locale/C.utf8/LC_CTYPE usr/share/doc/libc6/copyright usr/share/doc/libstdc++6/copyright etc/os-release" />
    </copy>
    <copy todir="${root}/${libraries}">
      <filelist dir="/${libraries}" files="libc.so.6 libdl.so.2 libgcc_s.so.1 libm.so.6 libpthread.so.0 librt.so.1 libstdc++.so.6" />
    </copy>
    <mkdir dir="${root}/var/lib/dpkg" />
    <exec executable="dpkg-query" output="${root}/var/lib/dpkg/status" logError="true" failonerror="true">
      <arg line="--status libc6 libgcc-s1 libstdc++6" />
    </exec>
    <echo file="${root}/etc/passwd">neurocache:x:65532:65532::/var/lib/neurocache:/nonexistent${line.separator}</echo>
    <echo file="${root}/etc/group">neurocache:x:65532:${line.separator}</echo>

    <!-- The image has no shell, so /usr/bin/neuroctl is a jar with a #! line prepended. The options file ends
         with -jar, and the kernel appends the jar's path as the next argument. -->
    <pathconvert property="jars" pathsep=" ">
      <sort>
        <fileset dir="${root}/${home}/lib/neuroctl" />
      </sort>
      <map from="${root}" to="" />
    </pathconvert>
    <jar destfile="target/image/neuroctl.jar" modificationtime="2026-11-01T00:00:00+0000">
      <manifest>
        <attribute name="Main-Class" value="io.neurocache.neuroctl.Neuroctl" />
        <attribute name="Class-Path" value="${jars}" />
      </manifest>
    </jar>
    <echo file="${root}/${home}/bin/neuroctl.options" append="true">-jar${line.separator}</echo>
    <concat destfile="${root}/usr/bin/neuroctl" binary="true">
      <string value="#!/${home}/runtime/bin/java @/${home}/bin/neuroctl.options${line.separator}" />
      <file file="target/image/neuroctl.jar" />
    </concat>

    <mkdir dir="${root}/tmp" />
    <mkdir dir="target/image/data" />
    <chmod perm="1777" file="${root}/tmp" type="dir" />
    <chmod perm="755" dir="${root}" includes="${loader} usr/bin/neuroctl" />
    <!-- buildah gives every file this modification time. The AOT cache requires the jars to keep theirs. -->
    <exec executable="date" outputproperty="seconds" failonerror="true">
      <arg line="--date=${time} +%s" />
    </exec>
    <exec executable="buildah" failonerror="true">
      <arg line="--root target/image/storage --storage-driver vfs build --quiet --timestamp ${seconds} --disable-compression=false" />
      <arg line="--label org.opencontainers.image.version=${version} --label org.opencontainers.image.revision=${commit}" />
      <arg value="--tag=oci-archive:${image}:localhost/neurocache:${version}" />
      <arg line="--file src/image/Containerfile target/image" />
    </exec>
  </target>
</project>
