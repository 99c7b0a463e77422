package io.raftlog.rocksdb.internal.index;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library. RocksDB unpacks the library to a file, and deletes the file only
 * when the JVM exits normally, so each killed process would leave 15 MB behind. This class
 * therefore deletes the file as soon as it is loaded. Windows cannot delete a loaded library, not
 * even at exit, so there a later process deletes it.
 */
public final class NativeLibrary {
  /**
   * The environment variable that tells RocksDB where to put the unpacked library. If it is set,
   * RocksDB unpacks and loads the library itself.
   */
  private static final String LIBRARY_DIR_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private static final String PREFIX = "raftlog-rocksdb";

  /**
   * The minimum age at which a library that another process has unpacked is deleted. A newer file
   * is kept, because that process may be about to load it.
   */
  private static final Duration LOAD_TIME = Duration.ofMinutes(10);

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

  private static final ReentrantLock LOADING = new ReentrantLock();
  private static boolean loaded;

  private NativeLibrary() {}

  /** Loads the library without a data directory to fall back to. */
  public static void load() {
    load(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /**
   * Loads the library, once for each class loader. Any thread may call this.
   *
   * @param dataDirectory where the library is unpacked if the temporary folder is read-only, full
   *     or mounted {@code noexec}
   */
  public static void load(Path dataDirectory) {
    LOADING.lock();
    try {
      if (!loaded) {
        if (System.getenv(LIBRARY_DIR_VARIABLE) == null) {
          unpackAndLoad(dataDirectory);
        }
        RocksDB.loadLibrary();
        loaded = true;
      }
    } catch (IllegalCallerException e) {
      Module module = RocksDB.class.getModule();
      throw new NodeStartException(
          Reason.OTHER,
          "this JVM does not let RocksDB load its native library: start it with"
              + " --enable-native-access="
              + (module.isNamed() ? module.getName() : "ALL-UNNAMED"),
          e);
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      throw new NodeStartException(Reason.OTHER, loadFailure(RocksDB.class.getPackageName(), e), e);
    } finally {
      LOADING.unlock();
    }
  }

  /** Describes a failed load, given the package in which RocksDB's classes are. */
  static String loadFailure(String rocksPackage, Throwable cause) {
    // Joined at runtime, because a relocation would also rewrite a constant.
    String original = String.join(".", "org", "rocksdb");
    if (!rocksPackage.equals(original)) {
      return "cannot load RocksDB's native library, because the package %s was relocated to %s (exclude it from the relocations of your shaded jar): %s"
          .formatted(original, rocksPackage, cause);
    }
    return "cannot load RocksDB's native library: %s. The library needs libstdc++ (on Alpine, run apk add libstdc++). It is unpacked to %s or else to the data directory, so one of them must be writable and not mounted noexec; the environment variable %s selects another folder"
        .formatted(cause, System.getProperty("java.io.tmpdir"), LIBRARY_DIR_VARIABLE);
  }

  private static void unpackAndLoad(Path dataDirectory) throws IOException {
    try {
      loadThrough(Files.createTempDirectory(PREFIX));
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      LOG.info(
          "unpacking RocksDB's native library to {}, because loading it from the temporary folder failed: {}",
          dataDirectory,
          e.toString());
      deleteLeftovers(dataDirectory);
      loadThrough(Files.createTempDirectory(dataDirectory.toAbsolutePath(), PREFIX));
    }
  }

  private static void loadThrough(Path directory) throws IOException {
    // The JVM deletes files at exit in reverse order of registration. Register the directory first,
    // so that it is deleted after the library file that RocksDB's loader registers.
    directory.toFile().deleteOnExit();
    try {
      NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
    } finally {
      deleteIfPossible(directory);
    }
  }

  private static void deleteIfPossible(Path directory) {
    try {
      DurableFiles.deleteRecursively(directory);
    } catch (IOException e) {
      deleteLeftovers(directory.toAbsolutePath().resolveSibling(""));
    }
  }

  /** Deletes the libraries that earlier processes have unpacked, unless they are in use. */
  static void deleteLeftovers(Path temporary) {
    FileTime limit = FileTime.from(Instant.now().minus(LOAD_TIME));
    try (DirectoryStream<Path> directories = Files.newDirectoryStream(temporary, PREFIX + "*")) {
      for (Path directory : directories) {
        deleteIfOlder(directory, limit);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("{} cannot be searched for unused libraries", temporary, e);
    }
  }

  private static void deleteIfOlder(Path directory, FileTime limit) {
    try {
      if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
          && Files.getLastModifiedTime(directory).compareTo(limit) < 0) {
        Files.delete(directory.resolve(Environment.getJniLibraryFileName("rocksdb")));
        Files.delete(directory);
      }
    } catch (IOException e) {
      LOG.debug("{} stays: {}", directory, e.toString());
    }
  }
}
