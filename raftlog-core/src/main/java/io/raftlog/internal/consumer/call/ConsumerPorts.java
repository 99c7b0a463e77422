package io.raftlog.internal.consumer.call;

import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.internal.port.LogPort;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.subscription.DeliveryThreads;
import io.raftlog.internal.support.SliceFilter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The services that consumers need from their node or client. Thread-safe. */
public interface ConsumerPorts {
  NodeId self();

  /** A random number above 0. */
  long nonce();

  /**
   * Returns the wall-clock time, which is used only for delayed delivery, the due times of retries,
   * and warnings.
   */
  long wallMillis();

  /** The clock, the threads for handlers, and the timer, whose tasks run one at a time. */
  DeliveryThreads threads();

  KeyBudget keyBudget();

  /** Runs a task that completes a future of the application. */
  void complete(Runnable task);

  /** Sends an encoded {@code ConsumerHeartbeat}, which may be lost. */
  void send(NodeId to, ByteBuffer report);

  /**
   * Returns a suffix for a message that names the members to which this node is not connected. It
   * is empty if there are none, and on a client.
   */
  default String absentMembers() {
    return "";
  }

  /** Whether this instance is a member that has not been ready since it started. */
  boolean isStarting();

  /** Whether a log exists, as far as this instance knows. A client does not open the log. */
  boolean hasLog(String logId);

  Optional<LogPort> port(String logId);

  /** Looks up a log, for use as a dead-letter log. */
  Optional<RaftLog> log(String logId);

  /** Reads a log, and returns the underlying future so that the caller can cancel the read. */
  default CompletableFuture<ReadResult> read(
      LogPort log,
      long offset,
      ReadOptions options,
      ReadLease lease,
      @Nullable SliceFilter filter) {
    return log.read(offset, options, lease, filter);
  }
}
