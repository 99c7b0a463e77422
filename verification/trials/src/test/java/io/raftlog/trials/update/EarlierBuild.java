package io.raftlog.trials.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * The jars of an earlier build. {@code .ci/earlier} builds them from the git history.
 *
 * @param directory contains a jar for each module of a node, such as {@code raftlog-core.jar}
 */
public record EarlierBuild(Path directory) {
  /** Why a test is skipped without the system property {@code earlier}. */
  public static final String NONE_GIVEN =
      "-Dearlier names no jars of an earlier build; .ci/earlier makes them";

  private static final List<String> MODULES =
      List.of("raftlog-core", "raftlog-transport-netty", "raftlog-storage-rocksdb");

  private static final List<String> OPTIONAL_MODULES =
      List.of("raftlog-table", "raftlog-jdbc", "raftlog-admin");

  private static final List<String> SHARED_TYPES =
      List.of(Ledger.class.getName(), Account.class.getName(), Deposits.class.getName());

  /**
   * Selects from the builds that {@code -Dearlier=DIRECTORY,DIRECTORY} lists, oldest first. Returns
   * the oldest and the newest build that a test applies to, so that a new baseline adds little to
   * the time of CI. With {@code -Deffort=full}, it also returns the builds between them. Fails if
   * the test applies to no build, so that moving the baseline cannot disable a test.
   */
  public static Stream<EarlierBuild> given(Predicate<EarlierBuild> applies) {
    List<EarlierBuild> builds =
        Stream.of(System.getProperty("earlier").split(",", -1))
            .map(directory -> new EarlierBuild(Path.of(directory)))
            .filter(applies)
            .toList();
    assertThat(builds)
        .as("the builds in -Dearlier that this test applies to; list all that .ci/earlier builds")
        .isNotEmpty();
    return builds.size() <= 2 || "full".equals(System.getProperty("effort"))
        ? builds.stream()
        : Stream.of(builds.get(0), builds.get(builds.size() - 1));
  }

  /** Whether the build supports state machines, logs created at runtime, and membership changes. */
  boolean hasCatalog() {
    return contains("io/raftlog/Members.class");
  }

  /** Whether the build has clients and consumer groups. */
  boolean hasClients() {
    return contains("io/raftlog/RaftLogClient.class");
  }

  /** Whether the build has conditional appends. */
  boolean hasEvents() {
    return contains("io/raftlog/Events.class");
  }

  /** Whether the build has {@code Events.appendRequest}. */
  boolean hasAppendRequest() {
    return contains("io/raftlog/internal/remote/proto/KeyRequest.class");
  }

  /** Whether the build has deciders. */
  boolean hasDecider() {
    return contains("io/raftlog/Decider.class");
  }

  /** Whether the build has raftlog-table. */
  boolean hasTable() {
    return Files.exists(jar("raftlog-table"));
  }

  /** Whether the build has raftlog-jdbc. */
  boolean hasJdbc() {
    return Files.exists(jar("raftlog-jdbc"));
  }

  private Path jar(String module) {
    return directory.resolve(module + ".jar");
  }

  private boolean contains(String entry) {
    try (ZipFile core = new ZipFile(jars().get(0).toFile())) {
      return core.getEntry(entry) != null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** This test's class path, with the earlier jars in the place of this build's modules. */
  public String classPath() {
    Stream<String> others =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> MODULES.stream().noneMatch(entry::contains));
    return Stream.concat(jars().stream().map(Path::toString), others)
        .collect(Collectors.joining(File.pathSeparator));
  }

  /**
   * Returns a class loader that loads raftlog from the earlier jars, and its own copy of the test
   * classes. It shares {@link #SHARED_TYPES} and all third-party libraries with the test.
   */
  URLClassLoader classLoader() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars()) {
      urls.add(jar.toUri().toURL());
    }
    for (String module : OPTIONAL_MODULES) {
      if (Files.exists(jar(module))) {
        urls.add(jar(module).toUri().toURL());
      }
    }
    urls.add(LoadedNode.class.getProtectionDomain().getCodeSource().getLocation());
    ClassLoader shared =
        new ClassLoader(null) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith("io.raftlog.") && !SHARED_TYPES.contains(name)) {
              throw new ClassNotFoundException(name);
            }
            return EarlierBuild.class.getClassLoader().loadClass(name);
          }
        };
    return new URLClassLoader(urls.toArray(URL[]::new), shared);
  }

  private List<Path> jars() {
    List<Path> jars = MODULES.stream().map(this::jar).toList();
    jars.forEach(jar -> assertThat(jar).isRegularFile());
    return jars;
  }

  @Override
  public String toString() {
    return String.valueOf(directory.getFileName());
  }
}
