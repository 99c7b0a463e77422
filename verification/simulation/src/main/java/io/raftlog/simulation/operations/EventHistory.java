package io.raftlog.simulation.operations;

import io.raftlog.Events;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.operations.EventLog.Stored;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Makes calls of {@link Events} on one log, and later compares their outcomes with the log. */
final class EventHistory {
  /**
   * The arguments of a conditional append.
   *
   * @param isGuess whether a version may be a number that its key never had
   */
  record Append(
      String id, SortedMap<String, Long> versions, List<Message> events, boolean isGuess) {
    @Override
    public String toString() {
      return id + " " + versions + " " + events.stream().map(EventLog::describe).toList();
    }
  }

  /**
   * The state of the log during a call.
   *
   * @param floor the committed end offset when the call began; a linearizable call sees at least
   *     these records, which include every earlier success
   * @param ceiling the committed end offset when the call ended
   * @param trimLimit the highest start offset that the log could have when the call ended
   */
  private record During(long floor, long ceiling, long trimLimit) {}

  private record Sent(Append append, CompletableFuture<Events.Result> result) {
    boolean mayHaveAppended() {
      Throwable failure = Futures.failureOf(result);
      if (failure != null) {
        Throwable cause = Futures.cause(failure);
        return !(cause instanceof IllegalArgumentException)
            && Failure.of(cause).effect() != Failure.Effect.NONE;
      }
      return !result.isDone() || result.join().isAppended();
    }
  }

  private record Pending(Instance instance, CompletableFuture<?> future) {}

  final String storageId;
  final EventLog log = new EventLog();

  private final World world;
  private final Site site;
  private final Map<String, List<Sent>> sentById = new HashMap<>();
  private final List<Pending> pending = new ArrayList<>();
  private final List<Runnable> checks = new ArrayList<>();
  private boolean isSealed;

  EventHistory(World world, Site site, String storageId) {
    this.world = world;
    this.site = site;
    this.storageId = storageId;
  }

  /** Returns the highest end offset that any process has had, even if it has crashed since. */
  long committedEnd() {
    return site.committedEnd(storageId);
  }

  /** Ignores the calls that end from now on, because the log may be deleted before it is read. */
  void seal() {
    isSealed = true;
  }

  boolean haveCallsEnded() {
    pending.removeIf(call -> call.future.isDone() || !call.instance.isAlive());
    return pending.isEmpty();
  }

  /**
   * Starts a call. {@code check} later gets its result, and its failure must be a documented one.
   */
  private <T> CompletableFuture<T> call(
      Instance instance,
      String what,
      boolean isGuess,
      Function<Events, CompletableFuture<T>> start,
      BiConsumer<T, During> check) {
    long floor = committedEnd();
    instance.trace("call", what);
    CompletableFuture<T> future = start.apply(instance.events(EventStore.LOG));
    pending.add(new Pending(instance, future));
    var unused =
        future.whenComplete(
            (value, thrown) -> {
              if (isSealed) {
                return;
              }
              During during = new During(floor, committedEnd(), log.trimLimit());
              if (thrown == null) {
                instance.trace("called", what);
                checks.add(() -> check.accept(value, during));
              } else {
                world.watch(() -> onFailure(instance, what, isGuess, Futures.cause(thrown)));
              }
            });
    return future;
  }

  private void onFailure(Instance instance, String what, boolean isGuess, Throwable cause) {
    world.counters.add("events.failed." + cause.getClass().getSimpleName());
    instance.trace("failed", what + ": " + cause.getClass().getSimpleName());
    Supplier<String> seen = () -> what + " on " + instance.session() + " failed with " + cause;
    if (cause instanceof IllegalArgumentException) {
      Violation.unless(isGuess, "ValidVersionsAreAccepted", seen);
    } else if (cause instanceof OffsetTrimmedException trimmed) {
      Violation.unless(
          trimmed.requestedOffset() < trimmed.startOffset()
              && trimmed.startOffset() <= log.trimLimit(),
          "ValidVersionsAreAccepted",
          seen);
    } else {
      Violation.unless(
          cause instanceof SequenceReusedException
              || Failure.of(cause).retry() != Failure.Retry.NEVER,
          "FailsAsDocumented",
          seen);
    }
  }

  CompletableFuture<Events.Result> append(Instance instance, Append append) {
    world.counters.add("client.appends");
    CompletableFuture<Events.Result> result =
        call(
            instance,
            "append " + append,
            append.isGuess,
            events -> events.append(append.id, append.versions, append.events),
            (outcome, during) -> {
              if (outcome.isAppended()) {
                world.counters.add("client.acknowledged");
                world.counters.add(
                    instance instanceof ClientProcess ? "events.byClients" : "events.byMembers");
                checkSuccess(append, outcome);
              } else {
                world.counters.add("events.conflicts");
                checkConflict(append, outcome.changedKey().orElseThrow(), during);
              }
            });
    sentById.computeIfAbsent(append.id, id -> new ArrayList<>()).add(new Sent(append, result));
    var unused =
        result.whenComplete(
            (outcome, thrown) -> {
              if (!isSealed
                  && thrown != null
                  && Futures.cause(thrown) instanceof SequenceReusedException) {
                checks.add(() -> checkReuse(append));
              }
            });
    return result;
  }

  private void checkSuccess(Append append, Events.Result result) {
    Violation.unless(
        log.stored(append.id).stream()
            .anyMatch(stored -> stored.hasEventsOf(append) && stored.gives(result)),
        "SuccessesAreStored",
        () -> append + " was " + result + ", but the log has " + log.stored(append.id));
  }

  private void checkConflict(Append append, String key, During during) {
    Long version = append.versions.get(key);
    Violation.unless(
        version != null && !log.offsets(key, version, during.ceiling).isEmpty(),
        "ConflictsHaveACause",
        () -> append + " had a conflict on " + key + ", which was unchanged " + during);
    for (Stored stored : log.stored(append.id)) {
      Supplier<String> seen =
          () -> append + " had a conflict " + during + ", but the log has " + stored;
      Violation.unless(
          append.versions.keySet().stream().noneMatch(each -> mustSee(stored, each, during)),
          "RetriesKeepTheirSuccess",
          seen);
      Violation.unless(
          !stored.hasEventsOf(append) || !log.follows(stored, append.versions),
          "RefusedEventsAreAbsent",
          seen);
    }
  }

  private static boolean mustSee(Stored stored, String key, During during) {
    return stored.idOffset(key) >= during.trimLimit && stored.idOffset(key) < during.floor;
  }

  private void checkReuse(Append append) {
    Violation.unless(
        log.stored(append.id).stream().anyMatch(stored -> !stored.hasEventsOf(append)),
        "RetriesKeepTheirSuccess",
        () -> append + " was rejected as a reuse, but the log has " + log.stored(append.id));
  }

  CompletableFuture<Long> read(Instance instance, String key, long afterVersion) {
    List<LogRecord> records = new ArrayList<>();
    String what = "read " + key + " after " + afterVersion;
    return call(
        instance,
        what,
        false,
        events -> events.read(key, afterVersion, records::add),
        (version, during) -> {
          world.counters.add("client.reads.linearizable");
          world.counters.add("client.reads.records", records.size());
          List<Long> offsets = records.stream().map(LogRecord::offset).toList();
          Violation.unless(
              offsets.equals(List.copyOf(log.offsets(key, afterVersion, version)))
                  && records.stream().allMatch(log::contains)
                  && version >= afterVersion
                  && version <= during.ceiling
                  && log.isVersion(key, version, during.trimLimit),
              "HistoriesMatchTheLog",
              () -> what + " returned " + offsets + " and version " + version + log.describe(key));
          checkCurrent(what, key, version, during);
        });
  }

  CompletableFuture<Optional<LogRecord>> last(Instance instance, String key) {
    String what = "last " + key;
    return call(
        instance,
        what,
        false,
        events -> events.last(key),
        (found, during) -> {
          long version = found.map(record -> record.offset() + 1).orElse(0L);
          Violation.unless(
              found.stream().allMatch(log::contains) && log.isVersion(key, version, 0),
              "HistoriesMatchTheLog",
              () -> what + " returned version " + version + log.describe(key));
          checkCurrent(what, key, version, during);
        });
  }

  private void checkCurrent(String what, String key, long version, During during) {
    Violation.unless(
        !log.splitsAppend(key, version),
        "AppendsAreReadWhole",
        () -> what + " ended inside an append, at version " + version + log.describe(key));
    Violation.unless(
        log.offsets(key, version, during.floor).isEmpty(),
        "KeyReadsAreLinearizable",
        () -> what + " ended at version " + version + " " + during + log.describe(key));
  }

  CompletableFuture<Optional<Events.Result>> find(Instance instance, String id, String key) {
    String what = "find " + id + " under " + key;
    return call(
        instance,
        what,
        false,
        events -> events.find(id, key),
        (found, during) -> {
          List<Stored> lists = log.stored(id);
          Supplier<String> seen =
              () -> what + " returned " + found + " " + during + "; the log has " + lists;
          if (found.isPresent()) {
            world.counters.add("events.found");
            Violation.unless(
                lists.stream().anyMatch(one -> one.idOffset(key) >= 0 && one.gives(found.get())),
                "HistoriesMatchTheLog",
                seen);
          } else {
            Violation.unless(
                lists.stream().noneMatch(one -> mustSee(one, key, during)),
                "KeyReadsAreLinearizable",
                seen);
          }
        });
  }

  /**
   * Checks every call. {@code endOffset} is the committed end at the seal, which must be copied.
   */
  void check(long endOffset) {
    for (Stored stored : log.split(endOffset, id -> sent(id).stream().map(Sent::append).toList())) {
      checkOnce(stored);
      List<Sent> origins =
          sent(stored.id()).stream()
              .filter(sent -> stored.hasEventsOf(sent.append))
              .filter(sent -> log.follows(stored, sent.append.versions))
              .toList();
      Violation.unless(
          !origins.isEmpty(),
          "EventsFollowTheirVersions",
          () -> stored + " does not directly follow the versions of any call with its id");
      Violation.unless(
          origins.stream().anyMatch(Sent::mayHaveAppended),
          "RefusedEventsAreAbsent",
          () ->
              stored
                  + " is in the log, but each of its calls had a conflict or a definite failure");
    }
    checks.forEach(Runnable::run);
  }

  private List<Sent> sent(String id) {
    return sentById.getOrDefault(id, List.of());
  }

  private void checkOnce(Stored stored) {
    for (Stored earlier : log.stored(stored.id())) {
      for (String key : stored.keys()) {
        Violation.unless(
            earlier.offset() >= stored.offset()
                || earlier.idOffset(key) < log.trimLimitAt(stored.offset()),
            "EventsAreStoredOnce",
            () -> stored + " repeats " + earlier);
      }
    }
  }
}
