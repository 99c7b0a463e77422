package io.raftlog.internal.remote.server;

import io.raftlog.Answer;
import io.raftlog.ClientRights;
import io.raftlog.Commands;
import io.raftlog.NodeId;
import io.raftlog.ReadOptions;
import io.raftlog.internal.consumer.Consumers;
import io.raftlog.internal.events.MemberEvents;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.shared.KeyIndexStatus;
import io.raftlog.internal.shared.QuotaStatus;
import io.raftlog.internal.support.Callbacks;
import io.raftlog.internal.support.TaskTimer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What an endpoint needs from its node. Thread-safe. */
public interface Host {
  /**
   * One of the node's logs.
   *
   * @param events serves {@link io.raftlog.Events}; null if the host has no key indexes
   */
  record Log(ReplicaBackend backend, Machine machine, @Nullable MemberEvents events) {
    /** Returns the state of the log's key index; empty if this member does not index the log. */
    Optional<KeyIndexStatus> keyIndex() {
      return Optional.ofNullable(events).flatMap(MemberEvents::status);
    }
  }

  /** The state machine that runs on a log; see {@link Commands}. */
  interface Machine {
    /**
     * Whether the log has a state machine that is missing, stopped or far behind on this node. A
     * lag does not count while all members lag.
     */
    boolean isStalled();

    /**
     * Whether clients' appends must wait, because this member has not started the state machine
     * whose codec validates them.
     */
    default boolean awaitsCodec() {
      return false;
    }

    /** Records that a client's append was rejected because of {@link #awaitsCodec}. */
    default void onAppendRejected() {}

    /** Returns how much of its share of the request-id table a principal uses on this member. */
    default List<QuotaStatus> requestQuotas(String principal) {
      return List.of();
    }

    CompletableFuture<Answer> submit(byte[] command);

    /**
     * Like {@link Commands#submit(String, byte[])}, within a principal's share of the request-id
     * table. Throws {@link io.raftlog.BackpressureException} if that share is full.
     */
    CompletableFuture<Answer> submitForClient(
        ClientRights client, String requestId, byte[] command);

    /**
     * Like {@link Commands#ask}. {@code gate} is called on the state machine's thread, and runs the
     * query or throws.
     */
    CompletableFuture<byte[]> ask(
        String name,
        byte[] arguments,
        ReadOptions options,
        Function<Supplier<byte[]>, byte[]> gate);
  }

  NodeId id();

  String clusterId();

  /** Whether the node still belongs to its cluster, and follows its logs. */
  boolean isMember();

  Set<String> logIds();

  Optional<Log> log(String logId);

  /** Completes when the node has opened all logs that were created until now. */
  CompletableFuture<?> catchUp();

  Consumers consumers();

  TaskTimer timer();

  /** Returns the source of random choices, for use on the endpoint's thread. */
  RandomGenerator random();

  /** Creates the executor for token checks, which may block. The endpoint shuts it down. */
  ExecutorService newAccessChecks(int maxThreads);

  /** Completes the futures of the node's calls, including the calls made for clients. */
  Callbacks callbacks();
}
