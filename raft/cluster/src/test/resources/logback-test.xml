<configuration>
  <!-- In the test phase, other modules' copies of this file are on the class path. Do not warn about them. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="err" />
  </root>
</configuration>
