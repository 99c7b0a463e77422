<configuration>
  <!-- An instance's standard output carries its responses to the test. -->
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <root level="${log.level:-ERROR}">
    <appender-ref ref="errors"/>
  </root>
</configuration>
