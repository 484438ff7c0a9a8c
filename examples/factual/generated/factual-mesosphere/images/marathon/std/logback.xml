<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>[%date] %-5level %message \(%logger:%thread\)%n</pattern>
    </encoder>
  </appender>
  <!-- At level INFO, this logger prints all flags, including passwords (mesosphere/marathon 9ee9f3c, Main.scala). -->
  <logger name="mesosphere.marathon.MarathonApp" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
