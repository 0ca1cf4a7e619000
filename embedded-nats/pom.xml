<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.unibus</groupId>
    <artifactId>unibus-parent</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>unibus-embedded-nats</artifactId>
  <name>unibus embedded-nats</name>
  <description>The bundled nats-server: built into the jar, run and supervised as a child process.</description>

  <properties>
    <unpublished>false</unpublished>
    <!-- A nats-server of one's own: -Dnats-server.binary=/path. dev/fetch-nats-server lists the other sources. -->
    <nats-server.binary/>
    <nats-server.releases>https://github.com/nats-io/nats-server/releases/download</nats-server.releases>
    <!-- "native", or a list of Linux architectures. -->
    <nats-server.architectures>native</nats-server.architectures>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Only in tests: what the library logs is looked at. -->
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
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.build.directory}/nats-server</directory>
        <targetPath>io/unibus/embeddednats</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>fetch-nats-server</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/../dev/fetch-nats-server</executable>
              <!-- So that a relative path in -Dnats-server.binary means what it says. -->
              <workingDirectory>${session.executionRootDirectory}</workingDirectory>
              <arguments>
                <argument>store=${project.basedir}/.nats-server</argument>
                <argument>stage=${project.build.directory}/nats-server</argument>
                <argument>architectures=${nats-server.architectures}</argument>
                <argument>binary=${nats-server.binary}</argument>
                <argument>releases=${nats-server.releases}</argument>
                <argument>offline=${settings.offline}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>leaf</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <!-- A leaf that any project can take: no NATS client, HTTP or injection framework comes with it. -->
                  <message>embedded-nats depends on slf4j-api and jspecify, and on nothing else outside its tests</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                    <exclude>*:*:*:*:provided</exclude>
                  </excludes>
                  <includes>
                    <include>org.slf4j:slf4j-api</include>
                    <include>org.jspecify:jspecify</include>
                    <include>com.google.errorprone:error_prone_annotations:*:*:provided</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- One jar for every Linux host. -->
      <id>all-architectures</id>
      <properties>
        <nats-server.architectures>amd64,arm64</nats-server.architectures>
      </properties>
    </profile>
  </profiles>
</project>
