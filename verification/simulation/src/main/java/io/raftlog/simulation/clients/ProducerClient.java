package io.raftlog.simulation.clients;

import io.raftlog.AppendResult;
import io.raftlog.BackpressureException;
import io.raftlog.ProducerFencedException;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.UnknownProducerException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.simulation.checkers.Append;
import io.raftlog.simulation.checkers.RecordKey;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.ReplicaProcess;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.Settings;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Appends the records of one producer through any node, with several calls in flight. After a
 * failure it resends from the first record that is not proven to be in the log. Some clients
 * register their producer again now and then, which fences their own calls in flight.
 */
final class ProducerClient {
  /**
   * A call. When it was made, all records with sequences below {@code provenBefore} were proven to
   * be in the log.
   */
  private record Attempt(
      Append append, ReplicaProcess process, long registration, long provenBefore) {}

  private final World world;
  private final LogClients log;
  private final SeededRandom random;
  private final String name;
  private final ProducerId id;
  private final Settings.WorkloadSettings settings;
  private final List<Attempt> outstanding = new ArrayList<>();

  /** For each sequence, the number of calls that may have appended it, or still may. */
  private final Map<Long, Integer> possible = new HashMap<>();

  private final Map<Long, Integer> versions = new HashMap<>();

  /** Decides at random when the client registers its producer. */
  private final SeededRandom registrar;

  /** The probability of a registration in a step. */
  private final double registers;

  /** The registration under which the client appends; 0 for none. */
  private long registration;

  /** The producer's newest registration that the client knows of. */
  private long newestRegistration;

  /** The process on which a registration has no outcome yet. */
  private @Nullable ReplicaProcess registeringOn;

  /** All records with lower sequences are proven to be in the log. */
  private long proven;

  private long next;
  private boolean mustRewind;
  private @Nullable ReplicaProcess through;
  private boolean stopped;

  ProducerClient(World world, LogClients log, String name) {
    this.world = world;
    this.log = log;
    this.name = name;
    this.id = ProducerId.of(name);
    this.random = world.newRandom();
    this.settings = world.settings.workload();
    this.registrar = world.randomAside(name.hashCode());
    this.registers = registrar.chance(0.4) ? registrar.logUniform(1, 200) / 1000.0 : 0;
  }

  void start() {
    world.queue.after(random.exponential(settings.thinkNanos()), () -> world.watch(this::step));
  }

  void stop() {
    stopped = true;
  }

  private void step() {
    if (stopped) {
      return;
    }
    dropCallsOfDeadProcesses();
    if (mustRewind && (outstanding.isEmpty() || random.chance(settings.impatience()))) {
      mustRewind = false;
      next = proven;
      through = null;
    }
    ReplicaProcess process = through;
    if (process == null || !process.isAlive() || random.chance(0.02)) {
      process = log.anyProcess(random);
      through = process;
    }
    if (process != null && registeringOn == null && registrar.chance(registers)) {
      register(process);
    }
    if (!mustRewind && process != null) {
      int burst = (int) random.between(1, settings.window());
      while (burst-- > 0 && next < proven + settings.window() && !mustRewind) {
        send(process);
      }
    }
    start();
  }

  private void dropCallsOfDeadProcesses() {
    int before = outstanding.size();
    outstanding.removeIf(attempt -> !attempt.process().isAlive());
    if (registeringOn != null && !registeringOn.isAlive()) {
      registeringOn = null;
    }
    mustRewind |= outstanding.size() < before;
  }

  private void send(ReplicaProcess process) {
    if (random.chance(settings.gaps())) {
      next += random.between(1, 3);
      world.counters.add("client.gaps");
    }
    int version = versionOf(next);
    int count = 1;
    int most = random.chance(0.3) ? (int) random.between(1, settings.maxList()) : 1;
    while (count < most && versionOf(next + count) == version) {
      count++;
    }
    RecordKey first = new RecordKey(name, next, version);
    if (random.chance(0.01)) {
      // Makes the same call twice, like a double click.
      call(process, first, count);
    }
    next += count;
    call(process, first, count);
  }

  /**
   * Returns the payload version for a sequence number. If all appends with that number were
   * definitely rejected, the number may be reused for a new payload, which gets the next version.
   */
  private int versionOf(long sequence) {
    int version = versions.getOrDefault(sequence, 0);
    Integer calls = possible.get(sequence);
    if (calls != null && calls == 0 && random.chance(0.5)) {
      version++;
      possible.remove(sequence);
      versions.put(sequence, version);
    }
    return version;
  }

  private void call(ReplicaProcess process, RecordKey first, int count) {
    Append append = log.history().invoke(process.session(), first, count);
    for (int i = 0; i < count; i++) {
      possible.merge(first.sequence() + i, 1, Integer::sum);
    }
    Attempt attempt = new Attempt(append, process, registration, proven);
    outstanding.add(attempt);
    world.counters.add("client.appends");
    world.trace("append", process.session(), append.invoked, append::toString);
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(id, registration, first.sequence(), log.payloads().of(first, count))
            .whenComplete(
                (result, failure) -> world.watch(() -> completed(attempt, result, failure)));
  }

  private void register(ReplicaProcess process) {
    world.counters.add("client.registrations");
    world.trace("register", process.session(), newestRegistration, () -> name);
    registeringOn = process;
    long provenBefore = proven;
    var unused =
        process
            .replica(log.logId())
            .appends()
            .append(
                new ControlRun.Registration(
                    id, newestRegistration, 1 + (registrar.nextLong() >>> 1)))
            .whenComplete(
                (outcome, failure) ->
                    world.watch(
                        () -> {
                          if (process == registeringOn) {
                            registeringOn = null;
                          }
                          registered(process, outcome, provenBefore);
                        }));
  }

  private void registered(
      ReplicaProcess process, @Nullable ControlOutcome outcome, long provenBefore) {
    world.trace("registered", process.session(), newestRegistration, () -> name + " " + outcome);
    if (outcome == null) {
      return; // the registration may still take effect
    }
    if (outcome.currentEpoch() > newestRegistration) {
      newestRegistration = outcome.currentEpoch();
    }
    if (!outcome.isDone()) {
      return;
    }
    world.counters.add("client.registrations.won");
    log.registered(new LogClients.Registered(name, outcome));
    Violation.unless(
        outcome.next() >= provenBefore,
        "NothingForgotten",
        () -> name + " registered: " + outcome + ", proven up to " + provenBefore);
    if (outcome.currentEpoch() == newestRegistration) {
      registration = newestRegistration;
      prove(outcome.next());
      mustRewind = true;
    }
  }

  private void completed(
      Attempt attempt, @Nullable AppendResult result, @Nullable Throwable failure) {
    Append append = attempt.append();
    outstanding.remove(attempt);
    long first = append.first.sequence();
    if (result != null) {
      Violation.unless(
          attempt.registration() != 0 || result.offset() != AppendResult.OFFSET_UNKNOWN,
          "AcknowledgedWasCompared",
          () -> append + " was acknowledged without its record's offset");
      log.history().acknowledged(append, result.offset(), result.outcome().name());
      world.counters.add("client.append." + result.outcome());
      prove(first + append.count);
    } else if (failure instanceof RaftLogException rejection) {
      boolean definite = rejection.fate() == RaftLogException.Fate.NOT_APPENDED;
      log.history().failed(append, definite, rejection.getClass().getSimpleName());
      world.counters.add("client.append." + rejection.getClass().getSimpleName());
      if (definite) {
        for (int i = 0; i < append.count; i++) {
          possible.computeIfPresent(first + i, (sequence, calls) -> calls - 1);
        }
      }
      onRejection(attempt, rejection);
    } else {
      throw new Violation("Unexpected", append + " failed with " + failure);
    }
    world.trace("appended", append.session, append.invoked, append::toString);
  }

  private void onRejection(Attempt attempt, RaftLogException rejection) {
    Append append = attempt.append();
    long before = attempt.provenBefore();
    mustRewind = true;
    if (rejection instanceof SequenceGapException gap) {
      Violation.unless(
          gap.expectedSequence() >= before,
          "NothingForgotten",
          () -> append + ": expected " + gap.expectedSequence() + ", proven up to " + before);
      prove(gap.expectedSequence());
    } else if (rejection instanceof UnknownProducerException) {
      Violation.unless(
          before == 0, "NothingForgotten", () -> append + ": unknown, proven up to " + before);
    } else if (rejection instanceof SequenceReusedException) {
      throw new Violation("SequenceReused", append + ": " + rejection.getMessage());
    } else if (rejection instanceof ProducerFencedException) {
      Violation.unless(
          attempt.registration() != 0,
          "FencedByNobody",
          () -> append + " was appended under no registration");
      if (registration == attempt.registration()) {
        // We were fenced by our own registration, whose outcome we have not received.
        registration = 0;
      }
    } else if (rejection instanceof BackpressureException) {
      through = random.chance(0.5) ? null : through;
    } else {
      through = null;
    }
  }

  private void prove(long sequence) {
    for (; proven < sequence; proven++) {
      possible.remove(proven);
      versions.remove(proven);
    }
    next = Math.max(next, proven);
  }

  /** Whether a call on this process has no outcome yet. */
  boolean waitsFor(ReplicaProcess process) {
    return registeringOn == process
        || outstanding.stream().anyMatch(attempt -> attempt.process() == process);
  }
}
