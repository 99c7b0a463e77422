<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftlog</groupId>
    <artifactId>raftlog-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>raftlog-spring-boot</artifactId>
  <packaging>pom</packaging>
  <name>raftlog: Spring Boot services</name>
  <description>One service with a replicated log inside, built with Spring Boot 3 and 4.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <profiles>
    <profile>
      <!--
        Merely to read the POMs of these modules, Maven fetches Spring's BOM and the dozens that it names. So they are no
        modules where one of the other profiles here is chosen.
      -->
      <id>services</id>
      <activation>
        <activeByDefault>true</activeByDefault>
      </activation>
      <modules>
        <module>boot-3</module>
        <module>boot-4</module>
      </modules>
    </profile>

    <profile>
      <id>quickstart</id>
    </profile>
    <profile>
      <id>failover</id>
    </profile>
    <profile>
      <id>kill9</id>
    </profile>
    <profile>
      <id>grow</id>
    </profile>
    <profile>
      <id>outbox</id>
    </profile>
    <profile>
      <id>broker</id>
    </profile>
    <profile>
      <id>shop</id>
    </profile>
    <profile>
      <id>jobs</id>
    </profile>
    <profile>
      <id>simulate</id>
    </profile>
    <profile>
      <id>bench</id>
    </profile>
    <profile>
      <id>jepsen</id>
    </profile>
    <profile>
      <id>release</id>
    </profile>
  </profiles>
</project>
