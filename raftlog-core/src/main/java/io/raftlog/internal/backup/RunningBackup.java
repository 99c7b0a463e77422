package io.raftlog.internal.backup;

import io.raftlog.ClusterBackup;
import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.ReadResult;
import io.raftlog.internal.replica.log.Checkpoint;
import io.raftlog.internal.replica.trim.ExportHolds;
import io.raftlog.internal.replica.trim.HeldLog;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Writes all logs of a running node. Owned by one thread.
 *
 * <ol>
 *   <li>Catch up with the catalog, and with each log's leader.
 *   <li>Cut each log: hold it at its applied index.
 *   <li>Catch up again. A consumer appends a dead letter before it passes the record, so this node
 *       now has the letter of each record that is passed in a cut.
 *   <li>If such a letter may be beyond the cut of its own log, cut that log again, and repeat from
 *       3.
 *   <li>Copy each log up to its cut.
 * </ol>
 */
public final class RunningBackup {
  /** Dead letters that form no circle need one round for each log that they pass through. */
  private static final int MAX_ROUNDS = 32;

  private static final int READ_RECORDS = 1_000;

  /** One open log. */
  public record Source(
      RaftLog log,
      LogOptions options,
      boolean created,
      ExportHolds holds,
      BooleanSupplier isRunning) {
    private <T> T await(CompletableFuture<T> answer) throws IOException {
      return LogExport.await(answer, isRunning, log.id());
    }
  }

  private record Cut(Source source, HeldLog held, long endOffset, int round) {}

  private final Supplier<CompletableFuture<?>> catalog;
  private final Supplier<List<Source>> logs;
  private final Map<String, Cut> cuts = new TreeMap<>();

  private RunningBackup(Supplier<CompletableFuture<?>> catalog, Supplier<List<Source>> logs) {
    this.catalog = catalog;
    this.logs = logs;
  }

  /**
   * See {@link ClusterBackup#exportTo}.
   *
   * @param catalog completes when the node has opened all logs that were created until the call
   * @param logs the logs that are open now
   */
  public static ClusterBackup write(
      String clusterId,
      Supplier<CompletableFuture<?>> catalog,
      Supplier<List<Source>> logs,
      OutputStream out)
      throws IOException {
    RunningBackup backup = new RunningBackup(catalog, logs);
    try {
      backup.cutAll();
      return backup.copy(clusterId, new ArchiveWriter(out));
    } finally {
      backup.cuts.values().forEach(cut -> cut.held().close());
    }
  }

  private void cutAll() throws IOException {
    // An emptied node learns from the builder's logs that there is a catalog. It shows that only at
    // the end of the loop's round, so a second read must follow.
    catchUp(logs.get());
    catchUp(logs.get());
    List<Source> due = catchUpWithAll();
    for (int round = 0; !due.isEmpty(); round++) {
      if (round == MAX_ROUNDS) {
        throw LogExport.failure(
            due.get(0).log().id(),
            "logs keep sending dead letters to each other; pause one of their consumers",
            null);
      }
      for (Source source : due) {
        cut(source, round);
      }
      due = new ArrayList<>();
      for (Source source : catchUpWithAll()) {
        if (lacksLetter(source)) {
          due.add(source);
        }
      }
    }
  }

  private List<Source> catchUpWithAll() throws IOException {
    LogExport.await(catalog.get(), () -> true, "catalog");
    List<Source> all = logs.get();
    catchUp(all);
    return all;
  }

  private static void catchUp(List<Source> sources) throws IOException {
    List<CompletableFuture<Long>> ends =
        sources.stream().map(source -> source.log().endOffset(Consistency.LINEARIZABLE)).toList();
    for (int i = 0; i < ends.size(); i++) {
      sources.get(i).await(ends.get(i));
    }
  }

  private void cut(Source source, int round) throws IOException {
    HeldLog held = LogExport.hold(source.holds(), source.isRunning(), source.log().id());
    long endOffset = Checkpoint.decode(held.checkpoint()).endOffset();
    Cut earlier = cuts.put(source.log().id(), new Cut(source, held, endOffset, round));
    if (earlier != null) {
      earlier.held().close();
    }
  }

  /** A log that was created after step 1 has no cut, and needs one only for a letter. */
  private boolean lacksLetter(Source target) throws IOException {
    Cut cut = cuts.get(target.log().id());
    long offset = cut == null ? 0 : cut.endOffset();
    int round = cut == null ? 0 : cut.round();
    long end = target.await(target.log().endOffset(Consistency.LOCAL));
    while (offset < end) {
      try {
        ReadResult read = target.await(target.log().read(offset, READ_RECORDS));
        if (read.records().stream().anyMatch(record -> mayBePassed(record, round))) {
          return true;
        }
        offset = read.nextOffset();
      } catch (IOException e) {
        if (!(e.getCause() instanceof OffsetTrimmedException trimmed)) {
          throw e;
        }
        offset = trimmed.startOffset();
      }
    }
    return false;
  }

  /** Whether this is the letter of a record in a cut that was made in a round or later. */
  private boolean mayBePassed(LogRecord letter, int round) {
    Cut source = cuts.get(DeadLetter.header(letter, DeadLetter.LOG).orElse(""));
    return source != null
        && source.round() >= round
        && DeadLetter.header(letter, DeadLetter.OFFSET)
            .filter(
                text -> text.matches("[0-9]{1,18}") && Long.parseLong(text) < source.endOffset())
            .isPresent();
  }

  private ClusterBackup copy(String clusterId, ArchiveWriter archive) throws IOException {
    Runnable renew = () -> cuts.values().forEach(cut -> cut.held().renew());
    for (Cut cut : cuts.values()) {
      Source source = cut.source();
      String name = source.log().id();
      archive.add(
          name,
          source.created(),
          source.options(),
          target ->
              LogExport.ofHeld(
                  cut.held(), source.holds(), source.isRunning(), name, renew, target));
      cut.held().close();
    }
    return archive.finish(clusterId, List.of());
  }
}
