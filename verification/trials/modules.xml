<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftlog</groupId>
    <artifactId>raftlog-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../raftlog-parent/pom.xml</relativePath>
  </parent>

  <artifactId>raftlog-trials-modules</artifactId>
  <packaging>pom</packaging>
  <name>raftlog: modules of the trials</name>
  <description>The trials and the modules that they need, for the programs of the aggregator.</description>

  <modules>
    <module>../../raftlog-admin</module>
    <module>../../raftlog-transport-netty</module>
    <module>../../raftlog-storage-rocksdb</module>
    <module>../../raftlog-jdbc</module>
    <module>../../raftlog-junit</module>
    <module>../../raftlog-table</module>
    <module>../../examples/outbox</module>
    <module>../../examples/web</module>
    <module>../../examples/jobs</module>
    <module>../../examples/shop</module>
    <module>../harness</module>
    <module>pom.xml</module>
  </modules>
</project>
