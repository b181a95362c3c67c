<?xml version="1.0" encoding="UTF-8"?>
<!-- Writes one line per event to stderr: time (UTC), level, node, component, message. The three
     properties are set by the command line; the defaults after ":-" are for tests. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <property scope="context" name="node" value="${neuro.node:-0}"/>

  <appender name="plain" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- A line break inside a message would let a client forge a line. -->
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", UTC} %-5level n${node} %logger{0} %replace(%msg){'\p{Cc}', ' '}%n</pattern>
    </encoder>
  </appender>

  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withNanoseconds>false</withNanoseconds>
      <withSequenceNumber>false</withSequenceNumber>
    </encoder>
  </appender>

  <!-- The last events, for "neuroctl logs". -->
  <sequenceNumberGenerator class="ch.qos.logback.core.spi.BasicSequenceNumberGenerator"/>
  <appender name="recent" class="ch.qos.logback.core.read.CyclicBufferAppender">
    <maxSize>1000</maxSize>
  </appender>

  <!-- It warns about clients that are gone before TLS is closed. -->
  <logger name="io.netty.handler.ssl.SslHandler" level="ERROR"/>
  <logger name="io.neurocache" level="${neuro.log.level:-INFO}"/>

  <!-- Libraries speak up only when something is wrong; Netty's DEBUG is a page for each frame. -->
  <root level="WARN">
    <appender-ref ref="${neuro.log.format:-plain}"/>
    <appender-ref ref="recent"/>
  </root>
</configuration>
