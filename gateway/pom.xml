<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.unibus</groupId>
    <artifactId>unibus-parent</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>unibus-gateway</artifactId>
  <name>unibus gateway</name>
  <description>The client's operations for programs in any language: JSON-RPC on standard input and output, and HTTP.</description>

  <dependencies>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.undertow</groupId>
      <artifactId>undertow-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.httpcomponents.core5</groupId>
      <artifactId>httpcore5</artifactId>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>marked</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.unibus</groupId>
      <artifactId>unibus-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
