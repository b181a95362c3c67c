<?xml version="1.0" encoding="UTF-8"?>
<!-- Writes one line per event to stderr: time (UTC), level, node, component, message. The three
     properties come from the command line. The defaults after ":-" are for tests. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <property scope="context" name="node" value="${neuro.node:-0}"/>

  <appender name="plain" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- Replace control characters, so that a client cannot forge log lines with a line break. -->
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

  <!-- Keeps the most recent events in memory for "neuroctl logs". -->
  <sequenceNumberGenerator class="ch.qos.logback.core.spi.BasicSequenceNumberGenerator"/>
  <appender name="recent" class="ch.qos.logback.core.read.CyclicBufferAppender">
    <maxSize>1000</maxSize>
  </appender>

  <!-- Suppresses warnings about clients that disconnect before the TLS session is closed. -->
  <logger name="io.netty.handler.ssl.SslHandler" level="ERROR"/>
  <!-- Suppresses a harmless warning on hosts that have only a loopback interface. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="io.neurocache" level="${neuro.log.level:-INFO}"/>

  <!-- Libraries log only warnings and errors, because Netty's debug output is very verbose. -->
  <root level="WARN">
    <appender-ref ref="${neuro.log.format:-plain}"/>
    <appender-ref ref="recent"/>
  </root>
</configuration>
