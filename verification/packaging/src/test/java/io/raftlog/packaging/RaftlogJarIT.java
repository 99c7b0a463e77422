package io.raftlog.packaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the jar and the published POM of the artifact {@code raftlog}, which relocates Netty. */
class RaftlogJarIT {
  private static final Path PROJECT = Path.of("..", "..");
  private static final Path JAR =
      PROJECT.resolve("raftlog/target/raftlog-" + System.getProperty("raftlog.version") + ".jar");
  private static final String VERSIONS = "META-INF/io.raftlog.shaded.io.netty.versions.properties";
  private static final Pattern DEPENDENCY =
      Pattern.compile("(?s)<dependency>.*?<artifactId>(.*?)<");

  @Test
  void shouldContainNothingThatAnotherNettyCouldLoad() throws IOException {
    assertThat(files())
        .contains(
            "io/raftlog/netty/NettyTransport.class",
            "io/raftlog/shaded/io/netty/channel/Channel.class")
        .filteredOn(
            name -> !name.matches("(io/raftlog/(netty|shaded)|META-INF/(maven|licenses))/.*"))
        .containsExactlyInAnyOrder(
            "module-info.class",
            "META-INF/MANIFEST.MF",
            "META-INF/LICENSE",
            "META-INF/NOTICE",
            VERSIONS,
            "META-INF/native/libio_raftlog_shaded_netty_transport_native_epoll_x86_64.so",
            "META-INF/native/libio_raftlog_shaded_netty_transport_native_epoll_aarch_64.so");
  }

  @Test
  void shouldDeclareNettysVersion() throws IOException {
    assertThat(read("META-INF/maven/io.netty/netty-handler/pom.properties")).contains("version=4.");
    assertThat(read(VERSIONS)).contains("netty-common.version", "netty-handler.version");
    assertThat(read("io/raftlog/shaded/io/netty/util/Version.class")).contains(VERSIONS);
  }

  @Test
  void shouldReplaceThePlainTransportOnTheModulePath() {
    ModuleDescriptor module =
        ModuleFinder.of(JAR).find("io.raftlog.transport.netty").orElseThrow().descriptor();

    assertThat(module.exports())
        .extracting(ModuleDescriptor.Exports::source)
        .containsExactly("io.raftlog.netty");
    assertThat(module.requires()).noneMatch(required -> required.name().startsWith("io.netty"));
    assertThat(module.packages()).contains("io.raftlog.shaded.io.netty.channel");
  }

  @Test
  void shouldDependOnTheStorageButNotOnNetty() throws IOException {
    String pom = Files.readString(PROJECT.resolve("raftlog/dependency-reduced-pom.xml"));

    assertThat(DEPENDENCY.matcher(pom).results().map(dependency -> dependency.group(1)))
        .containsExactlyInAnyOrder(
            "raftlog-core", "raftlog-storage-rocksdb", "slf4j-api", "jspecify");
  }

  @Test
  void shouldWorkWithAllOtherModulesBecauseTheyNameNoNettyType() throws IOException {
    try (DirectoryStream<Path> modules = Files.newDirectoryStream(PROJECT, "raftlog-*")) {
      for (Path module : modules) {
        Path sources = module.resolve("src/main/java");
        if (Files.isDirectory(sources) && !module.endsWith("raftlog-transport-netty")) {
          try (Stream<Path> files = Files.walk(sources)) {
            assertThat(files.filter(Files::isRegularFile))
                .allSatisfy(
                    file -> assertThat(file).content(ISO_8859_1).doesNotContain("io.netty."));
          }
        }
      }
    }
  }

  private static List<String> files() throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      return jar.stream().filter(entry -> !entry.isDirectory()).map(JarEntry::getName).toList();
    }
  }

  private static String read(String name) throws IOException {
    try (JarFile jar = new JarFile(JAR.toFile())) {
      return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), ISO_8859_1);
    }
  }
}
