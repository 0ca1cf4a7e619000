<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.unibus</groupId>
    <artifactId>unibus-parent</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>unibus-bootstrap</artifactId>
  <name>unibus bootstrap</name>
  <description>Brings the replicated store up on a cold cluster and keeps watch over it.</description>

  <dependencies>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-store</artifactId>
    </dependency>
    <!-- The JSON of the heartbeats. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Real servers for the tests. -->
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-embedded-nats</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only in tests: what the module logs is looked at. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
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
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-frameworks</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <!-- The child is the node's to run: this module decides, and calls back. -->
                  <message>bootstrap knows no HTTP server, no injection framework and no child process</message>
                  <excludes>
                    <exclude>io.undertow:*</exclude>
                    <exclude>com.google.dagger:*</exclude>
                    <exclude>info.picocli:*</exclude>
                    <exclude>io.unibus:unibus-embedded-nats:*:*:compile</exclude>
                    <exclude>io.unibus:unibus-embedded-nats:*:*:runtime</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
