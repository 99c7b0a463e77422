package io.raftlog.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLog;
import java.nio.file.Path;
import java.util.Properties;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the metadata of the libraries that are shaded into the core jar. */
@Tag("jdk")
class ShadedLibrariesIT {
  @ParameterizedTest
  @ValueSource(strings = {"at.yawk.lz4/lz4-java", "com.google.protobuf/protobuf-java"})
  void shouldDeclareShadedLibraryVersionsForVulnerabilityScanners(String library) throws Exception {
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
