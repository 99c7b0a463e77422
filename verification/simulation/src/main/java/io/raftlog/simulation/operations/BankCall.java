package io.raftlog.simulation.operations;

import io.raftlog.Decider;
import io.raftlog.Failure;
import io.raftlog.Message;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceReusedException;
import io.raftlog.simulation.checkers.Violation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Makes one call of {@link Decider#decide}, and records it for {@link BankModel}. */
final class BankCall {
  enum Result {
    /** The call is running, its process has crashed, or it has reported an unknown outcome. */
    UNKNOWN,
    /** The call has failed with an exception that promises that it stored nothing. */
    FAILED,
    STORED,
    REFUSED,
    ID_REUSED
  }

  final BankRequest request;
  final int number;
  Result result = Result.UNKNOWN;
  List<Message> returnedEvents = List.of();

  /** The states that the last run of the decision received. */
  Map<String, BankAccount> states = Map.of();

  int attempts;

  /** The log's committed end offset when the call started. */
  long fromOffset;

  /** The log's committed end offset when the call returned or threw. */
  long toOffset;

  BankCall(BankRequest request, int number) {
    this.request = request;
    this.number = number;
  }

  /** Blocks the calling job until the call has ended. */
  void run(Decider<BankAccount> decider, LongSupplier committedEnd) {
    fromOffset = committedEnd.getAsLong();
    try {
      Decider.Outcome outcome =
          decider.decide(request.id(), request.keys(), request.description(), this::decide);
      returnedEvents = outcome.events();
      result = outcome.isAppended() ? Result.STORED : Result.REFUSED;
    } catch (BankAccount.OverdraftException e) {
      result = Result.REFUSED;
    } catch (SequenceReusedException e) {
      result = Result.ID_REUSED;
    } catch (RaftLogException e) {
      Failure failure = Failure.of(e);
      Violation.unless(
          failure.retry() != Failure.Retry.NEVER, "FailsAsDocumented", () -> this + " threw " + e);
      result = failure.effect() == Failure.Effect.NONE ? Result.FAILED : Result.UNKNOWN;
    } catch (InterruptedException e) {
      throw new AssertionError("the simulator interrupts no thread", e);
    }
    toOffset = committedEnd.getAsLong();
  }

  private List<Message> decide(Map<String, BankAccount> accounts) {
    attempts++;
    states = new TreeMap<>(accounts);
    return request.decide(accounts, number);
  }

  boolean isDecided() {
    return result != Result.UNKNOWN && result != Result.FAILED;
  }

  @Override
  public String toString() {
    return "call %s of %s (%s, %s) at offsets %s to %s with states %s: %s"
        .formatted(
            number,
            request.id(),
            request.keys(),
            request.description(),
            fromOffset,
            toOffset,
            states,
            result);
  }
}
