package io.raftlog.internal.node;

import io.raftlog.Codec;
import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.Replicated;
import io.raftlog.StateMachine;
import io.raftlog.StateOptions;
import io.raftlog.TypedStateMachine;
import io.raftlog.internal.deadletters.BacklogScanner;
import io.raftlog.internal.events.MemberEvents;
import io.raftlog.internal.events.RequestQueue;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.machine.MachineLog;
import io.raftlog.internal.machine.ReplicatedMachine;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.log.ErasableLog;
import io.raftlog.internal.support.CodecCalls;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parts of one log that is open on this node. Any thread may call this class. */
public final class LocalLog {
  public final NodeLog api;
  final ReplicaBackend backend;
  final Replica replica;
  final LogOptions options;
  final ErasableLog storage;
  final BacklogScanner backlog;
  final MemberEvents events;
  final RequestQueue requests;
  final IgnoredOptions ignoredOptions;
  private final NodeRuntime runtime;
  private final AtomicReference<@Nullable MachineThreads> machine = new AtomicReference<>();
  private volatile WeakReference<@Nullable StateMachine> lastState = new WeakReference<>(null);
  private volatile boolean hadMachine;
  private volatile boolean hasRejectedAppend;

  /**
   * Whether this node knows how to validate commands: either it has the state machine's codec, or
   * it has found that the state machine uses no codec.
   */
  private volatile boolean isCodecKnown;

  LocalLog(
      NodeLog api,
      ReplicaBackend backend,
      LogOptions options,
      ErasableLog storage,
      BacklogScanner backlog,
      MemberEvents events,
      IgnoredOptions ignoredOptions,
      NodeRuntime runtime) {
    this.api = api;
    this.backend = backend;
    this.replica = backend.replica();
    this.options = options;
    this.storage = storage;
    this.events = events;
    this.requests = new RequestQueue(events, api, runtime.timer(), runtime.maxRequestCalls());
    this.ignoredOptions = ignoredOptions;
    this.runtime = runtime;
    this.backlog = backlog;
  }

  /**
   * Starts the log's state machine.
   *
   * @param commands the command codec of a typed state machine, if it is known before the factory
   *     runs
   */
  <S extends StateMachine> Replicated<S> replicated(
      Supplier<S> factory,
      StateOptions stateOptions,
      @Nullable Codec<?> commands,
      MachineWatch watch) {
    NodeId node = replica.config().core().self();
    MachineThreads threads =
        new MachineThreads(
            "raftlog-" + node + "-state-" + api.id(),
            runtime,
            ended -> {
              if (ended.machine().filter(ReplicatedMachine::wasClaimed).isPresent()) {
                hadMachine = true;
              }
              machine.compareAndSet(ended, null);
              watch.remove(ended);
            });
    if (!machine.compareAndSet(null, threads)) {
      throw new IllegalStateException(
          "log \"%s\" already has a state machine on node %s; close that state machine first"
              .formatted(api.id(), node));
    }
    watch.add(threads);
    replica
        .machine()
        .setCommandCheck(commands == null ? null : payload -> checkCommand(commands, payload));
    isCodecKnown = commands != null;
    MachineLog log =
        new MachineLog(
            replica, options.maxPayloadBytes(), runtime.callbacks(), threads, api.gate()::isOpen);
    return threads.start(
        new ReplicatedMachine<>(
            log,
            () -> commands == null ? adoptCodec(checkNew(factory.get())) : checkNew(factory.get()),
            stateOptions,
            watch.requests));
  }

  /**
   * Enables command validation if the instance turns out to be a typed state machine, even though
   * it was started as an untyped state machine.
   */
  private <S extends StateMachine> S adoptCodec(S state) {
    if (state instanceof TypedStateMachine<?, ?> typed) {
      Codec<?> commands = typed.commandCodec();
      replica.machine().setCommandCheck(payload -> checkCommand(commands, payload));
    }
    isCodecKnown = true;
    return state;
  }

  /**
   * Whether this node cannot validate commands yet, because the log has a state machine that has
   * not started here and provided its codec. Callers must wait for the codec however long that
   * takes, because one unchecked record can stop the state machine on every other member.
   */
  boolean awaitsCodec() {
    return !isCodecKnown && replica.positions().logMarks().hasMachine();
  }

  /** Records that a client's append was rejected because of {@link #awaitsCodec}. */
  void onAppendRejected() {
    hasRejectedAppend = true;
  }

  /** See {@link io.raftlog.internal.shared.ReplicaReport#blocksClients}. */
  boolean isMissingStateMachineBlockingClients() {
    return hasRejectedAppend && awaitsCodec();
  }

  /**
   * Checks that a command can be decoded. The check stays active after this node's state machine
   * has closed, because other members still apply the records. A state machine that has stopped
   * without marking the log checks nothing, because it was probably started on the wrong log.
   */
  private void checkCommand(Codec<?> commands, byte[] payload) {
    if (replica.positions().logMarks().hasMachine()
        || machine().filter(each -> !each.isStopped()).isPresent()) {
      CodecCalls.decode(
          commands,
          payload,
          cause ->
              new IllegalArgumentException(
                  "log %s: the command cannot be decoded by the state machine on member %s, and nothing was appended: %s"
                      .formatted(api.id(), replica.config().core().self(), cause.getMessage()),
                  cause));
    }
  }

  /**
   * Checks that the factory returned a new instance. A reused instance would apply its commands a
   * second time.
   */
  // The comparison is by identity, because two distinct empty instances may be equal.
  @SuppressWarnings("ReferenceEquality")
  private <S extends StateMachine> S checkNew(S state) {
    if (state != null && state == lastState.get()) {
      throw new IllegalStateException(
          "the factory has returned an instance that was used before; it must create a new, empty one each time");
    }
    lastState = new WeakReference<>(state);
    return state;
  }

  Optional<MachineThreads> machine() {
    return Optional.ofNullable(machine.get());
  }

  /** Whether the cluster has removed a state machine that ran here since the log was opened. */
  boolean isMachineRemoved() {
    return hadMachine && !replica.positions().logMarks().hasMachine();
  }

  boolean isMachineReady() {
    return machine().map(MachineThreads::letsNodeBeReady).orElse(true);
  }

  /** Whether the log has a state machine that is applying new commands, even if it lags. */
  boolean isMachineAdvancing() {
    return machine()
        .flatMap(MachineThreads::machine)
        .filter(running -> running.isAdvancing())
        .isPresent();
  }
}
