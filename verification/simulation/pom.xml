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

  <artifactId>raftlog-simulation</artifactId>
  <name>raftlog: simulation</name>
  <description>Whole clusters in virtual time, with faults, by seed.</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Passed on to the program when given to Maven with -D; see the profiles below. -->
    <given.seeds/>
    <given.start/>
    <given.seconds/>
    <given.seed/>
    <given.trace/>
    <given.threads/>
    <given.elections/>
    <given.forgetting/>
    <given.machines/>
    <given.operations/>
    <given.restoring/>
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
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- Draws the plot of the elections. -->
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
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
      <!-- Runs of minutes gain from the optimizing compiler. -->
      <id>full-effort</id>
      <activation>
        <property>
          <name>effort</name>
          <value>full</value>
        </property>
      </activation>
      <properties>
        <test.jit.flags/>
      </properties>
    </profile>

    <profile>
      <id>simulate</id>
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
                <id>simulate</id>
                <phase>process-classes</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <workingDirectory>${user.dir}</workingDirectory>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>${jvm.flags} ${given.seeds} ${given.start} ${given.seconds} ${given.seed} ${given.trace} ${given.threads} ${given.elections} ${given.forgetting} ${given.machines} ${given.operations} ${given.restoring} -classpath %classpath io.raftlog.simulation.SimulateMain</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>jepsen</id>
      <properties>
        <compile.phase>compile</compile.phase>
      </properties>
    </profile>

    <profile>
      <id>given-seeds</id>
      <activation>
        <property>
          <name>seeds</name>
        </property>
      </activation>
      <properties>
        <given.seeds>"-Dseeds=${seeds}"</given.seeds>
      </properties>
    </profile>

    <profile>
      <id>given-start</id>
      <activation>
        <property>
          <name>start</name>
        </property>
      </activation>
      <properties>
        <given.start>"-Dstart=${start}"</given.start>
      </properties>
    </profile>

    <profile>
      <id>given-seconds</id>
      <activation>
        <property>
          <name>seconds</name>
        </property>
      </activation>
      <properties>
        <given.seconds>"-Dseconds=${seconds}"</given.seconds>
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
      <id>given-trace</id>
      <activation>
        <property>
          <name>trace</name>
        </property>
      </activation>
      <properties>
        <given.trace>"-Dtrace=${trace}"</given.trace>
      </properties>
    </profile>

    <profile>
      <id>given-forgetting</id>
      <activation>
        <property>
          <name>forgetting</name>
        </property>
      </activation>
      <properties>
        <given.forgetting>-Dforgetting</given.forgetting>
      </properties>
    </profile>

    <profile>
      <id>given-machines</id>
      <activation>
        <property>
          <name>machines</name>
        </property>
      </activation>
      <properties>
        <given.machines>-Dmachines</given.machines>
      </properties>
    </profile>

    <profile>
      <id>given-operations</id>
      <activation>
        <property>
          <name>operations</name>
        </property>
      </activation>
      <properties>
        <given.operations>-Doperations</given.operations>
      </properties>
    </profile>

    <profile>
      <id>given-restoring</id>
      <activation>
        <property>
          <name>restoring</name>
        </property>
      </activation>
      <properties>
        <given.restoring>-Drestoring</given.restoring>
      </properties>
    </profile>

    <profile>
      <id>given-elections</id>
      <activation>
        <property>
          <name>elections</name>
        </property>
      </activation>
      <properties>
        <given.elections>-Delections</given.elections>
      </properties>
    </profile>

    <profile>
      <id>given-threads</id>
      <activation>
        <property>
          <name>threads</name>
        </property>
      </activation>
      <properties>
        <given.threads>"-Dthreads=${threads}"</given.threads>
      </properties>
    </profile>
  </profiles>
</project>
