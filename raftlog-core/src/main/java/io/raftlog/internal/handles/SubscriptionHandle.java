package io.raftlog.internal.handles;

import io.raftlog.AccessRefusedException;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.LogFailedException;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.TooManySubscriptionsException;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.EntryDraft;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.format.entry.RecordBodies;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.memory.ReadLease;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.shared.writes.CallBudget;
import io.raftlog.internal.subscription.RecordSource;
import io.raftlog.internal.subscription.Subscriptions;
import io.raftlog.internal.support.Futures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Implements a durable subscription that the application has claimed. At most one commit is in
 * flight. Commit calls that arrive meanwhile are merged into the next commit, or into several
 * commits if their results exceed the maximum batch size. Guarded by its lock, except that futures
 * complete outside of the lock.
 *
 * <p>Results are records that are appended atomically with a commit. A commit with results is
 * retried unchanged until it has an outcome, and no later commit is sent until it has succeeded. If
 * the committed offset has reached that commit's offset under the same owner, the results must
 * therefore be in the log, and the leader drops further copies of the commit as duplicates.
 */
final class SubscriptionHandle implements Subscription, RecordSource {
  /**
   * The maximum number of calls waiting behind the commit in flight, limited because each holds a
   * future.
   */
  static final int MAX_CALLS = 65_536;

  /** Calls of {@link #commit} that are sent as one commit. */
  private static final class CommitBatch {
    final List<CompletableFuture<Void>> calls = new ArrayList<>();
    final List<RecordBodies> results = new ArrayList<>();
    final List<CallBudget.Charge> charges = new ArrayList<>();
    long bytes;
    long position;

    /** Whether an attempt may have reached the log. */
    volatile boolean mayBeInLog;
  }

  /** A range of offsets, whose end is exclusive, in which subscribers receive no record. */
  private record Skipped(long from, long to) {}

  private final NodeLog log;
  private final SubscriptionId id;
  private final long generation;
  private final SubscribeOptions options;
  private final ReentrantLock lock = new ReentrantLock();

  /** The {@code Flow} subscriptions to {@link #records}, which end when this handle ends. */
  private final Subscriptions subscribers;

  private @Nullable CommitBatch inFlight;
  private final ArrayDeque<CommitBatch> waiting = new ArrayDeque<>();
  private int waitingCalls;
  private long waitingBytes;

  /** The highest offset of any commit call that has been queued so far. */
  private long acceptedOffset;

  /**
   * The offsets of the commits with results that were rejected and have not been retried yet. No
   * other commit may pass such an offset, because the results would be lost.
   */
  private final TreeSet<Long> rejectedOffsets = new TreeSet<>();

  private volatile long position;

  /** The last range that ended a read with copies for other consumer groups. */
  private volatile Skipped skipped = new Skipped(0, 0);

  /** Why this handle has ended, or null while it is open. */
  private volatile @Nullable RaftLogException ended;

  private SubscriptionHandle(
      NodeLog log, SubscriptionId id, ControlOutcome claimed, SubscribeOptions options) {
    this.log = log;
    this.id = id;
    this.generation = claimed.currentEpoch();
    this.position = claimed.next();
    this.acceptedOffset = claimed.next();
    this.options = options;
    this.subscribers = log.newChildSubscriptions();
  }

  /**
   * Claims a subscription, replacing its current owner. This node must have caught up with the log.
   */
  static CompletableFuture<Subscription> claim(
      NodeLog log, SubscriptionId id, RecordSource start, SubscribeOptions options) {
    return claim(log, id, log.writes.nonce(), generation(log, id), start, options);
  }

  /**
   * Returns the subscription's generation, the number that identifies its current owner, as this
   * node knows it, or 0 if the subscription does not exist.
   */
  private static long generation(NodeLog log, SubscriptionId id) {
    Subscribed known = log.subscribed(id);
    return known == null ? 0 : known.generation();
  }

  /**
   * Attempts a claim, and retries if another claim or a removal wins. That may happen repeatedly,
   * but each time another client has made progress.
   */
  private static CompletableFuture<Subscription> claim(
      NodeLog log,
      SubscriptionId id,
      long nonce,
      long replaces,
      RecordSource start,
      SubscribeOptions options) {
    if (replaces == 0 && log.isSliced(id)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              "subscription \"%s\" is shared in slices, so it cannot have one owner; use consume, seek or removeSubscription"
                  .formatted(Printable.of(id))));
    }
    CompletableFuture<Long> first =
        replaces == 0
            ? start
                .firstOffset()
                .thenCompose(offset -> log.offsets().awaitEnd(offset).thenApply(known -> offset))
            : CompletableFuture.completedFuture(0L);
    return first
        .thenCompose(offset -> log.writes.append(new ControlRun.Claim(id, replaces, nonce, offset)))
        .thenCompose(
            outcome ->
                switch (outcome.answer()) {
                  case DONE ->
                      new SubscriptionHandle(log, id, outcome, options).begin(replaces == 0, start);
                  case FULL ->
                      CompletableFuture.failedFuture(
                          new TooManySubscriptionsException(
                              id.toString(), PositionTable.MAX_SUBSCRIPTIONS));
                  default -> claim(log, id, nonce, outcome.currentEpoch(), start, options);
                });
  }

  /**
   * Finishes a successful claim, and returns this handle. A new subscription that starts at the
   * earliest record first commits the log's current start offset, because the log may have been
   * trimmed during the claim. A replay bookmark stays behind, because only its position reports
   * that the trim may have deleted pending dead letters.
   */
  private CompletableFuture<Subscription> begin(boolean isNew, RecordSource start) {
    log.positions().claimed(id, this);
    return isNew && start.beginsAtEarliest() && id.kind() != SubscriptionKind.BOOKMARK
        ? start.firstOffset().thenCompose(this::commit).thenApply(done -> this)
        : CompletableFuture.completedFuture(this);
  }

  @Override
  public String name() {
    return id.toString();
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public long lag() {
    return log.lag(position);
  }

  @Override
  public Flow.Publisher<LogRecord> records() {
    return log.publisher(" subscribed=" + id, this, options, subscribers);
  }

  @Override
  public CompletableFuture<Void> commit(long nextOffset) {
    checkNotNegative(nextOffset);
    if (nextOffset > log.endOffset()) {
      return Futures.unwrapped(
          log.offsets().awaitEnd(nextOffset).thenCompose(reached -> commit(nextOffset)));
    }
    return submit(nextOffset, null);
  }

  @Override
  public CompletableFuture<Void> commit(long nextOffset, List<Message> results) {
    checkNotNegative(nextOffset);
    CompletableFuture<Void> call =
        submit(nextOffset, Objects.requireNonNull(results, "results must not be null"));
    // After a failure the records are redelivered, so a close need not report it.
    return log.writes().awaitAtClose(call);
  }

  private static void checkNotNegative(long nextOffset) {
    if (nextOffset < 0) {
      throw new IllegalArgumentException(
          "the position must not be negative, but was %s".formatted(nextOffset));
    }
  }

  /** Queues a commit. {@code results} is null for a plain commit. */
  private CompletableFuture<Void> submit(long nextOffset, @Nullable List<Message> results) {
    CompletableFuture<Void> future;
    RaftLogException over;
    CommitBatch first;
    lock.lock();
    try {
      Long passed =
          results == null ? rejectedOffsets.floor(nextOffset) : rejectedOffsets.lower(nextOffset);
      if (passed != null && ended == null) {
        ended =
            new NodeClosedException(
                NodeClosedException.Reason.HANDLE_CLOSED,
                "subscription \"%s\" is closed: a commit would have skipped the results for offset %s, which were rejected. Claim it again, and retry rejected commits, for example with whenRoom"
                    .formatted(id, passed));
      }
      over = ended;
      future = over == null ? tryQueue(nextOffset, results) : CompletableFuture.failedFuture(over);
      first = inFlight == null ? nextBatch() : null;
    } finally {
      lock.unlock();
    }
    if (over != null) {
      subscribers.close(over);
    }
    if (first != null) {
      send(first);
    }
    return future;
  }

  private CompletableFuture<Void> tryQueue(long nextOffset, @Nullable List<Message> results) {
    RecordBodies records = null;
    if (results != null && !results.isEmpty()) {
      if (nextOffset <= acceptedOffset) {
        return CompletableFuture.failedFuture(
            new IllegalStateException(
                "subscription \"%s\": results for offset %s come after a commit of %s; this call has appended nothing"
                    .formatted(Printable.of(id), nextOffset, acceptedOffset)));
      }
      // Record the offset as rejected in case the code below throws. Queuing the commit removes the
      // offset again.
      rejectedOffsets.add(nextOffset);
      log.writes.sizes().checkMessages(id.name(), results);
      records = RecordBodies.ofMessages(results);
      log.writes.sizes().check(id.name(), 0, records);
    }
    if (nextOffset <= position) {
      return CompletableFuture.completedFuture(null);
    }
    if (nextOffset > log.endOffset()) {
      throw new IllegalArgumentException(
          "the position %s is beyond this node's end offset %s"
              .formatted(nextOffset, log.endOffset()));
    }
    BackpressureException rejected = rejection(records);
    if (rejected != null || records == null) {
      return rejected == null ? queue(nextOffset, null) : CompletableFuture.failedFuture(rejected);
    }
    // The first waiting results are always accepted, so that busy producers cannot stall a
    // subscriber.
    CallBudget.OfLog budget = log.backend().budget();
    long bytes = records.encodedBytes();
    long held = log.backend().heldBytes(bytes) + bytes;
    CallBudget.Charge charge =
        waitingBytes == 0 ? budget.charge(bytes, held) : budget.tryCharge(bytes, held);
    if (charge == null) {
      return CompletableFuture.failedFuture(budget.rejection());
    }
    CompletableFuture<Void> future = queue(nextOffset, records);
    waiting.getLast().charges.add(charge);
    return future;
  }

  private @Nullable BackpressureException rejection(@Nullable RecordBodies records) {
    if (waitingCalls < MAX_CALLS) {
      return records == null ? null : log.rejectionOfRecords();
    }
    return new BackpressureException(
        "subscription \"%s\": %s commits are already waiting, so this commit was rejected; retry when some have completed"
            .formatted(id, waitingCalls));
  }

  private CompletableFuture<Void> queue(long nextOffset, @Nullable RecordBodies records) {
    long alone =
        records == null ? 0 : EntryLayout.HEADER_BYTES + EntryDraft.bytesFor(id.name(), records);
    long bytes = records == null ? 0 : records.encodedBytes();
    CommitBatch batch = waiting.peekLast();
    if (batch == null || batch.bytes + alone > log.maxBatchBytes()) {
      batch = new CommitBatch();
      waiting.add(batch);
    }
    CompletableFuture<Void> future = new CompletableFuture<>();
    batch.calls.add(future);
    waitingCalls++;
    if (records != null) {
      batch.results.add(records);
    }
    batch.bytes += bytes;
    waitingBytes += bytes;
    batch.position = Math.max(batch.position, nextOffset);
    acceptedOffset = Math.max(acceptedOffset, nextOffset);
    rejectedOffsets.remove(nextOffset);
    return future;
  }

  /**
   * Returns the subscription's state as this node knows it, or null if the subscription now has
   * another owner or was removed.
   */
  @Nullable Subscribed stateIfOwner() {
    Subscribed known = log.subscribed(id);
    return known != null && known.generation() == generation ? known : null;
  }

  /**
   * Advances the committed offset past internal records, which subscribers never see, even after
   * {@link #close}. Does nothing while one of the owner's commits is in flight, or a rejected
   * commit with results awaits its retry.
   */
  void skipInternalRecords(long nextOffset) {
    CommitBatch batch;
    lock.lock();
    try {
      if (inFlight != null || !rejectedOffsets.isEmpty()) {
        return;
      }
      var unused = queue(nextOffset, null);
      batch = Objects.requireNonNull(nextBatch());
    } finally {
      lock.unlock();
    }
    send(batch);
  }

  /** Marks the first waiting commit batch as in flight and returns it. The caller must send it. */
  private @Nullable CommitBatch nextBatch() {
    inFlight = waiting.poll();
    if (inFlight != null) {
      waitingCalls -= inFlight.calls.size();
      waitingBytes -= inFlight.bytes;
    }
    return inFlight;
  }

  private void send(CommitBatch batch) {
    // Handle the outcome on the callback thread, even if the commit is rejected immediately.
    // Otherwise this caller's thread would also send and complete the commits of other callers.
    CompletableFuture<ControlOutcome> sent;
    try {
      sent =
          log.writes.append(
              new ControlRun.Position(id, generation, batch.position).with(batch.results));
    } catch (OutOfMemoryError e) {
      sent = CompletableFuture.failedFuture(e);
    }
    var unused =
        sent.whenCompleteAsync(
            (outcome, thrown) -> sent(batch, outcome, thrown), log.writes::complete);
  }

  private void sent(
      CommitBatch batch, @Nullable ControlOutcome outcome, @Nullable Throwable thrown) {
    if (outcome != null && outcome.isDone()) {
      position = Math.max(position, outcome.next());
      finish(batch, null);
    } else if (thrown == null) {
      end(fenced());
      finish(batch, fenced());
    } else if (batch.results.isEmpty()) {
      finish(batch, Futures.cause(thrown));
    } else {
      resultsFailed(batch, Futures.cause(thrown));
    }
  }

  /** Retries a commit with results, unless this node has stopped or this handle has ended. */
  private void resultsFailed(CommitBatch batch, Throwable cause) {
    if (cause instanceof RaftLogException known && known.fate() == RaftLogException.Fate.UNKNOWN) {
      batch.mayBeInLog = true;
    }
    if (cause instanceof NodeClosedException || cause instanceof LogFailedException) {
      end(UnsentAppends.reasonForOthers(cause));
    } else if (cause instanceof IllegalArgumentException
        || cause instanceof AccessRefusedException) {
      end(
          new NodeClosedException(
              NodeClosedException.Reason.HANDLE_CLOSED,
              "subscription \"%s\" is closed because the member rejected its results: %s"
                  .formatted(id, cause.getMessage())));
    }
    // Check whether another owner has fenced this handle. A commit that is rejected for a full disk
    // never reaches the leader, so retrying it would not reveal that.
    RaftLogException over = stopCause();
    if (over != null) {
      finish(batch, cause instanceof AccessRefusedException ? cause : over);
    } else if (cause instanceof AppendOutcomeUnknownException) {
      send(batch);
    } else {
      log.writes.sendLater(this, () -> send(batch));
    }
  }

  private void finish(CommitBatch batch, @Nullable Throwable failure) {
    RaftLogException over;
    List<CommitBatch> dropped = List.of();
    CommitBatch following;
    lock.lock();
    try {
      over = ended;
      if (over != null) {
        dropped = List.copyOf(waiting);
        waiting.clear();
      }
      following = nextBatch();
    } finally {
      lock.unlock();
    }
    if (following != null) {
      // Send the next commit before completing this commit's futures, because their callbacks may
      // wait for the next commit.
      send(following);
    }
    log.writes.capacityWaiters().freed();
    complete(batch, failure != null && batch.mayBeInLog ? outcomeUnknown(failure) : failure);
    int abandoned =
        (failure == null ? 0 : batch.calls.size())
            + dropped.stream().mapToInt(unsent -> unsent.calls.size()).sum();
    if (abandoned > 0 && over instanceof NodeClosedException) {
      log.writes.warn(
          "subscription \"%s\" was closed and abandoned %s commits, so records from offset %s on may be redelivered; wait for the last commit before closing"
              .formatted(id, abandoned, position));
    }
    dropped.forEach(unsent -> complete(unsent, over));
    log.positions().moveSoon();
    if (failure == null) {
      maybeCommitSkipped();
    }
  }

  /**
   * Commits past the copies for other groups and the records of other keys, once the owner has
   * committed all records before them. The owner never sees these records, so they would count as
   * lag until the next record arrives.
   */
  private void maybeCommitSkipped() {
    Skipped range = skipped;
    if (ended == null && range.from <= position && position < range.to) {
      skipInternalRecords(range.to);
    }
  }

  private AppendOutcomeUnknownException outcomeUnknown(Throwable cause) {
    return new AppendOutcomeUnknownException(
        "subscription \"%s\": the commit and its results may be in the log; claim it again, and continue at its position: %s"
            .formatted(id, cause.getMessage()));
  }

  private void complete(CommitBatch batch, @Nullable Throwable failure) {
    batch.charges.forEach(CallBudget.Charge::release);
    log.writes.completeAll(
        batch.calls.stream()
            .<Runnable>map(
                call ->
                    failure == null
                        ? () -> call.complete(null)
                        : () -> call.completeExceptionally(failure))
            .toList());
  }

  @Override
  public CompletableFuture<Void> remove() {
    RaftLogException over = ended;
    if (over != null) {
      return CompletableFuture.failedFuture(over);
    }
    return Futures.unwrapped(
        log.writes
            .append(new ControlRun.Removal(id, generation))
            .thenCompose(
                outcome -> {
                  end(fenced());
                  return outcome.isDone()
                      ? CompletableFuture.<Void>completedFuture(null)
                      : CompletableFuture.<Void>failedFuture(fenced());
                }));
  }

  private SubscriptionFencedException fenced() {
    return new SubscriptionFencedException(name());
  }

  private void end(RaftLogException cause) {
    RaftLogException first;
    lock.lock();
    try {
      first = ended == null ? cause : ended;
      ended = first;
    } finally {
      lock.unlock();
    }
    subscribers.close(first);
  }

  @Override
  public void close() {
    end(
        new NodeClosedException(
            NodeClosedException.Reason.HANDLE_CLOSED,
            "subscription \"%s\" was closed by its owner".formatted(id)));
  }

  // The methods below implement RecordSource for the publishers of this subscription.

  @Override
  public CompletableFuture<Long> firstOffset() {
    return CompletableFuture.completedFuture(position);
  }

  @Override
  public boolean isRemote() {
    return log.writes.isRemote();
  }

  @Override
  public long endOffset() {
    return log.endOffset();
  }

  @Override
  public CompletableFuture<ReadResult> read(long offset, ReadOptions readOptions, ReadLease lease) {
    RaftLogException over = stopCause();
    return over == null
        ? log.read(offset, readOptions, lease)
        : CompletableFuture.failedFuture(over);
  }

  @Override
  public List<LogRecord> select(long offset, ReadResult result) {
    List<LogRecord> selected = RecordSource.withoutCopiesForOthers(result.records(), name());
    if (selected.size() < result.records().size() || options.key() != null) {
      Skipped last = skipped;
      long start = last.to == offset ? last.from : offset;
      long from = selected.isEmpty() ? start : selected.get(selected.size() - 1).offset() + 1;
      skipped = new Skipped(from, result.nextOffset());
      maybeCommitSkipped();
    }
    return selected;
  }

  @Override
  public @Nullable RaftLogException stopCause() {
    if (ended == null && generation(log, id) != generation) {
      end(fenced());
    }
    return ended;
  }
}
