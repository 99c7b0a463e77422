package io.raftlog.rocksdb;

import io.raftlog.rocksdb.index.Database;
import io.raftlog.rocksdb.index.Layout;
import io.raftlog.rocksdb.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows which entries are needed in each finished file of the write-ahead log, and chooses the
 * entries that are worth moving. Owned by the reclaimer thread. Must not be used after an
 * exception.
 *
 * <p>A finished file never gains an entry. So outdated knowledge keeps a file for too long, but
 * never gives up a needed one.
 */
final class FileUsage {
  /**
   * Entries to move.
   *
   * @param first the entries to begin with
   * @param toIndex the move may go on up to this index, exclusive
   */
  record Choice(Span first, long toIndex) {}

  private static final long UNKNOWN = -1;

  /** A file is sparse when less than this share of it is needed. */
  private static final double SPARSE = 0.5;

  /**
   * The same for a file that has lost entries. Other files must not count, or small entries with
   * the headers of their records would be moved for ever.
   */
  private static final double SPARSE_AFTER_LOSS = 0.8;

  /** The same while the disk is short of space. */
  private static final double SPARSE_WHEN_SHORT = 0.95;

  /** Sparse files may waste this share of all files, times the needed share of the sparsest. */
  private static final double ACCEPTED_WASTE = 0.25;

  private static final Comparator<Usage> SPARSEST_FIRST =
      Comparator.comparingDouble(Usage::neededShare);

  /** The needed entries of one finished file. */
  private static final class Usage {
    final long fileBytes;
    final List<Span> spans = new ArrayList<>();
    long neededBytes = UNKNOWN;

    /** The log whose entries fill at least half of the file, or {@link Layout#NODE}. */
    int mainLog;

    boolean isDamaged;

    /** Whether entries were removed since the file was finished; assumed for an unknown past. */
    boolean hasLost;

    /** Whether the file is emptied whatever that costs. */
    boolean isToErase;

    Usage(long fileBytes, boolean hasLost) {
      this.hasLost = hasLost;
      this.fileBytes = fileBytes;
    }

    double neededShare() {
      return (double) neededBytes / fileBytes;
    }

    boolean isSparse() {
      return neededShare() < (hasLost ? SPARSE_AFTER_LOSS : SPARSE);
    }
  }

  private final Database database;
  private final WalDirectory directory;
  private final BooleanSupplier isCancelled;
  private final NavigableMap<Long, Usage> files = new TreeMap<>();

  /** The first file that was not added yet; 0 before the first call of {@link #addBefore}. */
  private long nextFile;

  FileUsage(Database database, WalDirectory directory, BooleanSupplier isCancelled) {
    this.database = database;
    this.directory = directory;
    this.isCancelled = isCancelled;
  }

  /** Adds the files that were finished since the last call. */
  void addBefore(long currentFile) throws IOException {
    long from = nextFile;
    if (from == 0) {
      for (Path file : directory.files()) {
        if (WalDirectory.number(file) < currentFile) {
          files.put(WalDirectory.number(file), new Usage(Files.size(file), true));
        }
      }
    } else {
      for (long number = from; number < currentFile; number++) {
        files.put(number, new Usage(Files.size(directory.file(number)), false));
      }
    }
    nextFile = currentFile;
    if (files.ceilingKey(from) != null) {
      Map<String, Integer> logs = database.read("the numbers of the logs", LogRegistry::numbers);
      for (int log : new TreeSet<>(logs.values())) {
        addSpans(log, from, currentFile);
      }
    }
  }

  private void addSpans(int log, long fromFile, long toFile) {
    for (Span span : UsedFiles.read(database, log, used -> used.spans(fromFile, toFile))) {
      Usage usage = files.get(span.file);
      if (usage != null) { // opening the log reports a missing file
        usage.spans.add(span);
      }
    }
  }

  /** Looks again at the files that held these entries; {@code toIndex} is exclusive. */
  void removed(int log, long fromIndex, long toIndex) {
    files.forEach(
        (number, usage) -> {
          if (usage.spans.stream().anyMatch(span -> span.overlaps(log, fromIndex, toIndex))) {
            usage.spans.removeIf(span -> span.log == log);
            usage.neededBytes = UNKNOWN;
            usage.hasLost = true;
            addSpans(log, number, number + 1);
          }
        });
  }

  /** The numbers of the files without a needed entry, ascending. */
  List<Long> unused() {
    return files.entrySet().stream()
        .filter(file -> file.getValue().spans.isEmpty())
        .map(file -> file.getKey())
        .toList();
  }

  void deleted(long file) {
    files.remove(file);
  }

  /** Excludes a file from moves, because one of its entries cannot be read. */
  void damaged(long file) {
    Usage usage = files.get(file);
    if (usage != null) {
      usage.isDamaged = true;
    }
  }

  /** Has the sparse files and one more emptied, although they may waste little. */
  void eraseSparseFilesAnd(long file) {
    files.values().forEach(usage -> usage.isDamaged = false); // the entry may be repaired by now
    movable(usage -> usage.neededShare() < SPARSE_AFTER_LOSS || usage.equals(files.get(file)))
        .forEach(usage -> usage.isToErase = true);
  }

  /**
   * Chooses entries to move out of sparse files. The more a move costs, the more waste is accepted:
   * if two fifths of the sparsest file are needed, sparse files may waste a tenth of the size of
   * all files. So entries that the next trims remove are rarely moved.
   *
   * @param acceptedBytes waste that is accepted in addition
   * @return null when no move is worth its cost
   */
  @Nullable Choice choose(long acceptedBytes) {
    List<Usage> sparse = movable(Usage::isSparse);
    List<Usage> chosen =
        isWorthMoving(sparse, acceptedBytes) ? sparse : movable(usage -> usage.isToErase);
    return chosen.isEmpty()
        ? null
        : choose(Collections.min(chosen, SPARSEST_FIRST).spans.get(0).log, chosen);
  }

  private boolean isWorthMoving(List<Usage> sparse, long acceptedBytes) {
    long excess = waste(sparse) - acceptedBytes;
    if (excess <= 0) {
      return false;
    }
    long total =
        files.values().stream()
            .mapToLong(usage -> usage.spans.isEmpty() ? 0 : usage.fileBytes)
            .sum();
    return excess > ACCEPTED_WASTE * Collections.min(sparse, SPARSEST_FIRST).neededShare() * total;
  }

  /**
   * Chooses for a disk that is short of space, whatever the move costs. One file is emptied after
   * the other, because a move takes room until its file is deleted.
   *
   * @param roomBytes what moves may write
   */
  @Nullable Choice chooseForRoom(long acceptedBytes, long roomBytes) {
    List<Usage> chosen = movable(usage -> usage.hasLost && usage.neededShare() < SPARSE_WHEN_SHORT);
    if (waste(chosen) <= acceptedBytes) {
      chosen = movable(usage -> usage.isToErase);
    }
    if (chosen.isEmpty()) {
      return choose(acceptedBytes);
    }
    return chosen.stream()
        .filter(usage -> usage.neededBytes <= roomBytes)
        .min(SPARSEST_FIRST)
        .map(usage -> new Choice(usage.spans.get(0), usage.spans.get(0).toIndex))
        .orElse(null);
  }

  /** The files with entries to move that meet a condition; none if the work is cancelled. */
  private List<Usage> movable(Predicate<Usage> condition) {
    for (Usage usage : files.values()) {
      if (isCancelled.getAsBoolean()) {
        return List.of();
      }
      measure(usage);
    }
    return files.values().stream()
        .filter(usage -> !usage.spans.isEmpty() && !usage.isDamaged && condition.test(usage))
        .toList();
  }

  private static long waste(List<Usage> sparse) {
    return sparse.stream().mapToLong(usage -> usage.fileBytes - usage.neededBytes).sum();
  }

  /**
   * Begins with the log's oldest entries in a sparse file, and goes on up to a file that the log
   * fills. So the scattered entries of a quiet log come together, in the order of their indexes.
   */
  private Choice choose(int log, List<Usage> sparse) {
    Span first =
        sparse.stream()
            .flatMap(usage -> usage.spans.stream())
            .filter(span -> span.log == log)
            .min(Comparator.comparingLong(span -> span.fromIndex))
            .orElseThrow();
    long toIndex =
        files.values().stream()
            .filter(usage -> usage.mainLog == log)
            .flatMap(usage -> usage.spans.stream())
            .filter(span -> span.log == log && span.fromIndex > first.fromIndex)
            .mapToLong(span -> span.fromIndex)
            .min()
            .orElse(Long.MAX_VALUE);
    return new Choice(first, toIndex);
  }

  private void measure(Usage usage) {
    if (usage.neededBytes != UNKNOWN) {
      return;
    }
    usage.neededBytes = 0;
    usage.mainLog = Layout.NODE;
    for (Span span : usage.spans) {
      long bytes = span.bytes(database);
      usage.neededBytes += bytes;
      if (2 * bytes >= usage.fileBytes) {
        usage.mainLog = span.log;
      }
    }
  }
}
