package io.raftlog.internal.backup.folder;

import io.raftlog.BackupOptions;
import io.raftlog.BackupRun;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.support.Rounds;
import io.raftlog.internal.support.threads.RoundThread;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's scheduled backup. One thread looks at the folder, and adds a point when it is the
 * member's {@link Turn}. A second thread does the daily {@link Pruning}, which thus delays no
 * point. Only a run on request accesses the folder on another thread, so a hung folder delays
 * nothing else. The threads are never interrupted, because interrupting a thread in a file channel
 * waits for its write.
 */
public final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final long START_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The pause while the member waits for an operator, or for the first point. */
  private static final long WAIT_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The longest pause, which must be shorter than the life of a hold. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The folder and the options that a builder names. */
  public record Settings(Path folder, BackupOptions options) {}

  private final BackupFolder folder;
  private final BackupOptions options;
  private final RunningBackup.Member member;
  private final int rank;
  private final long startNanos;
  private final Rounds runs;
  private final Rounds prunings;
  private final AtomicInteger busyThreads = new AtomicInteger();
  private final Ownership ownership;
  private final BootstrapGuard guard;
  private final PeriodicCheck check;

  /** Keeps the schedule and a run on request from copying the same entries. */
  private final ReentrantLock lock = new ReentrantLock();

  private final FolderWriter writer;
  private long guardDueNanos;
  private long prunedDay = -1;

  /** The last look that found a point of this cluster. */
  private volatile @Nullable Turn own;

  private volatile @Nullable String runFailure;
  private volatile @Nullable String checkFailure;
  private volatile @Nullable String pruningFailure;
  private volatile boolean isStopped;

  /** {@code rank} is the member's position among the members. */
  public BackupSchedule(Settings settings, RunningBackup.Member member, int rank) {
    this.folder = new BackupFolder(settings.folder());
    this.options = settings.options();
    this.member = member;
    this.rank = rank;
    this.startNanos = member.nowNanos();
    this.writer = new FolderWriter(folder, member, options.interval());
    this.ownership = writer.ownership;
    this.guard = new BootstrapGuard(ownership);
    this.guardDueNanos = startNanos;
    this.check = new PeriodicCheck(folder, member.id(), options);
    this.runs = thread("backup", this::round);
    this.prunings = thread("backup-pruning", this::prune);
  }

  private Rounds thread(String name, LongSupplier round) {
    return new RoundThread(
        ModuleThreads.factory("raftlog-" + member.id() + "-" + name),
        () -> {
          busyThreads.incrementAndGet();
          try {
            return isStopped ? 0 : round.getAsLong();
          } finally {
            busyThreads.decrementAndGet();
          }
        });
  }

  public void start() {
    prunings.enable();
    runs.start(0);
  }

  /** Looks at the folder, adds a point if one is due, and returns the pause until the next look. */
  long round() {
    long interval = options.interval().toNanos();
    long pause = interval;
    lock.lock();
    try {
      if (!member.hasData()) {
        pause = START_POLL_NANOS;
        guardBootstrap();
      } else if (own == null && !member.isReady() && member.nowNanos() - startNanos < interval) {
        pause = START_POLL_NANOS;
      } else {
        pause = lookAndAdd();
      }
    } catch (IOException | RuntimeException e) {
      runFailure = report("cannot add to", e, runFailure);
    } finally {
      lock.unlock();
    }
    return Math.min(Math.min(pause, interval), MAX_PAUSE_NANOS);
  }

  private void guardBootstrap() throws IOException {
    if (member.nowNanos() - guardDueNanos >= 0) {
      guardDueNanos = member.nowNanos() + WAIT_POLL_NANOS;
      guard.look();
      runFailure = null;
    }
  }

  private long lookAndAdd() throws IOException {
    Turn now = writer.look();
    Point newest = now.newest();
    long interval = options.interval().toNanos();
    if (newest == null || !ownership.isOwn(newest)) {
      check.reset();
      checkFailure = null;
      if (!mayBegin(newest)) {
        return WAIT_POLL_NANOS;
      }
    } else {
      seeOwn(now, newest);
    }
    boolean isWriter = newest == null || newest.file().member().equals(member.id());
    long delay = now.delayNanos(isWriter, rank, interval);
    if (delay > 0) {
      return delay;
    }
    Point point = writer.add(check.incompleteChains(), false).point();
    seeOwn(writer.lastLook(), point);
    if (point.day() != prunedDay) {
      prunedDay = point.day();
      prunings.wakeUp();
    }
    return writer.lastLook().delayNanos(true, rank, interval);
  }

  /** Whether this member writes the first point of its cluster. If not, the status says why. */
  private boolean mayBegin(@Nullable Point foreign) {
    if (foreign != null && !member.isReady()) {
      runFailure = "cannot tell which cluster wrote the backup folder until this member is ready";
      return false;
    }
    try {
      if (foreign != null) {
        throw ownership.foreign(foreign);
      }
      ownership.checkMayBegin();
      return true;
    } catch (IOException e) {
      runFailure = report("cannot add to", e, runFailure);
      return false;
    }
  }

  /**
   * Records a point of this cluster. A failed check must not keep the member from adding points.
   */
  private void seeOwn(Turn now, Point point) {
    Turn last = own;
    if (last == null
        || now.pointNanos() != last.pointNanos()
        || now.lookNanos() - now.pointNanos() < options.interval().toNanos()) {
      FolderRun.hold(folder, point, member);
      runFailure = null;
    }
    try {
      ownership.remember(point);
      check.run(point, now.lookNanos());
      checkFailure = null;
    } catch (IOException | RuntimeException e) {
      checkFailure = report("cannot rely on", e, checkFailure);
    }
    own = now;
  }

  /** Whether a path is this schedule's folder. Any thread may call this. */
  public boolean isFor(Path path) {
    return folder.location().equals(new BackupFolder(path).location());
  }

  /** Runs {@link FolderWriter#addOnRequest} on the calling thread, between two scheduled runs. */
  public BackupRun addOnRequest(boolean takeOver) throws IOException {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the scheduled backup was running");
    }
    try {
      BackupRun run = writer.addOnRequest(takeOver);
      seeOwn(writer.lastLook(), Objects.requireNonNull(writer.lastLook().newest()));
      return run;
    } finally {
      lock.unlock();
    }
  }

  /** Prunes the folder if this cluster still owns it, and returns the pause until a retry. */
  long prune() {
    try {
      Optional<Point> newest = ownership.newest().filter(ownership::isOwn);
      if (newest.isPresent()) {
        Pruning pruning = new Pruning(folder, newest.get(), () -> isStopped);
        pruning.prune(options);
        pruning.merge();
      }
      pruningFailure = null;
      return Long.MAX_VALUE;
    } catch (IOException | RuntimeException e) {
      pruningFailure = report("cannot prune", e, pruningFailure);
      return options.interval().toNanos();
    }
  }

  private String report(String what, Exception e, @Nullable String previous) {
    boolean isExpected = e instanceof Ownership.NotBegunException;
    // The message of a file system's exception is often only a path.
    String cause =
        isExpected || e.getClass() == IOException.class
            ? e.getMessage()
            : e + "; check that the folder is mounted and writable";
    String failure = "%s the backup folder: %s".formatted(what, cause);
    if (failure.equals(previous) || isStopped) {
      return failure;
    }
    if (isExpected) {
      LOG.info("node={} folder={} {}", member.id(), folder.root(), failure);
    } else {
      LOG.warn("node={} folder={} {}; retrying", member.id(), folder.root(), failure, e);
    }
    return failure;
  }

  /**
   * See {@link BootstrapGuard#obstacle}. Any thread may call this method and the following methods,
   * which never block.
   */
  public Optional<String> bootstrapObstacle() {
    return guard.obstacle();
  }

  public BackupStatus status() {
    Optional<Turn> seen = Optional.ofNullable(own);
    return new BackupStatus(
        folder.root(),
        check.periods(),
        seen.map(Turn::newest).map(point -> Instant.ofEpochMilli(point.completeMillis())),
        Duration.ofNanos(member.nowNanos() - seen.map(Turn::pointNanos).orElse(startNanos)),
        failure());
  }

  private Optional<String> failure() {
    if (runFailure == null && guard.hasPoints() && !member.hasData()) {
      return Optional.of("it has restore points, but this member has no data");
    }
    return Stream.of(runFailure, checkFailure, pruningFailure).filter(Objects::nonNull).findFirst();
  }

  public void stop() {
    isStopped = true;
    runs.end();
    prunings.end();
  }

  /** Whether a thread still accesses the folder. */
  public boolean isBusy() {
    return busyThreads.get() > 0;
  }
}
