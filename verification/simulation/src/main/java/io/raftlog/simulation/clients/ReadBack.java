package io.raftlog.simulation.clients;

import io.raftlog.BackpressureException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.World;
import org.jspecify.annotations.Nullable;

/** Reads all retained records through one process, from its cache and its disk, as clients do. */
public final class ReadBack {
  private static final ReadOptions OPTIONS = ReadOptions.DEFAULT.withMaxRecords(500);

  private final World world;
  private final ReaderClient reader;
  private final LogClients log;
  private final ReplicaProcess process;
  private long offset;
  private boolean done;

  public ReadBack(World world, LogClients log, ReplicaProcess process) {
    this.world = world;
    this.log = log;
    this.process = process;
    this.reader = new ReaderClient(world, log);
  }

  public void read() {
    ReaderClient.Call call = reader.call(process, false, offset);
    var unused =
        process
            .replica(log.logId())
            .reader()
            .read(offset, OPTIONS, process.nowNanos())
            .whenComplete((result, failure) -> world.watch(() -> next(call, result, failure)));
  }

  private void next(
      ReaderClient.Call call, @Nullable ReadResult result, @Nullable Throwable failure) {
    boolean again = failure instanceof BackpressureException;
    if (failure instanceof OffsetTrimmedException trimmed) {
      offset = trimmed.startOffset();
      again = true;
    }
    Violation.unless(result != null || again, "EverythingIsReadable", () -> call + ": " + failure);
    reader.completed(call, result, failure);
    if (result != null) {
      offset = result.nextOffset();
      done = offset == result.endOffset();
    }
    if (!done) {
      world.queue.after(1_000, () -> world.watch(this::read));
    }
  }

  public boolean isDone() {
    return done;
  }
}
