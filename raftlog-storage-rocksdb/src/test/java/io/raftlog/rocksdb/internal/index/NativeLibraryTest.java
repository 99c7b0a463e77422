package io.raftlog.rocksdb.internal.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftlog.NodeId;
import io.raftlog.NodeStartException;
import io.raftlog.rocksdb.RocksDbStorage;
import io.raftlog.rocksdb.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.util.Environment;

/**
 * Tests that loading RocksDB leaves no temporary files, and that startup errors name the required
 * JVM options.
 */
@Tag("jdk")
@Tag("slow")
class NativeLibraryTest {
  @TempDir Path temp;

  /** A child process that opens a storage and keeps it open. */
  static final class Opener {
    private Opener() {}

    public static void main(String[] args) throws IOException {
      RocksDbStorage.at(Path.of(args[0])).open("c", new NodeId("n1"));
      System.out.println("open");
      while (System.in.read() >= 0) {
        // Wait until the parent kills this process or dies.
      }
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a loaded library cannot be deleted")
  void shouldLeaveNoUnpackedLibraryWhenTheProcessIsKilled() throws IOException {
    Path tmp = Files.createDirectory(temp.resolve("tmp"));
    try (TestProcess process =
        new TestProcess(Opener.class, temp.resolve("data"), "-Djava.io.tmpdir=" + tmp)) {
      assertThat(process.out.readLine()).isEqualTo("open");
    }
    assertThat(list(tmp)).isEmpty();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a loaded library cannot be deleted")
  void shouldUseTheDataDirectoryIfTheTemporaryFolderIsUnusable() throws IOException {
    Path notAFolder = Files.createFile(temp.resolve("tmp"));
    Path data = temp.resolve("data");
    try (TestProcess process =
        new TestProcess(Opener.class, data, "-Djava.io.tmpdir=" + notAFolder)) {
      assertThat(process.out.readLine()).isEqualTo("open");
    }
    assertThat(data).isDirectoryNotContaining("glob:**/raftlog-rocksdb*");
  }

  @Test
  void shouldBlameTheTemporaryFolderOnlyIfRocksDbWasNotRelocated() {
    Error cause = new UnsatisfiedLinkError("Error loading shared library");

    assertThat(NativeLibrary.loadFailure("org.rocksdb", cause))
        .containsSubsequence(cause.getMessage(), "libstdc++", "writable");
    assertThat(NativeLibrary.loadFailure("shaded.org.rocksdb", cause))
        .contains("relocated to shaded.org.rocksdb")
        .doesNotContain("writable");
  }

  @Test
  void shouldDeleteOnlyLibrariesThatWereUnpackedLongAgo() throws IOException {
    String library = Environment.getJniLibraryFileName("rocksdb");
    unpacked("raftlog-rocksdb1", library, Instant.EPOCH);
    Path recent = unpacked("raftlog-rocksdb2", library, Instant.now());
    Path otherFile = unpacked("raftlog-rocksdb3", "notes", Instant.EPOCH);
    Path otherProgram = unpacked("rocksdb4", library, Instant.EPOCH);

    NativeLibrary.deleteLeftovers(temp);

    assertThat(list(temp)).containsExactlyInAnyOrder(recent, otherFile, otherProgram);
  }

  private Path unpacked(String name, String file, Instant when) throws IOException {
    Path directory = Files.createDirectory(temp.resolve(name));
    Files.createFile(directory.resolve(file));
    return Files.setLastModifiedTime(directory, FileTime.from(when));
  }

  /** A child process that tries to open a storage, and prints the reason for a failure. */
  static final class Refused {
    private Refused() {}

    public static void main(String[] args) {
      try {
        RocksDbStorage.at(Path.of(args[0])).open("c", new NodeId("n1"));
        System.out.println("opened");
      } catch (NodeStartException e) {
        System.out.println(e.reason() + " " + e.getMessage());
      }
    }
  }

  @Test
  void shouldNameTheOptionRequiredForNativeAccess() throws IOException {
    assumeThat(Runtime.version().feature()).isGreaterThanOrEqualTo(24);
    try (TestProcess process =
        new TestProcess(Refused.class, temp, "--illegal-native-access=deny")) {
      assertThat(process.out.readLine())
          .contains("--enable-native-access=ALL-UNNAMED")
          .doesNotContain("tmp");
    }
  }

  @Test
  void shouldNameTheOptionWhenThereIsNoDirectMemoryForABuffer() throws IOException {
    try (TestProcess process =
        new TestProcess(Refused.class, temp, "-XX:MaxDirectMemorySize=40k")) {
      assertThat(process.out.readLine()).contains("-XX:MaxDirectMemorySize", temp.toString());
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
