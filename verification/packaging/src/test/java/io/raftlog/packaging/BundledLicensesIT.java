package io.raftlog.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that each jar with other projects' code carries their licenses and notices. */
class BundledLicensesIT {
  /** A text that a file in META-INF must contain if the jar has classes in a folder. */
  private record Credit(String folder, String file, String text) {
    boolean covers(String classFile) {
      return classFile.contains(folder);
    }
  }

  private static final List<Credit> CREDITS =
      List.of(
          new Credit("internal/protobuf/", "licenses/protobuf-java.txt", "Google"),
          new Credit("net/jpountz/", "NOTICE", "Adrien Grand"),
          new Credit("net/jpountz/", "licenses/rocksdb/lz4.txt", "Yann Collet"),
          new Credit("net/jpountz/", "licenses/rocksdb/xxhash.txt", "Yann Collet"),
          new Credit("io/netty/", "NOTICE", "The Netty Project"),
          new Credit("io/netty/", "licenses/netty/NOTICE.txt", "The Netty Project"),
          new Credit("io/netty/", "licenses/netty/LICENSE.txt", "Apache License"),
          new Credit("org/jctools/", "licenses/netty/license/LICENSE.jctools.txt", "Apache"),
          new Credit("org/rocksdb/", "NOTICE", "RocksDB"),
          new Credit("org/rocksdb/", "NOTICE", "PerconaFT"),
          new Credit("org/rocksdb/", "licenses/rocksdb/bzip2.txt", "Julian R Seward"),
          new Credit("org/rocksdb/", "licenses/rocksdb/divsufsort.txt", "Yuta Mori"),
          new Credit("org/rocksdb/", "licenses/rocksdb/leveldb.txt", "The LevelDB Authors"),
          new Credit("org/rocksdb/", "licenses/rocksdb/lz4.txt", "Yann Collet"),
          new Credit("org/rocksdb/", "licenses/rocksdb/snappy.txt", "Google"),
          new Credit("org/rocksdb/", "licenses/rocksdb/xxhash.txt", "Yann Collet"),
          new Credit("org/rocksdb/", "licenses/rocksdb/zlib.txt", "Mark Adler"),
          new Credit("org/rocksdb/", "licenses/rocksdb/zstd.txt", "Meta Platforms"),
          new Credit("io/raftlog/admin/", "licenses/lit-html.txt", "Google"),
          new Credit("org/slf4j/", "licenses/slf4j.txt", "QOS.ch"),
          new Credit("org/jspecify/", "NOTICE", "JSpecify"),
          new Credit("com/google/gson/", "NOTICE", "Gson"),
          new Credit("com/google/errorprone/", "NOTICE", "Error Prone"),
          new Credit("picocli/", "NOTICE", "picocli"));

  /** Lists the jars. The runnable command line exists only after a build with -Prelease. */
  static Stream<Path> jars() {
    return Stream.concat(
        Stream.of(
            jar("raftlog-core/target/raftlog-core-VERSION.jar"),
            jar("raftlog-admin/target/raftlog-admin-VERSION.jar"),
            jar("raftlog/target/raftlog-VERSION.jar"),
            jar("raftlog-kafka-connect/target/plugin/raftlog-kafka-connect-VERSION-plugin.jar")),
        Stream.of(jar("raftlog-cli/target/raftlog-cli-VERSION-all.jar")).filter(Files::exists));
  }

  private static Path jar(String path) {
    return Path.of("..", "..", path.replace("VERSION", System.getProperty("raftlog.version")));
  }

  @ParameterizedTest
  @MethodSource("jars")
  void shouldCreditEveryBundledProject(Path path) throws IOException {
    try (JarFile jar = new JarFile(path.toFile())) {
      List<String> classes =
          jar.stream().map(JarEntry::getName).filter(name -> name.endsWith(".class")).toList();

      assertThat(classes)
          .filteredOn(name -> !name.matches("module-info.class|io/raftlog/(?!shaded/).*"))
          .filteredOn(name -> CREDITS.stream().noneMatch(credit -> credit.covers(name)))
          .as("classes of unknown projects; add their licenses, and list them in CREDITS")
          .isEmpty();
      assertThat(read(jar, "LICENSE")).contains("Apache License");
      for (Credit credit : CREDITS) {
        if (classes.stream().anyMatch(credit::covers)) {
          assertThat(read(jar, credit.file())).as(credit.file()).contains(credit.text());
        }
      }
    }
  }

  private static String read(JarFile jar, String file) throws IOException {
    JarEntry entry = jar.getJarEntry("META-INF/" + file);
    assertThat(entry).as("META-INF/%s in %s", file, jar.getName()).isNotNull();
    return new String(jar.getInputStream(entry).readAllBytes(), UTF_8);
  }
}
