package io.raftlog.internal.events;

import io.raftlog.LogRecord;
import io.raftlog.RaftLogException;
import io.raftlog.ReadResult;
import io.raftlog.internal.events.EventBackend.Page;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A key's state at one of its versions, built from its snapshot and its events. It belongs to the
 * thread that calls the decider, which runs all application code. A page that arrives after a
 * timeout therefore cannot change a state.
 *
 * <p>A read starts with the snapshot's last event and compares its hash, because a restore may have
 * given the offset to another event. It also reads the log's start linearizably, so that a snapshot
 * cannot hide a trim.
 *
 * @param trial checks new events on a second state; null unless it was requested
 */
record KeyHistory<S>(String key, S state, long version, @Nullable TrialState<S> trial) {
  /** A state is saved as a snapshot if building it applied more events than this. */
  private static final int MAX_EVENTS_WITHOUT_SNAPSHOT = 100;

  /** Limits a call's memory, because each key's read holds a page of events. */
  private static final int MAX_CONCURRENT_READS = 8;

  /** How the application builds its states. */
  record Rules<S>(
      Supplier<S> initial,
      BiFunction<S, LogRecord, S> apply,
      @Nullable KeySnapshots<S> snapshots) {}

  /** Reads keys concurrently, each linearizably, and returns their histories in the same order. */
  static <S> List<KeyHistory<S>> readAll(
      EventLog log, Rules<S> rules, List<String> keys, boolean needsTrial, CallDeadline deadline)
      throws InterruptedException {
    KeySnapshots<S> snapshots = rules.snapshots();
    List<KeySnapshots.Newest<S>> newest =
        snapshots == null
            ? keys.stream().map(key -> KeySnapshots.Newest.<S>unknown()).toList()
            : snapshots.find(keys, deadline);
    CompletableFuture<Boolean> recovery = snapshots == null ? null : snapshots.pendingProbe();
    List<KeyHistory<S>> histories = new ArrayList<>();
    Queue<Reader<S>> readers = new ArrayDeque<>();
    try {
      for (int i = 0; i < keys.size(); i++) {
        if (readers.size() == MAX_CONCURRENT_READS) {
          histories.add(readers.remove().finish(recovery));
        }
        readers.add(new Reader<>(log, rules, keys.get(i), newest.get(i), needsTrial, deadline));
      }
      while (!readers.isEmpty()) {
        histories.add(readers.remove().finish(recovery));
      }
      return histories;
    } finally {
      readers.forEach(Reader::cancel);
    }
  }

  /**
   * Throws what the application throws for one of this key's new events. Call this only once, and
   * only on a history with a trial.
   */
  void tryEvents(List<LogRecord> events, EventLog log, Rules<S> rules, CallDeadline deadline)
      throws InterruptedException {
    TrialState<S> own = Objects.requireNonNull(trial);
    try {
      events.forEach(own::apply);
    } catch (RuntimeException e) {
      if (!own.startsFromSnapshot()) {
        throw e;
      }
      // The decoded state may be at fault, for example an immutable list, and would lock the key.
      KeyHistory<S> whole =
          new Reader<>(log, rules, key, KeySnapshots.Newest.unknown(), true, deadline).finish(null);
      // If the key has changed meanwhile, the append conflicts and stores nothing.
      if (whole.version() == version) {
        whole.tryEvents(events, log, rules, deadline);
        Objects.requireNonNull(rules.snapshots()).warnOfUnusableState(e);
      }
    }
  }

  /** One key's read, which starts when the reader is created. */
  private static final class Reader<S> {
    private final EventLog log;
    private final Rules<S> rules;
    private final String key;
    private final KeySnapshots.Newest<S> newest;
    private final boolean needsTrial;
    private final CallDeadline deadline;
    private final CompletableFuture<Page> firstPage;

    /** The log's start and end; null unless there is a snapshot. */
    private final @Nullable CompletableFuture<ReadResult> bounds;

    Reader(
        EventLog log,
        Rules<S> rules,
        String key,
        KeySnapshots.Newest<S> newest,
        boolean needsTrial,
        CallDeadline deadline) {
      this.log = log;
      this.rules = rules;
      this.key = key;
      this.newest = newest;
      this.needsTrial = needsTrial;
      this.deadline = deadline;
      KeySnapshot<S> snapshot = newest.snapshot();
      this.firstPage = log.readLatest(key, snapshot == null ? 0 : snapshot.versionBeforeLast());
      this.bounds = snapshot == null ? null : log.records().readEnd(MemberEvents.LINEARIZABLE);
    }

    /**
     * Builds the state. If the snapshot lookup was given up, but the snapshot arrives before the
     * first page, starts over from the snapshot. Otherwise one stall of the disk would queue so
     * many whole histories that later snapshots were late too.
     *
     * @param recovery see {@link KeySnapshots#pendingProbe}; null never to start over
     */
    KeyHistory<S> finish(@Nullable CompletableFuture<Boolean> recovery)
        throws InterruptedException {
      try {
        if (recovery != null && newest.isUnknown()) {
          KeySnapshots.Newest<S> late =
              Objects.requireNonNull(rules.snapshots())
                  .findBefore(firstPage, key, recovery, deadline);
          if (late.snapshot() != null) {
            cancel();
            return new Reader<>(log, rules, key, late, needsTrial, deadline).finish(null);
          }
        }
        return build();
      } finally {
        cancel();
      }
    }

    void cancel() {
      firstPage.cancel(false);
      if (bounds != null) {
        bounds.cancel(false);
      }
    }

    private KeyHistory<S> build() throws InterruptedException {
      KeySnapshot<S> snapshot = newest.snapshot();
      if (snapshot != null && isValid(snapshot)) {
        Page page = deadline.awaitRead(firstPage);
        List<LogRecord> events = page.records();
        try {
          return applyEvents(
              snapshot.state(),
              needsTrial ? trialAfter(events.get(0)) : null,
              events.get(0).offset() + 1,
              new Page(events.subList(1, events.size()), page.version()));
        } catch (RaftLogException e) {
          throw e;
        } catch (RuntimeException e) {
          // The decoded state may be at fault. If an event is, the whole history fails too.
          KeyHistory<S> history = applyAllEvents(log.readLatest(key, 0));
          Objects.requireNonNull(rules.snapshots()).warnOfUnusableState(e);
          return history;
        }
      }
      return applyAllEvents(snapshot == null ? firstPage : log.readLatest(key, 0));
    }

    private TrialState<S> trialAfter(LogRecord lastInSnapshot) {
      S copy = Objects.requireNonNull(rules.snapshots()).decodeAgain(newest);
      return new TrialState<>(rules.apply(), copy, lastInSnapshot);
    }

    private KeyHistory<S> applyAllEvents(CompletableFuture<Page> first)
        throws InterruptedException {
      TrialState<S> trial =
          needsTrial ? new TrialState<>(rules.apply(), rules.initial().get(), null) : null;
      return applyEvents(rules.initial().get(), trial, 0, deadline.awaitRead(first));
    }

    /**
     * Returns whether the snapshot's last event is still in the log; a restore may have given its
     * offset to another event. A snapshot must not hide a trim either, which forgets request ids.
     */
    private boolean isValid(KeySnapshot<S> snapshot) throws InterruptedException {
      if (bounds == null || deadline.awaitRead(bounds).startOffset() > 0) {
        return false;
      }
      try {
        List<LogRecord> events = deadline.awaitRead(firstPage).records();
        return !events.isEmpty() && snapshot.endsWith(events.get(0));
      } catch (IllegalArgumentException neverAVersion) {
        return false;
      }
    }

    /** Applies a page and the following pages, up to the version that the first page reports. */
    private KeyHistory<S> applyEvents(
        S start, @Nullable TrialState<S> trial, long startVersion, Page first)
        throws InterruptedException {
      S state = start;
      long version = startVersion;
      long versionBeforeLast = startVersion;
      LogRecord last = null;
      long count = 0;
      List<LogRecord> events = first.records();
      while (true) {
        for (LogRecord event : events) {
          state = rules.apply().apply(state, event);
          if (trial != null) {
            trial.apply(event);
          }
          last = event;
          versionBeforeLast = version;
          version = event.offset() + 1;
          count++;
        }
        if (version >= first.version()) {
          break;
        }
        try {
          events = deadline.awaitRead(log.events().read(key, version, first.version())).records();
        } catch (RaftLogException e) {
          // Without this snapshot, a history that takes longer than the timeout is never read.
          maybeSave(state, versionBeforeLast, last);
          throw e;
        }
      }
      if (count > MAX_EVENTS_WITHOUT_SNAPSHOT) {
        maybeSave(state, versionBeforeLast, last);
      }
      return new KeyHistory<>(key, state, version, trial);
    }

    private void maybeSave(S state, long versionBeforeLast, @Nullable LogRecord last) {
      KeySnapshots<S> snapshots = rules.snapshots();
      if (snapshots != null && last != null) {
        snapshots.save(key, newest, KeySnapshot.of(state, versionBeforeLast, last));
      }
    }
  }
}
