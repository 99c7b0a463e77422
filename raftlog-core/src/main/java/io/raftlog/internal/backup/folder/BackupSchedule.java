package io.raftlog.internal.backup.folder;

import io.raftlog.BackupOptions;
import io.raftlog.internal.backup.RunningBackup;
import io.raftlog.internal.shared.BackupStatus;
import io.raftlog.internal.shared.ModuleThreads;
import io.raftlog.internal.support.Rounds;
import io.raftlog.internal.support.threads.RoundThread;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's scheduled backup. One thread looks at the folder, and adds a point when it is the
 * member's {@link Turn}. A second thread does the daily {@link Pruning}, which thus delays no
 * point. No other thread accesses the folder, so a hung folder delays nothing else. The threads are
 * never interrupted, because interrupting a thread in a file channel waits for its write.
 */
public final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final long START_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
  private @Nullable Turn turn;
  private long prunedDay = -1;

  /** The last look that found a point of this cluster. */
  private volatile @Nullable Turn own;

  private volatile @Nullable String runFailure;
  private volatile @Nullable String pruningFailure;
  private volatile boolean isStopped;

  /** {@code rank} is the member's position among the members. */
  public BackupSchedule(Settings settings, RunningBackup.Member member, int rank) {
    this.folder = new BackupFolder(settings.folder());
    this.options = settings.options();
    this.member = member;
    this.rank = rank;
    this.startNanos = member.nowNanos();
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
    if (turn == null && !member.isReady() && member.nowNanos() - startNanos < interval) {
      return Math.min(interval, START_POLL_NANOS);
    }
    long pause = interval;
    try {
      Optional<Point> newest = FolderRun.newest(folder, member);
      if (newest.isEmpty() && own != null) {
        throw new IOException(
            "its restore points have disappeared; mount its volume, or begin a new backup with `raftlog backup FOLDER`");
      }
      long delay = see(newest.orElse(null));
      if (delay <= 0) {
        Point point = FolderRun.add(folder, member, newest, member::nowMillis).point();
        delay = see(point);
        if (point.day() != prunedDay) {
          prunedDay = point.day();
          prunings.wakeUp();
        }
      }
      pause = Math.min(pause, delay);
    } catch (IOException | RuntimeException e) {
      runFailure = report("cannot add to", e, runFailure);
    }
    return Math.min(pause, MAX_PAUSE_NANOS);
  }

  /** Records the newest point, and returns the time until this member's next run. */
  private long see(@Nullable Point point) {
    Turn now = Turn.after(turn, point, member.nowNanos(), member.nowMillis());
    boolean isNew = turn == null || now.pointNanos() != turn.pointNanos();
    long interval = options.interval().toNanos();
    turn = now;
    if (point == null || !FolderRun.isOwn(point, member)) {
      runFailure =
          point == null ? runFailure : "another cluster of the same name wrote the newest point";
      return now.delayNanos(false, rank, interval);
    }
    own = now;
    if (isNew || now.lookNanos() - now.pointNanos() < interval) {
      FolderRun.hold(folder, point, member);
      runFailure = null;
    }
    return now.delayNanos(point.file().member().equals(member.id()), rank, interval);
  }

  /** Prunes the folder, and returns the pause until a retry. */
  long prune() {
    Point newest = Optional.ofNullable(own).map(Turn::newest).orElseThrow();
    try {
      Pruning pruning = new Pruning(folder, newest, () -> isStopped);
      pruning.prune(options);
      pruning.merge();
      pruningFailure = null;
      return Long.MAX_VALUE;
    } catch (IOException | RuntimeException e) {
      pruningFailure = report("cannot prune", e, pruningFailure);
      return options.interval().toNanos();
    }
  }

  private String report(String what, Exception e, @Nullable String previous) {
    // The message of a file system's exception is often only a path.
    Object cause = e.getClass() == IOException.class ? e.getMessage() : e;
    String failure = "%s the backup folder: %s".formatted(what, cause);
    if (!failure.equals(previous) && !isStopped) {
      LOG.warn("node={} folder={} {}; retrying", member.id(), folder.root(), failure, e);
    }
    return failure;
  }

  /** Any thread may call this method and the following methods, which never block. */
  public BackupStatus status() {
    Optional<Turn> seen = Optional.ofNullable(own);
    return new BackupStatus(
        folder.root(),
        options,
        seen.map(Turn::newest).map(point -> Instant.ofEpochMilli(point.completeMillis())),
        Duration.ofNanos(member.nowNanos() - seen.map(Turn::pointNanos).orElse(startNanos)),
        Optional.ofNullable(runFailure).or(() -> Optional.ofNullable(pruningFailure)));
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
