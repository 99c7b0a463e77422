package io.raftlog.simulation.machines;

import io.raftlog.AccessRefusedException;
import io.raftlog.Answer;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.CommandSkippedException;
import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SequenceReusedException;
import io.raftlog.StateMachineStoppedException;
import io.raftlog.StateStatus;
import io.raftlog.UnreadableAnswerException;
import io.raftlog.internal.replica.read.LogReader;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.SimulatedNode;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Submits commands, runs queries and reads the log, on any node. Owned by the run's thread. */
final class MachineClients {
  private static final int MAX_TIMER_MILLIS = 3_000;

  private final World world;
  private final Transcript log;
  private final Observations observations;
  private final SeededRandom random;
  private final double pillShare;
  private final double timerShare;

  /** The fraction of commands without a request id that use {@code submitUntilAnswered}. */
  private final double repeatShare;

  private final List<Command> requests = new ArrayList<>();

  /** For each node, the offset after the last command that succeeded on it, across restarts. */
  private final Map<SimulatedNode, Long> answered = new HashMap<>();

  private int commands;

  MachineClients(World world, Transcript log, Observations observations) {
    this.world = world;
    this.log = log;
    this.observations = observations;
    this.random = world.newRandom();
    this.pillShare = random.chance(0.5) ? 0 : 0.03 * random.nextDouble();
    this.timerShare = random.chance(0.2) ? 0 : 0.3 * random.nextDouble();
    this.repeatShare = random.nextDouble();
  }

  /** Makes a random call. */
  void call(Host host) {
    switch (random.nextInt(10)) {
      case 0 -> queryLocally(host);
      case 1 ->
          query(
              host,
              "linearizable",
              ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE),
              log.endOffset());
      case 2 ->
          query(host, "atLeast", ReadOptions.DEFAULT.withAtLeast(log.endOffset()), log.endOffset());
      case 3 -> await(host);
      case 4 -> read(host);
      default -> {
        for (long left = random.logUniform(1, 4); left > 0; left--) {
          Command command = nextCommand();
          submit(host, command, command.request() == 0 && random.chance(repeatShare));
        }
      }
    }
  }

  private Command nextCommand() {
    if (!requests.isEmpty() && random.chance(0.35)) {
      Command earlier = requests.get(requests.size() - (int) random.logUniform(1, requests.size()));
      return random.chance(0.85) ? earlier : new Command(++commands, earlier.request(), 0, 0);
    }
    int poisons = 0;
    if (random.chance(pillShare)) {
      poisons = random.chance(0.4) ? Command.ALL : random.nextInt(1 << world.settings.nodes());
    }
    int timer = random.chance(timerShare) ? (int) random.logUniform(20, MAX_TIMER_MILLIS) : 0;
    commands++;
    Command command = new Command(commands, random.chance(0.6) ? commands : 0, timer, poisons);
    if (command.request() != 0) {
      requests.add(command);
    }
    return command;
  }

  /** Submits a new command without a request id. */
  Observations.Submit submit(Host host, int timerMillis, int poisons) {
    return submit(
        host, new Command(++commands, 0, timerMillis, poisons), random.chance(repeatShare));
  }

  void submitUntilAnswered(Host host) {
    submit(host, new Command(++commands, 0, 0, 0), true);
  }

  private Observations.Submit submit(Host host, Command command, boolean repeats) {
    Observations.Submit call =
        new Observations.Submit(host, command, repeats, log.endOffset(), world.now());
    observations.submits.add(call);
    world.trace("command", host.process.session(), command.number(), command::toString);
    CompletableFuture<Answer> future;
    if (repeats) {
      future = host.machine.submitUntilAnswered(command.encode());
    } else if (command.request() == 0) {
      future = host.machine.submit(command.encode());
    } else {
      future = host.machine.submit(command.requestId(), command.encode());
    }
    boolean isRefused = future.isDone();
    host.track(
        repeats ? "submitUntilAnswered" : "submit",
        future,
        answer -> {
          call.outcome = answer;
          call.completedNanos = world.now();
          answered.merge(host.node, answer.offset() + 1, Math::max);
        },
        thrown -> {
          call.outcome = outcomeOf(thrown);
          Violation.unless(
              !repeats || isRefused || mayGiveUp(host, thrown),
              "RepeatsUntilAnswered",
              () -> call + " failed with " + thrown);
        });
    return call;
  }

  private boolean mayGiveUp(Host host, Throwable thrown) {
    boolean hasEnded =
        host.machine.status().phase() == StateStatus.Phase.CLOSED
            || host.process.isClosing()
            || host.process.hasFailed();
    if (hasEnded
        || thrown instanceof StateMachineStoppedException
        || thrown instanceof CommandSkippedException) {
      return true;
    }
    return thrown instanceof AppendOutcomeUnknownException
        && (String.valueOf(thrown.getMessage()).contains("later snapshot")
            || !world.settings.replica().log().equals(Settings.FORGETS_NOBODY));
  }

  private static Object outcomeOf(Throwable thrown) {
    String message = String.valueOf(thrown.getMessage());
    if (thrown instanceof SequenceReusedException) {
      return Model.Refusal.REUSED;
    } else if (thrown instanceof BackpressureException && message.contains("maxRequests")) {
      return Model.Refusal.NO_ROOM;
    } else if (thrown instanceof CommandSkippedException) {
      return Model.Refusal.SKIPPED;
    }
    Violation.unless(
        thrown instanceof RaftLogException
            && !(thrown instanceof UnreadableAnswerException
                || thrown instanceof AccessRefusedException),
        "FailsAsDocumented",
        thrown::toString);
    return ((RaftLogException) thrown).fate();
  }

  void queryLocally(Host host) {
    query(
        host,
        "local",
        ReadOptions.DEFAULT.withConsistency(Consistency.LOCAL),
        answered.getOrDefault(host.node, 0L));
  }

  private void query(Host host, String kind, ReadOptions options, long atLeast) {
    long calledNanos = world.now();
    host.track(
        "query." + kind,
        host.machine.query(options.withTimeout(timeout()), HashChain::hash),
        hash -> saw(host, kind, calledNanos, hash, atLeast));
  }

  private void saw(Host host, String kind, long calledNanos, long hash, long atLeast) {
    observations.states.add(new Observations.Seen(kind, host, calledNanos, hash, atLeast));
  }

  private Duration timeout() {
    return Duration.ofMillis(random.logUniform(50, 5_000));
  }

  private void await(Host host) {
    long offset = log.endOffset() + random.nextInt(5);
    Duration limit = timeout();
    long calledNanos = world.now();
    long steadyNanos = host.process.nowNanos();
    host.track(
        "await",
        host.machine.await(
            state ->
                state.lastOffset() >= offset ? Optional.of(state.hash()) : Optional.<Long>empty(),
            limit),
        result -> {
          result.ifPresent(hash -> saw(host, "await", calledNanos, hash, offset + 1));
          Violation.unless(
              result.isPresent() || host.process.nowNanos() - steadyNanos >= limit.toNanos(),
              "AwaitWaits",
              () -> "empty before " + limit + " on " + host);
        });
  }

  private void read(Host host) {
    LogReader reader = host.replica.reader();
    long from =
        random.between(reader.startOffset(), Math.max(reader.startOffset(), reader.endOffset()));
    host.track(
        "read",
        reader.read(from, ReadOptions.DEFAULT, host.process.nowNanos()),
        result -> observations.atEnd.add(() -> checkRead(from, result)));
  }

  private void checkRead(long from, ReadResult result) {
    List<Long> offsets = result.records().stream().map(LogRecord::offset).toList();
    world.counters.add("machine.read.hiddenRecords", result.nextOffset() - from - offsets.size());
    Violation.unless(
        offsets.equals(log.commands(from, result.nextOffset())),
        "ReadersSeeOnlyCommands",
        () -> "a read from " + from + " to " + result.nextOffset() + " has " + offsets);
  }

  /** Asks for a snapshot, and hands its offset to an action. */
  void snapshot(Host host, LongConsumer then) {
    long atLeast = log.endOffset();
    host.track(
        "snapshot",
        host.machine.snapshot(),
        offset -> {
          observations.wasSaved(offset, atLeast);
          then.accept(offset);
        });
  }
}
