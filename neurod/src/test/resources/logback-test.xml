<configuration>
  <!-- In the test phase, other modules' copies of this file are on the class path. Do not warn about them. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.neurocache" level="INFO"/>
  <!-- The simulation starts it a thousand times a second. -->
  <logger name="io.neurocache.neurod.cluster.RaftCluster" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
