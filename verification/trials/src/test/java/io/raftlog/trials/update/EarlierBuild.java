package io.raftlog.trials.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jars of the last release. {@code .ci/earlier} builds them from the git history, and {@code
 * -Dearlier} names their folder.
 */
public final class EarlierBuild {
  /** Why a test is skipped without the system property {@code earlier}. */
  public static final String NONE_GIVEN =
      "-Dearlier does not name the jars of the last release; .ci/earlier builds them";

  private static final List<String> MODULES =
      List.of(
          "raftlog-core",
          "raftlog-transport-netty",
          "raftlog-storage-rocksdb",
          "raftlog-table",
          "raftlog-jdbc",
          "raftlog-admin");

  private static final List<String> SHARED_TYPES =
      List.of(Ledger.class.getName(), Account.class.getName(), Deposits.class.getName());

  private EarlierBuild() {}

  /** This test's class path, with the release's jars in the place of this build's modules. */
  public static String classPath() {
    Stream<String> others =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> MODULES.stream().noneMatch(entry::contains));
    return Stream.concat(jars().stream().map(Path::toString), others)
        .collect(Collectors.joining(File.pathSeparator));
  }

  /**
   * Returns a class loader that loads raftlog from the release's jars, and its own copy of the test
   * classes. It shares {@link #SHARED_TYPES} and all third-party libraries with the test.
   */
  static URLClassLoader classLoader() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars()) {
      urls.add(jar.toUri().toURL());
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

  private static List<Path> jars() {
    Path directory = Path.of(System.getProperty("earlier"));
    List<Path> jars = MODULES.stream().map(module -> directory.resolve(module + ".jar")).toList();
    jars.forEach(jar -> assertThat(jar).isRegularFile());
    return jars;
  }
}
