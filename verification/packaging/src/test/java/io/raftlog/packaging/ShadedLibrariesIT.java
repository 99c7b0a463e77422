package io.raftlog.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the metadata by which scanners identify the shaded jars and the libraries in them. */
class ShadedLibrariesIT {
  @ParameterizedTest
  @MethodSource("io.raftlog.packaging.BundledLicensesIT#jars")
  void shouldDeclareItsOwnCoordinatesReproducibly(Path path) throws IOException {
    String version = System.getProperty("raftlog.version");
    String name = path.getFileName().toString();
    String artifact = name.substring(0, name.indexOf("-" + version));
    try (JarFile jar = new JarFile(path.toFile())) {
      JarEntry entry = jar.getJarEntry("META-INF/maven/io.raftlog/" + artifact + "/pom.properties");

      assertThat(entry).as("pom.properties of %s", name).isNotNull();
      assertThat(new String(jar.getInputStream(entry).readAllBytes(), UTF_8).lines())
          .as("the coordinates, without a comment that has the build's time")
          .containsExactlyInAnyOrder(
              "groupId=io.raftlog", "artifactId=" + artifact, "version=" + version);
    }
  }

  @Test
  @Tag("jdk")
  void shouldDeclareProtobufsVersionForVulnerabilityScanners() throws Exception {
    String library = "com.google.protobuf/protobuf-java";
    try (JarFile jar =
        new JarFile(
            Path.of(RaftLog.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toFile())) {
      Properties coordinates = new Properties();
      coordinates.load(
          jar.getInputStream(jar.getEntry("META-INF/maven/" + library + "/pom.properties")));

      assertThat(coordinates.getProperty("version")).matches("[0-9.]+");
    }
  }
}
