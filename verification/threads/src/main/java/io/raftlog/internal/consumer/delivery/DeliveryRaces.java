package io.raftlog.internal.consumer.delivery;

import static io.raftlog.threads.Race.check;

import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.consumer.writes.MissingLogs;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.TaskTimer;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** Races between the handler calls of a {@link Delivery} and the consumer that abandons them. */
public final class DeliveryRaces {
  private static final int RECORDS = 3;

  private DeliveryRaces() {}

  /**
   * A call that is abandoned as it returns does not advance its slice, and no further call starts.
   * The interrupt is gone when the delivery ends.
   */
  @Schedules(300)
  public static void abandonedCallChangesNothing() throws Exception {
    AtomicLong lastHandled = new AtomicLong();
    ConsumeCall call = callOf(Handling.ofRecords(record -> lastHandled.set(record.offset())));
    Slice slice = new Slice(call, 0, 1);
    slice.received(records(), RECORDS, () -> {});
    Delivery delivery =
        new Delivery(call, slice, slice.nextRecords(), new MissingLogs(call), () -> {});
    AtomicLong expectedPosition = new AtomicLong(RECORDS);
    CompletableFuture<Void> monitored = new CompletableFuture<>();

    Race.together(
        () -> {
          delivery.run(now -> true, now -> false, count -> {});
          monitored.join();
          check(!Thread.interrupted(), "the interrupt outlasted the delivery");
        },
        () -> {
          Race.delay(30);
          Delivery.Running running = delivery.running();
          if (running != null && delivery.tryAbandon(running, true)) {
            expectedPosition.set(running.batch().lastOffset());
          }
          monitored.complete(null);
        });

    long expected = expectedPosition.get();
    check(slice.position() == expected, "the slice is at %s, not %s", slice.position(), expected);
    check(lastHandled.get() <= expected, "a call started after the abandoned call");
  }

  private static List<LogRecord> records() {
    return LongStream.range(0, RECORDS)
        .mapToObj(i -> new LogRecord(i, 0, "p", i, null, List.of(), ByteBuffer.allocate(0)))
        .toList();
  }

  /** Returns the call of a consumer that owns its group's only slice. */
  private static ConsumeCall callOf(Handling handling) {
    SubscriptionId group = SubscriptionId.of("group");
    PositionTable positions = new PositionTable();
    positions.put(group, new Subscribed(0, 1, 0));
    TaskTimer timer = fake(TaskTimer.class, "nowNanos", 0L);
    DeliveryThreads threads = fake(DeliveryThreads.class, "timer", timer);
    return new ConsumeCall(
        fake(ConsumerPorts.class, "threads", threads),
        fake(LogPort.class, "positions", positions),
        group,
        ConsumeOptions.DEFAULT,
        handling);
  }

  /** Implements one method of an interface with a constant, and keeps the default methods. */
  private static <T> T fake(Class<T> type, String methodName, Object result) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.getName().equals(methodName)
                ? result
                : InvocationHandler.invokeDefault(proxy, method, arguments);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
