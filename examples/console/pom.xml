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

  <artifactId>raftlog-console-demo</artifactId>
  <name>raftlog: console demo</name>
  <description>Three members with traffic and failures, to explore in the console.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-transport-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-storage-rocksdb</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-admin</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The browser tests in verification/console start their clusters with this class path. -->
            <id>class-path</id>
            <phase>process-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/classpath.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
