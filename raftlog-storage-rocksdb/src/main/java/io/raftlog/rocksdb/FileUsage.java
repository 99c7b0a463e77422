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

  /** The needed entries of one finished file. */
  private static final class Usage {
    final long fileBytes;
    final List<Span> spans = new ArrayList<>();
    long neededBytes = UNKNOWN;

    /** The log whose entries fill at least half of the file, or {@link Layout#NODE}. */
    int mainLog;

    boolean isDamaged;

    Usage(long fileBytes) {
      this.fileBytes = fileBytes;
    }

    double neededShare() {
      return (double) neededBytes / fileBytes;
    }

    boolean isSparse() {
      return !spans.isEmpty() && !isDamaged && neededShare() < 0.5;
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
          files.put(WalDirectory.number(file), new Usage(Files.size(file)));
        }
      }
    } else {
      for (long number = from; number < currentFile; number++) {
        files.put(number, new Usage(Files.size(directory.file(number))));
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

  /**
   * Chooses entries to move out of sparse files, which are less than half needed. The more a move
   * costs, the more waste is accepted: if a tenth of the sparsest file is needed, sparse files may
   * waste a tenth of the size of all files. So entries that the next trims remove are rarely moved.
   *
   * @param acceptedBytes waste that is accepted in addition
   * @return null when no move is worth its cost
   */
  @Nullable Choice choose(long acceptedBytes) {
    long total = 0;
    for (Usage usage : files.values()) {
      if (isCancelled.getAsBoolean()) {
        return null;
      }
      measure(usage);
      total += usage.spans.isEmpty() ? 0 : usage.fileBytes;
    }
    List<Usage> sparse = files.values().stream().filter(Usage::isSparse).toList();
    long waste = sparse.stream().mapToLong(usage -> usage.fileBytes - usage.neededBytes).sum();
    if (waste <= acceptedBytes) {
      return null;
    }
    Usage sparsest = Collections.min(sparse, Comparator.comparingDouble(Usage::neededShare));
    boolean isWorthIt = waste - acceptedBytes > sparsest.neededShare() * total;
    return isWorthIt ? choose(sparsest.spans.get(0).log, sparse) : null;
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
