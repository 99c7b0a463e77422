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

  <!-- Fray's Maven plugin is not used, because it downloads a JDK from outside the Maven repository, or needs the JDK's jmods. -->
  <artifactId>raftlog-thread-tests</artifactId>
  <name>raftlog: thread tests</name>
  <description>Runs real threads under Fray's controlled scheduler. Only verification/threads/run builds this module.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Fray's own dependencies do not converge. -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-storage-rocksdb</artifactId>
    </dependency>
    <!-- Lists and compiles the planted races. -->
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-core</artifactId>
      <version>${fray.version}</version>
    </dependency>
    <!-- The native agent and the jlink plugin, which are not on the tests' class path. -->
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-jvmti-linux-x8664</artifactId>
      <version>${fray.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray.instrumentation</groupId>
      <artifactId>fray-instrumentation-jdk</artifactId>
      <version>${fray.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>test-class-path</id>
            <phase>process-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>jlink-class-path</id>
            <phase>process-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeArtifactIds>
                fray-instrumentation-jdk,fray-instrumentation-base,fray-runtime,kotlin-stdlib,kotlin-reflect,
                asm,asm-analysis,asm-commons,asm-tree,asm-util
              </includeArtifactIds>
              <outputFile>${project.build.directory}/jlink.classpath</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>native-agent</id>
            <phase>process-classes</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>fray-jvmti-linux-x8664</includeArtifactIds>
              <includes>libjvmti.so</includes>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
