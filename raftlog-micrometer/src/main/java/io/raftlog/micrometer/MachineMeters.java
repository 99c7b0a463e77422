package io.raftlog.micrometer;

import io.raftlog.StateStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the gauges of a log's state machine, while the log has one. Only one thread at a time may
 * update it, but any thread may read the gauges.
 */
final class MachineMeters {
  private final Supplier<Optional<StateStatus>> status;
  private final MeterGroup meters;
  private boolean registered;

  MachineMeters(Supplier<Optional<StateStatus>> status, MeterGroup meters) {
    this.status = status;
    this.meters = meters;
  }

  void refresh(boolean hasStateMachine) {
    if (!hasStateMachine) {
      remove();
    } else if (!registered) {
      register();
    }
  }

  private void register() {
    registered = true;
    flag(
        "raftlog.state.ready",
        "1 if the state machine responds and keeps up with its log",
        StateStatus::isReady);
    flag(
        "raftlog.state.stopped",
        "1 if a failure has stopped the state machine",
        state -> state.failure().isPresent());
    flag(
        "raftlog.state.snapshot.failed",
        "1 if the last snapshot was not written",
        state -> state.snapshotFailure().isPresent());
    flag(
        "raftlog.state.differs",
        "1 if the last comparison found different states",
        state -> state.difference().isPresent());
    meters.gauge(
        "raftlog.state.lag",
        "Committed records that the state machine has not applied",
        () -> status.get().map(StateStatus::lag).orElse(0L));
    meters.duration(
        "raftlog.state.delay",
        "Time that a command waits for the state machine",
        () -> status.get().map(StateStatus::delay).orElse(Duration.ZERO));
  }

  private void flag(String name, String description, Predicate<StateStatus> test) {
    meters.flag(name, description, () -> status.get().filter(test).isPresent());
  }

  void remove() {
    meters.remove();
    registered = false;
  }
}
