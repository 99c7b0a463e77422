package io.raftlog.rocksdb;

import io.raftlog.rocksdb.EntryMover.Step;
import io.raftlog.rocksdb.internal.files.DamagedFiles;
import io.raftlog.rocksdb.internal.files.DiskGauge;
import io.raftlog.rocksdb.internal.files.DurableFiles;
import io.raftlog.rocksdb.internal.wal.EntryCounter;
import io.raftlog.rocksdb.internal.wal.WalDirectory;
import io.raftlog.spi.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases the bytes of removed entries on request, in a pass over the write-ahead log. Owned by the
 * thread of the {@link SpaceReclaimer}, which advances the pass in short steps between its other
 * work.
 *
 * <ol>
 *   <li>End the current file. All earlier removals are then durable and queued for the reclaimer,
 *       and all removed entries are in finished files.
 *   <li>Wait for the {@link RunningRepairs}, and then list the directory.
 *   <li>Count the entries in each file. Mark the file unless all of them are live.
 *   <li>Let the {@link EntryMover} empty the marked files, oldest first. The reclaimer deletes them
 *       like any other unused file.
 *   <li>Sync the directory, and confirm.
 * </ol>
 *
 * <p>This class only reads and marks files, so a wrong count cannot destroy an entry. It stores
 * nothing: after a crash or a failure, the next pass finds the files that are left.
 *
 * <p>Appends wait behind a move, so the pass rests between moves ({@link MovePacer}).
 *
 * <p>A move of at least 2 MiB or 32,768 entries gets its own file, which later passes keep until
 * one of its entries is removed. Smaller moves share a file with new appends. Appends between two
 * large moves also get a file of their own, with about 256 KiB of preallocated space. The counts of
 * each file's entries are kept in memory, so a later pass need not read the file again.
 *
 * <p>The first erasure can rewrite nearly the whole directory. It therefore runs only on request,
 * and a node that never erases does no extra work. These alternatives were rejected:
 *
 * <ul>
 *   <li>Overwriting removed entries with zeros writes far less, but one stale location would
 *       destroy live entries, and every member runs the same code.
 *   <li>Storing which files are erased would save reads after a restart, but a repair can write an
 *       entry into a file after it was recorded as erased.
 *   <li>Retained entries cannot be redacted, because repair, catch-up and backups rely on an index
 *       and a term identifying an entry's bytes.
 * </ul>
 *
 * <p>Besides trimmed and truncated entries, a file is marked for deleted logs, old copies of moved
 * entries, and a torn write.
 *
 * <p>A failed pass affects no log. Besides the obstacles in docs/operate/erasure.md#obstacles, a
 * pass fails if emptying the next file would use the disk's reserve, or if a repair or a RocksDB
 * flush takes over a minute. It retries a failed deletion for three seconds.
 */
final class Eraser {
  /** How long a pass waits for a repair or a RocksDB flush before it fails. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

  /** How long a failing deletion is retried. On Windows, a read can briefly prevent a deletion. */
  private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(3);

  /** After this time, a step examines no further file, so that the reclaimer's other work runs. */
  private static final long EXAMINATION_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long POLL_MILLIS = 20;

  /**
   * The total size of the marked files that are emptied concurrently, which limits the extra disk
   * space. With two default files, a move that starts at the end of a file can still be large.
   */
  private static final long WINDOW_BYTES = 160L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);

  private enum Phase {
    AWAITING_REPAIRS,
    EXAMINING,
    EMPTYING
  }

  /** The state of one pass. */
  private static final class Pass {
    /** The first file that was begun after the request, and so contains no entry to erase. */
    final long endFile;

    final BooleanSupplier haveRepairsEnded;
    final NavigableSet<Long> unexamined = new TreeSet<>();
    final NavigableSet<Long> marked = new TreeSet<>();
    Phase phase = Phase.AWAITING_REPAIRS;
    long lastProgressNanos = System.nanoTime();
    long nextStepNanos = lastProgressNanos;

    /** When each marked file first could not be deleted. */
    final Map<Long, Long> deletionFailureNanos = new HashMap<>();

    Pass(long endFile, BooleanSupplier haveRepairsEnded) {
      this.endFile = endFile;
      this.haveRepairsEnded = haveRepairsEnded;
    }
  }

  private final String node;
  private final Path directory;
  private final WalDirectory files;
  private final EntryMover mover;
  private final MovePacer pacer;
  private final DiskGauge gauge;
  private final RunningRepairs repairs;
  private final ErasureRequests requests = new ErasureRequests();

  /** The entry counts of the files that passes have read. A finished file never gains an entry. */
  private final Map<Long, Long> entryCounts = new HashMap<>();

  private @Nullable Pass pass;

  Eraser(
      String node,
      Path directory,
      WalDirectory files,
      EntryMover mover,
      MovePacer pacer,
      DiskGauge gauge,
      RunningRepairs repairs) {
    this.node = node;
    this.directory = directory;
    this.files = files;
    this.mover = mover;
    this.pacer = pacer;
    this.gauge = gauge;
    this.repairs = repairs;
  }

  /** Returns the requests, which any thread may use. */
  ErasureRequests requests() {
    return requests;
  }

  /**
   * Begins a pass if one is requested and none is running. The caller must apply the queued trims
   * and truncations to its {@link FileUsage} after this call, and before {@link #advance}.
   */
  void maybeBegin(LongSupplier currentFile) throws IOException {
    if (pass != null || !requests.tryStart()) {
      return;
    }
    Path damaged = DamagedFiles.folder(directory);
    gauge.measure();
    if (DurableFiles.exists(damaged)) {
      fail(damaged + " contains old files that were set aside as corrupt; delete it, and retry");
    } else if (gauge.isFull()) {
      failOnFullDisk();
    } else {
      mover.endFile();
      pacer.reset();
      pass = new Pass(currentFile.getAsLong(), repairs.watchCurrent());
      LOG.info("node={} began to erase removed entries path={}", node, directory);
    }
  }

  /** The files that the running pass is going to empty. */
  Set<Long> markedFiles() {
    return pass == null ? Set.of() : pass.marked;
  }

  /** The time until the next step is due, in milliseconds; very long if no pass is running. */
  long millisUntilNextStep() {
    if (pass == null) {
      return requests.remainingBytes().isPresent() ? 0 : Long.MAX_VALUE;
    }
    long nanos = pass.nextStepNanos - System.nanoTime();
    return nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
  }

  /** Takes the next step of the running pass, if that step is due. */
  Step advance(FileUsage usage) throws IOException {
    Pass current = pass;
    if (current == null || System.nanoTime() - current.nextStepNanos < 0) {
      return Step.NOTHING;
    }
    if (current.marked.removeIf(file -> !usage.contains(file))) {
      current.lastProgressNanos = System.nanoTime();
    }
    Step step =
        switch (current.phase) {
          case AWAITING_REPAIRS -> listFiles(current, usage);
          case EXAMINING -> examineFiles(current, usage);
          case EMPTYING -> emptyFiles(current, usage);
        };
    if (pass == null) {
      return Step.NOTHING;
    }
    requests.setRemainingBytes(
        current.unexamined.stream().mapToLong(usage::fileBytes).sum()
            + current.marked.stream().mapToLong(usage::liveBytes).sum());
    long now = System.nanoTime();
    if (step == Step.PROGRESS) {
      current.lastProgressNanos = now;
    } else if (now - current.lastProgressNanos < STALL_TIMEOUT.toNanos()) {
      current.nextStepNanos = now + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
    } else {
      String awaited =
          current.phase == Phase.AWAITING_REPAIRS ? "the repair of an entry" : "RocksDB's flush";
      fail(
          "%s has not finished within %s s; check the disk and the node's log, and retry"
              .formatted(awaited, STALL_TIMEOUT.toSeconds()));
    }
    return step;
  }

  private Step listFiles(Pass current, FileUsage usage) throws IOException {
    if (!current.haveRepairsEnded.getAsBoolean()) {
      return Step.NOTHING;
    }
    for (Path file : files.files()) {
      long number = WalDirectory.number(file);
      if (number < current.endFile) {
        usage.addIfUnknown(number);
        current.unexamined.add(number);
      }
    }
    entryCounts.keySet().retainAll(current.unexamined);
    current.phase = Phase.EXAMINING;
    return Step.PROGRESS;
  }

  private Step examineFiles(Pass current, FileUsage usage) throws IOException {
    long start = System.nanoTime();
    while (!current.unexamined.isEmpty()) {
      if (System.nanoTime() - start >= EXAMINATION_STEP_NANOS) {
        return Step.PROGRESS;
      }
      long file = current.unexamined.first();
      if (!hasOnlyLiveEntries(file, usage.liveEntries(file))) {
        current.marked.add(file);
      }
      current.unexamined.remove(file);
    }
    current.phase = Phase.EMPTYING;
    return Step.PROGRESS;
  }

  private boolean hasOnlyLiveEntries(long file, long liveEntries) throws IOException {
    if (liveEntries == 0) {
      return false; // The file is deleted anyway, so do not read it.
    }
    Long known = entryCounts.get(file);
    OptionalLong count = known == null ? EntryCounter.count(files, file) : OptionalLong.of(known);
    count.ifPresent(entries -> entryCounts.put(file, entries));
    return count.equals(OptionalLong.of(liveEntries));
  }

  private Step emptyFiles(Pass current, FileUsage usage) throws IOException {
    if (current.marked.isEmpty()) {
      files.sync();
      pass = null;
      LOG.info("node={} erased the removed entries path={}", node, directory);
      requests.finish(null);
      return Step.PROGRESS;
    }
    if (current.marked.stream().anyMatch(file -> usage.liveEntries(file) == 0)) {
      return Step.NOTHING; // Wait for the reclaimer to delete that file, to limit the extra space.
    }
    long restNanos = pacer.restNanos();
    if (restNanos > 0) {
      current.nextStepNanos = System.nanoTime() + restNanos;
      return Step.PROGRESS; // A rest does not count as a stall.
    }
    long neededBytes = usage.liveBytes(current.marked.first()) + EntryMover.SPARE_BYTES;
    if (gauge.isFull() || neededBytes > gauge.bytesAboveReserve()) {
      failOnFullDisk();
      return Step.NOTHING;
    }
    FileUsage.Choice choice =
        usage.chooseOldest(current.marked, gauge.isShort() ? 0 : WINDOW_BYTES);
    return mover.move(usage, pacer::runMove, choice, this::failOnCorruptEntry);
  }

  /** Called when the reclaimer could not delete an unused file. */
  void onDeletionFailed(long file, IOException cause) {
    if (pass == null || !pass.marked.contains(file)) {
      return;
    }
    long now = System.nanoTime();
    long since = pass.deletionFailureNanos.computeIfAbsent(file, unused -> now);
    if (now - since >= DELETION_TIMEOUT.toNanos()) {
      String obstacle =
          "%s cannot be deleted (%s); check its permissions and whether another process uses it, and retry"
              .formatted(files.file(file), cause);
      fail(new StorageException(describe(obstacle), cause));
    }
  }

  /** Fails the running pass, if there is one, because the reclaimer's work has thrown. */
  void onReclaimerFailed(Throwable thrown) {
    Throwable cause =
        thrown instanceof CompletionException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    if (pass != null || requests.tryStart()) {
      fail(new StorageException(describe(cause + "; correct that failure, and retry"), cause));
    }
  }

  /** Fails all current and future requests, because the storage is closing. */
  void close() {
    pass = null;
    requests.close(
        new StorageException(describe("the storage is closed; start the node, and retry"), null));
  }

  private void failOnCorruptEntry(StorageException cause) {
    String obstacle =
        "a retained entry that must be copied is corrupt (%s); retry after it has been repaired from another member, or trim or delete its log"
            .formatted(cause.getMessage());
    fail(StorageException.corrupted(describe(obstacle), cause));
  }

  private void failOnFullDisk() {
    fail(
        "the disk is too full to copy the retained entries without using its reserve (%s bytes are free); free disk space, and retry"
            .formatted(gauge.freeBytes()));
  }

  private void fail(String obstacle) {
    fail(new StorageException(describe(obstacle), null));
  }

  private void fail(StorageException original) {
    pass = null;
    StorageException failure = (StorageException) files.userPaths().failure(original);
    LOG.warn("node={} {}", node, failure.getMessage());
    requests.finish(failure);
  }

  private String describe(String obstacle) {
    return "cannot erase the removed entries in " + directory + ": " + obstacle;
  }
}
