package io.raftlog.benchmarks.scenario;

import io.raftlog.LogOptions;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.benchmarks.contender.AppendTarget;
import io.raftlog.benchmarks.contender.Directories;
import io.raftlog.benchmarks.contender.Payloads;
import io.raftlog.benchmarks.contender.RaftLogNodes;
import io.raftlog.benchmarks.contender.Seat;
import io.raftlog.benchmarks.load.PacedRun;
import io.raftlog.benchmarks.load.ProcessCounters;
import io.raftlog.harness.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

/**
 * Measures the erasure of a small log that shares all its files with two ledgers: a first pass, a
 * later pass, and a pass after a restart. The ledgers receive appends at a fixed rate meanwhile.
 * Members erase one at a time, so the cluster has a single member. Used once, by one thread.
 */
public final class ErasureScenario implements Scenario {
  private static final String ERASED_LOG = "keys";
  private static final List<String> LEDGERS = List.of("ledger-0", "ledger-1");
  private static final int PAYLOAD_BYTES = 10_000;
  private static final int ERASED_PAYLOAD_BYTES = 100;

  /** The small log receives one record for this many ledger records. */
  private static final int RECORDS_PER_ERASED_RECORD = 200;

  /** Between two passes, the ledgers grow by their first size divided by this number. */
  private static final int GROWTH_DIVISOR = 10;

  private static final int APPENDS_PER_SECOND = 100;
  private static final Duration PASS_LIMIT = Duration.ofHours(1);
  private static final long POLL_MILLIS = 50;
  private static final double MB = 1e6;

  private final long ledgerRecords;
  private final Payloads payloads = new Payloads(PAYLOAD_BYTES);

  /** The number of ledger records that were appended since the last pass began. */
  private long newRecords;

  /** Creates the scenario with 4 GB of ledger records. */
  public ErasureScenario() {
    this(400_000);
  }

  ErasureScenario(long ledgerRecords) {
    this.ledgerRecords = ledgerRecords;
  }

  @Override
  public List<Observation> run(Setting setting) throws Exception {
    Seat seat = new Seat(0, FreePorts.find(1), setting.directory(), false);
    long growth = ledgerRecords / GROWTH_DIVISOR;
    List<Observation> observations = new ArrayList<>();
    try (RaftLogNode node = start(seat)) {
      fill(node, ledgerRecords);
      observations.add(setting.observed("first pass", measurePass(node, seat, setting)));
      fill(node, growth);
      observations.add(setting.observed("later pass", measurePass(node, seat, setting)));
      fill(node, growth);
    }
    try (RaftLogNode node = start(seat)) {
      observations.add(setting.observed("after a restart", measurePass(node, seat, setting)));
    }
    return observations;
  }

  private static RaftLogNode start(Seat seat) {
    List<String> logs = new ArrayList<>(LEDGERS);
    logs.add(ERASED_LOG);
    return RaftLogNodes.start(seat, logs, LogOptions.DEFAULT, UnaryOperator.identity());
  }

  private static AppendTarget producer(RaftLogNode node, String log) {
    return AppendTarget.of(node.log(log).producer("load").join()::append);
  }

  private static AppendTarget ledgers(RaftLogNode node) {
    return AppendTarget.inTurn(LEDGERS.stream().map(log -> producer(node, log)).toList());
  }

  private void fill(RaftLogNode node, long records) throws InterruptedException {
    AppendTarget ledgers = ledgers(node);
    AppendTarget erased = producer(node, ERASED_LOG);
    for (long filled = 0; filled < records; filled += RECORDS_PER_ERASED_RECORD) {
      Filling.fill(erased, new Payloads(ERASED_PAYLOAD_BYTES), 1);
      Filling.fill(ledgers, payloads, Math.min(RECORDS_PER_ERASED_RECORD, records - filled));
    }
    newRecords += records;
  }

  /**
   * Measures the load alone, and then during a pass. The bytes that the load wrote for each append
   * before the pass are subtracted from the bytes that were written during the pass.
   */
  private FigureMap measurePass(RaftLogNode node, Seat seat, Setting setting) throws Exception {
    PacedRun load = new PacedRun(ledgers(node), payloads, APPENDS_PER_SECOND);
    load.run(setting.warmUp(), () -> true);
    long writtenBeforeLoad = ProcessCounters.bytesPassedToWrites().orElse(0);
    PacedRun.Window before = load.run(setting.duration(), () -> true);
    final long writtenBeforePass = ProcessCounters.bytesPassedToWrites().orElse(0);
    final long writtenPerAppend = (writtenBeforePass - writtenBeforeLoad) / before.acknowledged();
    final long appendedBytes = (newRecords + load.acknowledged()) * PAYLOAD_BYTES;
    final long readBeforePass = ProcessCounters.bytesReturnedByReads().orElse(0);

    RaftLog erasedLog = node.log(ERASED_LOG);
    long end = erasedLog.trimBefore(erasedLog.status().endOffset()).join();
    long sizeBeforePass = sizeWithoutLoad(seat, load);
    CompletableFuture<Void> pass = node.eraseTrimmed(ERASED_LOG, end);
    FutureTask<Long> largestSize = new FutureTask<>(() -> watchSize(seat, load, pass));
    new Thread(largestSize, "directory-size").start();
    PacedRun.Window during = load.run(PASS_LIMIT, () -> !pass.isDone());
    pass.join();
    newRecords = during.acknowledged();

    long written =
        ProcessCounters.bytesPassedToWrites().orElse(0)
            - writtenBeforePass
            - writtenPerAppend * during.acknowledged();
    return new FigureMap()
        .put("appended MB", appendedBytes / MB)
        .put("written MB", written / MB)
        .put("written for each appended byte", (double) written / appendedBytes)
        .put("read MB", (ProcessCounters.bytesReturnedByReads().orElse(0) - readBeforePass) / MB)
        .put("extra space MB", Math.max(0, largestSize.get() - sizeBeforePass) / MB)
        .put("duration ms", FigureMap.millis(during.nanos()))
        .put("failed appends", during.failed())
        .put("p99 before, ms", FigureMap.millis(before.latencies().getValueAtPercentile(99)))
        .put("p99 during, ms", FigureMap.millis(during.latencies().getValueAtPercentile(99)));
  }

  /** Returns the largest {@link #sizeWithoutLoad} until the pass has ended. */
  private static long watchSize(Seat seat, PacedRun load, CompletableFuture<Void> pass)
      throws InterruptedException {
    long largest = 0;
    do {
      largest = Math.max(largest, sizeWithoutLoad(seat, load));
      Thread.sleep(POLL_MILLIS);
    } while (!pass.isDone());
    return largest;
  }

  /** Returns the size of the data directory, without the payloads that the load has appended. */
  private static long sizeWithoutLoad(Seat seat, PacedRun load) {
    return Directories.size(seat.directory().toFile()) - load.acknowledged() * PAYLOAD_BYTES;
  }
}
