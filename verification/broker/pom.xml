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

  <!-- Apart from verification/trials, so that the other programs need not fetch Vert.x. -->
  <artifactId>raftlog-broker-trials</artifactId>
  <name>raftlog: trials of the broker</name>
  <description>Runs the broker example in processes: under load, killed, and in a browser.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-trials</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>broker</id>
      <properties>
        <compile.phase>compile</compile.phase>
        <!-- The defaults of the options; see examples/broker/README.md. -->
        <mode>kill</mode>
        <rounds>1</rounds>
        <stages>10s:20,10s:100,10s:100,5s:0</stages>
        <thresholds>publish.p95&lt;250,deliver.p99&lt;1000,failed&lt;1</thresholds>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>broker</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${jvm.flags} -XX:TieredStopAtLevel=1 -Djdk.console=java.base "-Ddata=${project.build.directory}" "-Dmode=${mode}" "-Drounds=${rounds}" "-Dstages=${stages}" "-Dthresholds=${thresholds}" -classpath %classpath io.raftlog.trials.broker.BrokerTrial</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
