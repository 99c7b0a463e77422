package io.raftlog.internal.handles.consume;

import io.raftlog.LogRecord;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Calls the handler with the records of one chunk. Owned by the thread that runs it. */
final class Delivery {
  /** A call of the handler that has thrown. */
  record Failed(List<LogRecord> records, Throwable cause, boolean isWorthRetrying) {}

  private final ConsumeCall call;
  private final Slice slice;
  private final Slice.Chunk chunk;
  private final long singlyUntil;

  Delivery(ConsumeCall call, Slice slice) {
    this.call = call;
    this.slice = slice;
    this.chunk = slice.chunks.element();
    this.singlyUntil = slice.singlyUntil;
  }

  /**
   * Ends at the first failure, and retires the slice when the consumer no longer owns it.
   *
   * @param leaseEnd when the consumer's lease ends, by the steady clock
   * @param onHandled gets the number of records of each call that has returned
   */
  @Nullable Failed run(LongSupplier leaseEnd, IntConsumer onHandled) {
    List<LogRecord> records = chunk.records();
    for (int from = 0; from < records.size(); ) {
      long now = call.nowNanos();
      if (slice.isRetired || now - leaseEnd.getAsLong() >= 0 || slice.isFenced(call.log())) {
        slice.isRetired = true;
        return null;
      }
      long offset = records.get(from).offset();
      int to =
          Math.min(
              records.size(), from + (offset < singlyUntil ? 1 : call.handling().maxRecords()));
      List<LogRecord> batch =
          to - from == 1 ? List.of(records.get(from)) : List.copyOf(records.subList(from, to));
      slice.inHandler = batch;
      try {
        call.handling().handler().handle(batch);
      } catch (Throwable e) {
        return new Failed(batch, e, isWorthRetrying(e));
      } finally {
        slice.inHandler = List.of();
        call.ports()
            .threads()
            .clearInterrupt(); // a flag that the handler has left would fail its next call
      }
      long next = to < records.size() ? records.get(to).offset() : chunk.nextOffset();
      slice.position = next;
      onHandled.accept(to - from);
      from = to;
    }
    return null;
  }

  private boolean isWorthRetrying(Throwable failure) {
    try {
      return call.options().retryIf().test(failure);
    } catch (Throwable e) {
      return true; // a faulty rule must not give a record up
    }
  }
}
