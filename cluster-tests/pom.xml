<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.unibus</groupId>
    <artifactId>unibus-parent</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>unibus-cluster-tests</artifactId>
  <name>unibus cluster tests</name>
  <description>Whole nodes as processes: killed, stopped, loaded, fed bad input.</description>

  <properties>
    <!-- The analysis needs classes besides those of tests. -->
    <mdep.analyze.skip>true</mdep.analyze.skip>
  </properties>

  <dependencies>
    <!-- For the commands that prepare a test. What is tested is the packaged node/target/unibus.jar, as a process.
         Logback would be a second binding of SLF4J, also in the programs that inherit this class path. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-node</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-node</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only for the order of the build: the tarball and the Debian package. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-packaging</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-protocol</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-client</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Peers in Node.js. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Both ends of a TCP port, on the clients of the fault suite. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-gateway</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- To look into the file of a node that has stopped. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-store</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- A peer on the bus. -->
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <unibus.root>${project.basedir}/..</unibus.root>
            <unibus.scenarios>${project.build.directory}/scenarios</unibus.scenarios>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Three classes run at once, and after them those with the tag "alone", one at a time. -->
      <id>unnamed-it</id>
      <activation>
        <property>
          <name>!it.test</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <configuration>
                  <excludedGroups>alone</excludedGroups>
                  <!-- Starts the longest classes early: TypeScriptSdkIT, ReleasedPeersIT and PythonSdkIT. -->
                  <runOrder>reversealphabetical</runOrder>
                </configuration>
              </execution>
              <execution>
                <!-- Classes that load their nodes, or hold them to a time, need both processors of a small machine. -->
                <id>alone</id>
                <goals>
                  <goal>integration-test</goal>
                </goals>
                <configuration>
                  <groups>alone</groups>
                  <forkCount>1</forkCount>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Classes that are named with -Dit.test all run as those with the tag "alone" do. -->
      <id>named-it</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <integration.forks>1</integration.forks>
      </properties>
    </profile>
  </profiles>

</project>
