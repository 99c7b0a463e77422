<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftlog</groupId>
    <artifactId>raftlog-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>raftlog-transport-netty</artifactId>
  <name>raftlog: transport over Netty</name>
  <description>Frames between nodes over TCP and TLS.</description>

  <properties>
    <module.classes>${project.build.directory}/module-classes</module.classes>
    <!--
      Only the optimizing compiler uses the processor's instructions for AES-GCM and CRC32C. The directives in jit.json
      (JEP 165) limit it to such methods: for the others it costs more time than the tests gain.
    -->
    <test.jit.flags>-XX:+UnlockDiagnosticVMOptions -XX:-DisplayVMOutput -XX:CompilerDirectivesFile=src/test/jit.json -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.02</test.jit.flags>
    <!-- Netty puts each private key into a key store in memory. Its password would be hashed 10,000 times. -->
    <test.module.flags>-Dkeystore.pkcs12.keyPbeIterationCount=1</test.module.flags>
    <forkCount>2</forkCount>
    <!-- The gate's tests with Netty 4.1. CI adds those of event loops and TLS. -->
    <netty-4.1.tests>NettyVersionTest,Frame*Test,*ExchangeTest</netty-4.1.tests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!--
      Applications choose between Netty 4.1 and 4.2 by their dependencyManagement, so only what exists in both is named
      here. The codec, an artifact of another name in each, comes with netty-handler.
    -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>

    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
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
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!--
              Compiled apart, and put into the jar only: beside the classes it would have the next build compile the tests as a
              part of the module.
            -->
            <id>compile-module</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <compileSourceRoots>
                <compileSourceRoot>${project.basedir}/src/module/java</compileSourceRoot>
              </compileSourceRoots>
              <outputDirectory>${module.classes}</outputDirectory>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all</arg>
                <arg>--patch-module</arg>
                <arg>io.raftlog.transport.netty=${project.build.outputDirectory}</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Else a second build without clean would add to what has the descriptor already. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>add-module-descriptor</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>${project.groupId}:${project.artifactId}</include>
                </includes>
              </artifactSet>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>module-info.class</resource>
                  <file>${module.classes}/module-info.class</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- Tests with the Netty that Spring Boot 3 brings. -->
            <id>netty-4.1</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <systemPropertyVariables>
                <raftlog.test.netty>${netty-4.1.version}</raftlog.test.netty>
              </systemPropertyVariables>
              <!-- With the bytecode verifier, which finds types whose hierarchy differs between the versions. -->
              <argLine>${test.jvm.flags}</argLine>
              <forkCount>1</forkCount>
              <reportsDirectory>${project.build.directory}/surefire-reports-netty-4.1</reportsDirectory>
              <includes>
                <include>${netty-4.1.tests}</include>
              </includes>
              <!-- Their subclasses run the same tests, and with TLS. -->
              <excludes>
                <exclude>**/NettyTransportBoundsTest.java</exclude>
                <exclude>**/NettyTransportContractTest.java</exclude>
              </excludes>
              <!-- All but netty-pkitesting, which 4.1 does not have. -->
              <classpathDependencyExcludes>
                <exclude>io.netty:netty-buffer</exclude>
                <exclude>io.netty:netty-codec*</exclude>
                <exclude>io.netty:netty-common</exclude>
                <exclude>io.netty:netty-handler</exclude>
                <exclude>io.netty:netty-resolver</exclude>
                <exclude>io.netty:netty-transport*</exclude>
              </classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-handler</artifactId>
                  <version>${netty-4.1.version}</version>
                </dependency>
                <dependency>
                  <groupId>io.netty</groupId>
                  <artifactId>netty-transport-native-epoll</artifactId>
                  <version>${netty-4.1.version}</version>
                  <classifier>linux-x86_64</classifier>
                </dependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- All tests that use Netty. -->
      <id>more-effort</id>
      <activation>
        <property>
          <name>effort</name>
        </property>
      </activation>
      <properties>
        <netty-4.1.tests>Netty*Test,Frame*Test,PeerDialerTest</netty-4.1.tests>
      </properties>
    </profile>
    <profile>
      <id>quickstart</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>failover</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>kill9</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>jepsen</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>bench</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>grow</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>outbox</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>broker</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>shop</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>jobs</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>
  </profiles>
</project>
