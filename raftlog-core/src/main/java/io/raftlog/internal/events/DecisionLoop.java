package io.raftlog.internal.events;

import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.shared.writes.WriteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs one call of {@link io.raftlog.Decider#decide}, on the caller's thread.
 *
 * <ol>
 *   <li>Build a new state for each key, because an earlier attempt may have modified its states.
 *   <li>Run the decision, and try its events on a second state of each key. If the decision refuses
 *       the request, or an event cannot be applied, go to 4.
 *   <li>Append the events if the keys still have their versions. After a conflict, go to 1. If the
 *       id is stored with other events, the request's header tells a retry from a reused id.
 *   <li>Look the id up, so that a retry is not refused because of its own events. A lookup before
 *       step 1 could miss events that the states include.
 *   <li>Report the refusal, unless one of several keys has changed; then go to 1. The keys were
 *       read at different moments, so their states may never have existed together.
 * </ol>
 *
 * <p>The usual call ends at step 3, and so needs one read and one append. The member hides another
 * scoped principal's append from the lookup of an id.
 *
 * <p>States are not cached between calls, because a decision may modify its state, and a read that
 * outlives its timeout would apply events twice. No timeout, exception or late callback can
 * therefore corrupt the state of another call. Snapshots bound the cost of a long history.
 *
 * <p>Events are read linearizably, and only snapshots are read locally. A decision therefore sees
 * every event that was acknowledged before the call, and a refusal on a single key needs no second
 * attempt ({@code DeciderOnFollowerTest}). Reading locally and validating afterwards would save one
 * round trip, but decisions would see states from before the call, and refusals would starve on a
 * hot key. A call that fails in its read, with nothing stored, would instead end with an unknown
 * outcome.
 */
record DecisionLoop<S>(
    EventLog log,
    KeyHistory.Rules<S> rules,
    DecisionRequest request,
    Function<Map<String, S>, List<Message>> decision,
    CallDeadline deadline,
    LongSupplier wallClock) {

  /** The headers in which the stored events may differ from those of a successful append. */
  private static final Set<String> TRACE_HEADERS = Set.of("traceparent", "tracestate");

  /** Returns the request's stored events; empty if the decision refused it. */
  List<Message> run() throws InterruptedException {
    while (deadline.remainingNanos() > 0) {
      Optional<List<Message>> result = attempt();
      if (result.isPresent()) {
        return result.get();
      }
    }
    throw deadline.busy();
  }

  /** Returns the call's result; empty if the attempt has stored nothing and must be repeated. */
  private Optional<List<Message>> attempt() throws InterruptedException {
    Map<String, S> states = new LinkedHashMap<>();
    Map<String, Long> versions = new LinkedHashMap<>();
    List<KeyHistory<S>> histories = KeyHistory.readAll(log, rules, request.keys(), true, deadline);
    for (KeyHistory<S> history : histories) {
      states.put(history.key(), history.state());
      versions.put(history.key(), history.version());
    }
    List<Message> events;
    CompletableFuture<AppendOutcome> append = null;
    try {
      events = eventsOf(decision.apply(states));
      if (!events.isEmpty()) {
        log.checkSizes(events);
        ConditionalAppend checked =
            new ConditionalAppend(request.id(), versions, request.withHeader(events));
        tryEvents(checked, histories);
        if (deadline.remainingNanos() <= 0) {
          return Optional.empty();
        }
        append = log.writes().start(WriteOrder.NONE, write -> log.append(checked, write));
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Throwable refusal) {
      // Invalid events count as a refusal too. So do errors and undeclared exceptions.
      Optional<List<Message>> stored = findStored();
      if (stored.isEmpty() && existedTogether(versions)) {
        throw refusal;
      }
      return stored;
    }
    if (append != null) {
      return resultOf(append, events);
    }
    Optional<List<Message>> stored = findStored();
    return stored.isEmpty() && existedTogether(versions) ? Optional.of(List.of()) : stored;
  }

  /**
   * Applies the new events, because a stored event on which the application throws would fail every
   * later call for its key. Offsets, sequence numbers and timestamps are provisional, but never
   * precede those of the histories, even if this instance's clock is behind the leader's.
   */
  private void tryEvents(ConditionalAppend append, List<KeyHistory<S>> histories)
      throws InterruptedException {
    long firstOffset = 0;
    long firstSequence = 0;
    long timestamp = wallClock.getAsLong();
    for (KeyHistory<S> history : histories) {
      firstOffset = Math.max(firstOffset, history.version());
      TrialState<S> trial = Objects.requireNonNull(history.trial());
      firstSequence = Math.max(firstSequence, trial.lastSequence() + 1);
      timestamp = Math.max(timestamp, trial.lastTimestamp());
    }
    Map<String, List<LogRecord>> byKey = new LinkedHashMap<>();
    List<Message> events = append.events();
    for (int i = 0; i < events.size(); i++) {
      Message event = events.get(i);
      LogRecord record =
          new LogRecord(
              firstOffset + i,
              timestamp,
              ProducerId.EVENTS.toString(),
              firstSequence + i,
              event.key(),
              event.headers(),
              event.payload());
      byKey
          .computeIfAbsent(Objects.requireNonNull(record.keyText()), key -> new ArrayList<>())
          .add(record);
    }
    for (KeyHistory<S> history : histories) {
      history.tryEvents(Objects.requireNonNull(byKey.get(history.key())), log, rules, deadline);
    }
  }

  static List<Message> eventsOf(List<Message> decided) {
    return List.copyOf(
        Objects.requireNonNull(
            decided, "the decision returned null; return an empty list to refuse the request"));
  }

  private Optional<List<Message>> resultOf(
      CompletableFuture<AppendOutcome> append, List<Message> events) throws InterruptedException {
    AppendOutcome outcome;
    try {
      outcome = deadline.awaitAppend(append, request.id());
    } catch (SequenceReusedException e) {
      return Optional.of(findStored().orElseThrow(() -> e));
    }
    if (!outcome.isAppended()) {
      return Optional.empty();
    }
    if (events.stream().noneMatch(DecisionLoop::isTraced)) {
      return Optional.of(events);
    }
    try {
      return Optional.of(readStored(outcome));
    } catch (RaftLogException e) {
      // The request is stored, so the call must not fail. At most the trace headers differ.
      return Optional.of(events);
    }
  }

  private static boolean isTraced(Message event) {
    return event.headers().stream().anyMatch(header -> TRACE_HEADERS.contains(header.name()));
  }

  private boolean existedTogether(Map<String, Long> versions) throws InterruptedException {
    if (versions.size() == 1) {
      return true;
    }
    List<CompletableFuture<EventBackend.Page>> newer = new ArrayList<>();
    versions.forEach((key, version) -> newer.add(log.readLatest(key, version)));
    try {
      for (CompletableFuture<EventBackend.Page> page : newer) {
        if (!deadline.awaitRead(page).records().isEmpty()) {
          return false;
        }
      }
      return true;
    } finally {
      newer.forEach(page -> page.cancel(false));
    }
  }

  /**
   * Returns the events that are stored under the request's id. The member does not find the append
   * of another principal if request ids are scoped, so its events are never returned as a success.
   */
  private Optional<List<Message>> findStored() throws InterruptedException {
    List<CompletableFuture<Optional<AppendOutcome>>> lookups =
        request.keys().stream().map(key -> log.events().find(request.id(), key)).toList();
    try {
      for (CompletableFuture<Optional<AppendOutcome>> lookup : lookups) {
        Optional<AppendOutcome> found = deadline.awaitRead(lookup);
        if (found.isPresent()) {
          return Optional.of(readStored(found.get()));
        }
      }
      return Optional.empty();
    } finally {
      lookups.forEach(lookup -> lookup.cancel(false));
    }
  }

  /** Reads the events of a stored append. Throws if they belong to another request. */
  private List<Message> readStored(AppendOutcome append) throws InterruptedException {
    long endOffset = Collections.max(append.versions().values());
    List<LogRecord> last = read(endOffset - 1, endOffset);
    int count =
        request
            .countEvents(last.get(0))
            .orElseThrow(() -> new SequenceReusedException(request.id(), endOffset - 1));
    List<LogRecord> all = count == 1 ? last : read(endOffset - count, endOffset);
    return all.stream().map(DecisionRequest::eventOf).toList();
  }

  /** Reads the records of one atomic append, whose offsets are consecutive. */
  private List<LogRecord> read(long fromOffset, long endOffset) throws InterruptedException {
    List<LogRecord> records = new ArrayList<>();
    for (long next = fromOffset; next < endOffset; next = fromOffset + records.size()) {
      ReadOptions options =
          ReadOptions.DEFAULT.withAtLeast(endOffset).withMaxRecords((int) (endOffset - next));
      records.addAll(deadline.awaitRead(log.records().read(next, options, null)).records());
    }
    return records;
  }
}
