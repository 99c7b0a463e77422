package io.raftlog.internal.node;

import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.consumer.call.ConsumerPorts;
import io.raftlog.internal.consumer.call.KeyBudget;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link ConsumerPorts} for a node or a client. Any thread may call it. */
record NodeConsumerPorts(
    NodeId self,
    InstanceRuntime runtime,
    BiConsumer<NodeId, ByteBuffer> reports,
    Function<String, Optional<NodeLog>> logs,
    Predicate<String> exists,
    Supplier<String> absent,
    BooleanSupplier starting,
    KeyBudget keyBudget)
    implements ConsumerPorts {
  @Override
  public long nonce() {
    return runtime.nonce();
  }

  @Override
  public DeliveryThreads threads() {
    return runtime.deliveries();
  }

  @Override
  public void complete(Runnable task) {
    runtime.callbacks().execute(task);
  }

  @Override
  public void send(NodeId to, ByteBuffer report) {
    reports.accept(to, report);
  }

  @Override
  public boolean isStarting() {
    return starting.getAsBoolean();
  }

  @Override
  public String absentMembers() {
    return absent.get();
  }

  @Override
  public boolean hasLog(String logId) {
    return exists.test(logId);
  }

  @Override
  public Optional<LogPort> port(String logId) {
    return logs.apply(logId).map(NodeLog::backend);
  }

  @Override
  public Optional<RaftLog> log(String logId) {
    return logs.apply(logId).map(log -> log);
  }

  @Override
  public CompletableFuture<ReadResult> read(
      LogPort log,
      long offset,
      ReadOptions options,
      ReadLease lease,
      @Nullable SliceFilter filter) {
    return runtime.readForConsumer(log, offset, options, lease, filter);
  }

  @Override
  public long wallMillis() {
    return runtime.wallClock().getAsLong();
  }
}
