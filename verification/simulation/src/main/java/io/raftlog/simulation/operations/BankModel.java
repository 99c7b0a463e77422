package io.raftlog.simulation.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.operations.BankCall.Result;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sequential bank. It executes the stored requests one at a time, in the order of the log, and
 * checks that this execution explains the result of every call.
 */
final class BankModel {
  private record Event(String key, String text) {}

  private record Stored(BankRequest request, List<Event> events, long endOffset) {}

  private final List<BankCall> calls;
  private final Map<String, Stored> storedById = new HashMap<>();

  /** The states of all accounts at offset 0, and at the end offset of each stored request. */
  private final NavigableMap<Long, Map<String, BankAccount>> statesByOffset = new TreeMap<>();

  private BankModel(List<BankCall> calls) {
    this.calls = calls;
    statesByOffset.put(0L, Map.of());
  }

  /** Throws a {@link Violation} unless the calls agree with the records of the whole log. */
  static void check(List<BankCall> calls, List<LogRecord> records) {
    BankModel model = new BankModel(calls);
    List<Event> log = records.stream().map(one -> new Event(text(one.key()), one.text())).toList();
    int offset = 0;
    while (offset < log.size()) {
      offset += model.execute(offset, log.subList(offset, log.size()));
    }
    calls.forEach(model::checkResult);
  }

  /** Executes the request that is stored at an offset, and returns the number of its events. */
  private int execute(long offset, List<Event> restOfLog) {
    String id = BankRequest.idOf(restOfLog.get(0).text());
    String subject = "request " + id + " at offset " + offset;
    Violation.unless(
        !storedById.containsKey(id), "RequestsAreStoredOnce", () -> subject + " is a duplicate");
    List<BankCall> callsOfId = calls.stream().filter(call -> call.request.id().equals(id)).toList();
    List<BankCall> writers =
        callsOfId.stream().filter(call -> mayHaveStored(call, restOfLog)).toList();
    Violation.unless(
        !writers.isEmpty(),
        "FailedDecisionsStoreNothing",
        () -> subject + " was stored by none of " + callsOfId);

    Map<String, BankAccount> accounts = new TreeMap<>(statesByOffset.lastEntry().getValue());
    BankRequest request = writers.get(0).request;
    Violation.unless(
        !request.overdraws(accounts) && writers.stream().anyMatch(call -> hasSeen(call, accounts)),
        "DecisionsAreSequential",
        () -> subject + " follows the states " + accounts + ", but was decided by " + writers);
    List<Event> events = eventsOf(request.events(writers.get(0).number));
    for (Event event : events) {
      accounts.put(
          event.key(), accounts.getOrDefault(event.key(), BankAccount.EMPTY).after(event.text()));
    }
    statesByOffset.put(offset + events.size(), accounts);
    storedById.put(id, new Stored(request, events, offset + events.size()));
    return events.size();
  }

  private static boolean mayHaveStored(BankCall call, List<Event> restOfLog) {
    List<Event> events = eventsOf(call.request.events(call.number));
    return (call.result == Result.STORED || call.result == Result.UNKNOWN)
        && restOfLog.stream().limit(events.size()).toList().equals(events);
  }

  private static boolean hasSeen(BankCall call, Map<String, BankAccount> accounts) {
    return call.request.keys().stream()
        .allMatch(
            key -> accounts.getOrDefault(key, BankAccount.EMPTY).equals(call.states.get(key)));
  }

  private void checkResult(BankCall call) {
    Stored stored = storedBefore(call.toOffset, call);
    switch (call.result) {
      case STORED ->
          Violation.unless(
              stored != null
                  && stored.request().equals(call.request)
                  && stored.events().equals(eventsOf(call.returnedEvents)),
              "OutcomesAreTheStoredEvents",
              () ->
                  call
                      + " returned "
                      + eventsOf(call.returnedEvents)
                      + ", but the log has "
                      + stored);
      case ID_REUSED ->
          Violation.unless(
              stored != null && !stored.request().equals(call.request),
              "OnlyReusedIdsAreRejected",
              () -> call + ", but the log has " + stored);
      case REFUSED ->
          Violation.unless(
              isRefusedAtSomeMoment(call),
              "RefusalsAreLinearizable",
              () ->
                  call
                      + ", but the model never refuses it with these states; the log has "
                      + stored);
      case FAILED, UNKNOWN -> {}
    }
  }

  private boolean isRefusedAtSomeMoment(BankCall call) {
    return call.request.overdraws(call.states)
        && statesByOffset.subMap(call.fromOffset, true, call.toOffset, true).entrySet().stream()
            .anyMatch(
                at -> hasSeen(call, at.getValue()) && storedBefore(at.getKey(), call) == null);
  }

  /** Returns the request with the call's id, or null if the log has none before the offset. */
  private @Nullable Stored storedBefore(long offset, BankCall call) {
    Stored stored = storedById.get(call.request.id());
    return stored != null && stored.endOffset() <= offset ? stored : null;
  }

  private static List<Event> eventsOf(List<Message> messages) {
    return messages.stream().map(one -> new Event(text(one.key()), text(one.payload()))).toList();
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return UTF_8.decode(Objects.requireNonNull(bytes)).toString();
  }
}
