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

  <artifactId>raftlog-trials</artifactId>
  <name>raftlog: trials</name>
  <description>Nodes, producers and consumers are killed under load, and every record is compared.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <forkCount>2</forkCount>
    <!-- Passed on to the program when given to Maven with -D; see the profiles below. -->
    <given.input/>
    <given.records/>
    <given.rounds/>
    <given.kills/>

    <!-- For the JVM of the program. Since JDK 22 the default console would claim to be a terminal always. -->
    <program.jvm.flags>${jvm.flags} -Djdk.console=java.base "-Ddata=${project.build.directory}"</program.jvm.flags>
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
      <artifactId>raftlog-outbox</artifactId>
    </dependency>
    <!-- Optional, to keep Jackson off the class path of the benchmarks. -->
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-shop</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson.version}</version>
      <optional>true</optional>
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
      <id>bench</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <!-- MixedBuildsIT takes these jars unless -Dearlier names others. -->
      <id>earlier-build</id>
      <activation>
        <file>
          <exists>${basedir}/../../../shared/compat/2d1e0f0-jars</exists>
        </file>
      </activation>
      <properties>
        <earlier>${project.basedir}/../../../shared/compat/2d1e0f0-jars</earlier>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <earlier>${earlier}</earlier>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>failover</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>failover</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${program.jvm.flags} ${given.input} ${given.records} -classpath %classpath io.raftlog.trials.failover.Failover</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>kill9</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>kill9</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${program.jvm.flags} ${given.rounds} -classpath %classpath io.raftlog.trials.failover.KillNine</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>grow</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>grow</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${program.jvm.flags} -classpath %classpath io.raftlog.trials.grow.GrowTrial</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>outbox</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>outbox</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${program.jvm.flags} ${given.input} ${given.records} ${given.kills} -classpath %classpath io.raftlog.trials.outbox.OutboxTrial</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>shop</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>shop</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${program.jvm.flags} -classpath %classpath io.raftlog.trials.shop.ShopTrial</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>given-input</id>
      <activation>
        <property>
          <name>input</name>
        </property>
      </activation>
      <properties>
        <given.input>"-Dinput=${input}"</given.input>
      </properties>
    </profile>

    <profile>
      <id>given-records</id>
      <activation>
        <property>
          <name>records</name>
        </property>
      </activation>
      <properties>
        <given.records>"-Drecords=${records}"</given.records>
      </properties>
    </profile>

    <profile>
      <id>given-rounds</id>
      <activation>
        <property>
          <name>rounds</name>
        </property>
      </activation>
      <properties>
        <given.rounds>"-Drounds=${rounds}"</given.rounds>
      </properties>
    </profile>

    <profile>
      <id>given-kills</id>
      <activation>
        <property>
          <name>kills</name>
        </property>
      </activation>
      <properties>
        <given.kills>"-Dkills=${kills}"</given.kills>
      </properties>
    </profile>
  </profiles>
</project>
