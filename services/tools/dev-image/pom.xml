<?xml version="1.0" encoding="UTF-8"?>
<!-- The image for development and tests. `make dev-image` fills target/root and runs Jib; this is no module of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.ashlar</groupId>
  <artifactId>ashlar-dev-image</artifactId>
  <version>1</version>

  <build>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.4.6</version>
        <configuration>
          <extraDirectories>
            <paths>${project.build.directory}/root</paths>
            <permissions>
              <permission>
                <file>/ashlar/{ashlar,lib/*}</file>
                <mode>755</mode>
              </permission>
              <!-- A new volume takes this mode, so the container may run as any user. -->
              <permission>
                <file>/data</file>
                <mode>777</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <container>
            <entrypoint>/ashlar/ashlar,dev,--stores,1,--coordinators,1,--etcd,--listen-all,--data,/data</entrypoint>
            <environment>
              <PATH>/ashlar:/usr/bin:/bin</PATH>
            </environment>
            <ports>8080,2379,8180,9000</ports>
            <volumes>/data</volumes>
            <user>1001</user>
            <workingDirectory>/data</workingDirectory>
          </container>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
