package io.raftlog.rocksdb.internal.index;

import io.raftlog.NodeStartException;
import io.raftlog.NodeStartException.Reason;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.files.StorageSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Distinguishes the tables of a newer RocksDB from corrupt tables, which RocksDB reports alike.
 * After a downgrade, all tables are verified once, so that any later error is real. Stateless.
 *
 * <p>RocksDB's latest OPTIONS file names the version that last opened the database, but even a
 * failed start replaces that file. An empty marker file, such as {@code WRITTEN-BY-11.14.0},
 * therefore keeps the newer version until the database has been opened successfully.
 */
public final class DowngradeCheck {
  private static final String MARKER = "WRITTEN-BY-";
  private static final Pattern VERSION =
      Pattern.compile("(?:rocksdb_version=|" + MARKER + ")(\\d{1,3}\\.\\d{1,3}\\.\\d{1,3})");

  private DowngradeCheck() {}

  /**
   * Opens the database, or fails with {@code NEWER_FORMAT} if it needs a newer RocksDB.
   *
   * @param directory the database's directory, for messages
   * @param held the path through which the database is opened
   */
  public static Database open(Path directory, Path held, StorageSettings settings)
      throws IOException, RocksDBException {
    String running = RocksDB.rocksdbVersion().toString();
    String newest = newestVersion(held, running);
    boolean isDowngrade = !newest.equals(running);
    if (isDowngrade) {
      Path marker = held.resolve(MARKER + newest);
      if (!DurableFiles.exists(marker)) {
        Files.createFile(marker);
      }
      DurableFiles.syncDirectory(held);
    }
    try {
      Database database = Database.open(directory, held, new DatabaseOptions(settings));
      try {
        if (isDowngrade) {
          database.verifyTables();
        }
        for (String marker : fileNames(held, MARKER + ".*")) {
          Files.delete(held.resolve(marker));
        }
        return database;
      } catch (Throwable e) {
        database.close();
        throw e;
      }
    } catch (RocksDBException e) {
      if (isDowngrade && mayBeUnknownFormat(e)) {
        throw new NodeStartException(
            Reason.NEWER_FORMAT,
            "%s was written by RocksDB %s, and RocksDB %s in this process cannot read it (%s). Keep the directory, set the dependency org.rocksdb:rocksdbjni to %s or later, and start again"
                .formatted(directory, newest, running, e.getMessage(), newest),
            e);
      }
      throw e;
    }
  }

  private static boolean mayBeUnknownFormat(RocksDBException e) {
    Status status = e.getStatus();
    return status != null
        && (status.getCode() == Status.Code.Corruption
            || status.getCode() == Status.Code.NotSupported);
  }

  /** Returns the highest version among the running one, the markers and the latest OPTIONS file. */
  private static String newestVersion(Path directory, String running) throws IOException {
    String markers = String.join(" ", fileNames(directory, MARKER + ".*"));
    Matcher versions = VERSION.matcher(markers + " " + latestOptions(directory));
    String newest = running;
    while (versions.find()) {
      if (Arrays.compare(numbers(versions.group(1)), numbers(newest)) > 0) {
        newest = versions.group(1);
      }
    }
    return newest;
  }

  private static String latestOptions(Path directory) throws IOException {
    Optional<String> latest =
        fileNames(directory, "OPTIONS-\\d{1,18}").stream()
            .max(Comparator.comparingLong(name -> Long.parseLong(name.replace("OPTIONS-", ""))));
    // This charset decodes any bytes, so a corrupt file does not fail the start.
    return latest.isEmpty()
        ? ""
        : Files.readString(directory.resolve(latest.get()), StandardCharsets.ISO_8859_1);
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }

  private static List<String> fileNames(Path directory, String regex) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.matches(regex))
          .toList();
    }
  }
}
