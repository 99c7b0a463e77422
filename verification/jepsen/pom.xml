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

  <artifactId>raftlog-jepsen</artifactId>
  <name>raftlog: jepsen</name>
  <description>Real nodes in containers, under a nemesis, with recorded histories.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Passed on to the program when given to Maven with -D; see the profiles below. -->
    <given.nodes/>
    <given.minutes/>
    <given.nemesis/>
    <given.workload/>
    <given.seed/>
    <given.rate/>
    <given.members/>
    <given.retention/>
    <given.image/>
    <given.subnet/>
    <given.mutant/>
    <given.disk/>
    <given.runs/>
    <given.check/>
    <given.expect/>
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
    <!-- Whose checkers and mutants these are. -->
    <dependency>
      <groupId>io.raftlog</groupId>
      <artifactId>raftlog-simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
    </dependency>
    <!-- Histories are lines of JSON. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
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
      <id>jepsen</id>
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
                <id>jepsen</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <environmentVariables>
                    <!-- The harness removes its containers itself, and fetches no image for that, or for a check. -->
                    <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                    <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
                    <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
                  </environmentVariables>
                  <commandlineArgs>-Xmx3g ${jvm.flags} "-Dsources=${maven.multiModuleProjectDirectory}" "-Druns=${project.build.directory}/runs" ${given.nodes} ${given.minutes} ${given.nemesis} ${given.workload} ${given.seed} ${given.rate} ${given.members} ${given.retention} ${given.image} ${given.subnet} ${given.mutant} ${given.disk} ${given.runs} ${given.check} ${given.expect} -classpath %classpath io.raftlog.jepsen.JepsenMain</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>given-nodes</id>
      <activation>
        <property>
          <name>nodes</name>
        </property>
      </activation>
      <properties>
        <given.nodes>"-Dnodes=${nodes}"</given.nodes>
      </properties>
    </profile>

    <profile>
      <id>given-minutes</id>
      <activation>
        <property>
          <name>minutes</name>
        </property>
      </activation>
      <properties>
        <given.minutes>"-Dminutes=${minutes}"</given.minutes>
      </properties>
    </profile>

    <profile>
      <id>given-nemesis</id>
      <activation>
        <property>
          <name>nemesis</name>
        </property>
      </activation>
      <properties>
        <given.nemesis>"-Dnemesis=${nemesis}"</given.nemesis>
      </properties>
    </profile>

    <profile>
      <id>given-workload</id>
      <activation>
        <property>
          <name>workload</name>
        </property>
      </activation>
      <properties>
        <given.workload>"-Dworkload=${workload}"</given.workload>
      </properties>
    </profile>

    <profile>
      <id>given-seed</id>
      <activation>
        <property>
          <name>seed</name>
        </property>
      </activation>
      <properties>
        <given.seed>"-Dseed=${seed}"</given.seed>
      </properties>
    </profile>

    <profile>
      <id>given-rate</id>
      <activation>
        <property>
          <name>rate</name>
        </property>
      </activation>
      <properties>
        <given.rate>"-Drate=${rate}"</given.rate>
      </properties>
    </profile>

    <profile>
      <id>given-members</id>
      <activation>
        <property>
          <name>members</name>
        </property>
      </activation>
      <properties>
        <given.members>"-Dmembers=${members}"</given.members>
      </properties>
    </profile>

    <profile>
      <id>given-retention</id>
      <activation>
        <property>
          <name>retention</name>
        </property>
      </activation>
      <properties>
        <given.retention>"-Dretention=${retention}"</given.retention>
      </properties>
    </profile>

    <profile>
      <id>given-image</id>
      <activation>
        <property>
          <name>image</name>
        </property>
      </activation>
      <properties>
        <given.image>"-Dimage=${image}"</given.image>
      </properties>
    </profile>

    <profile>
      <id>given-subnet</id>
      <activation>
        <property>
          <name>subnet</name>
        </property>
      </activation>
      <properties>
        <given.subnet>"-Dsubnet=${subnet}"</given.subnet>
      </properties>
    </profile>

    <profile>
      <id>given-mutant</id>
      <activation>
        <property>
          <name>mutant</name>
        </property>
      </activation>
      <properties>
        <given.mutant>"-Dmutant=${mutant}"</given.mutant>
      </properties>
    </profile>

    <profile>
      <id>given-disk</id>
      <activation>
        <property>
          <name>disk</name>
        </property>
      </activation>
      <properties>
        <given.disk>"-Ddisk=${disk}"</given.disk>
      </properties>
    </profile>

    <profile>
      <id>given-runs</id>
      <activation>
        <property>
          <name>runs</name>
        </property>
      </activation>
      <properties>
        <given.runs>"-Druns=${runs}"</given.runs>
      </properties>
    </profile>

    <profile>
      <id>given-expect</id>
      <activation>
        <property>
          <name>expect</name>
        </property>
      </activation>
      <properties>
        <given.expect>"-Dexpect=${expect}"</given.expect>
      </properties>
    </profile>

    <profile>
      <id>given-check</id>
      <activation>
        <property>
          <name>check</name>
        </property>
      </activation>
      <properties>
        <given.check>"-Dcheck=${check}"</given.check>
      </properties>
    </profile>
  </profiles>
</project>
