package io.raftlog.internal.consumer.delivery;

import io.raftlog.LogRecord;
import io.raftlog.SubscriptionFencedException;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.deadletters.DeadLetters;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.consumer.keys.KeyCommits;
import io.raftlog.internal.consumer.keys.OldSlices;
import io.raftlog.internal.consumer.keys.WaitingKeys;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.KeyProgress;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.shared.StoreBatch;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's ownership of one {@link Slice}, which is like a partition of a consumer group. The
 * consumer becomes the owner by appending a <i>claim</i> to the log, which fences the previous
 * owner. Only the owner may store the following values:
 *
 * <ul>
 *   <li>The <i>committed offset</i> of the oldest record that is not handled.
 *   <li>The {@link WaitingKeys}, and what the slice has handled beyond the committed offset.
 *   <li>The <i>attempt marker</i>: the number of delivery attempts and the backoff of the record at
 *       which the owner is working.
 *   <li>The <i>confirmed offset</i>: the end of the last batch that the consumer's external store,
 *       such as a database, has committed. The log keeps this offset to detect a store that has
 *       lost commits.
 * </ul>
 *
 * <p>Used only by the tasks of its {@code GroupConsumer}, which run one at a time, unless a method
 * says otherwise. The callbacks of a claim in flight may set the volatile fields on other threads.
 */
public final class SliceClaim {
  /** The offset at which a slice resumes, and the attempt marker of the record at that offset. */
  record Start(long offset, AttemptMarker marker) {}

  /** The slice's generation in a table, which stays valid until an owner in that table changes. */
  private record SeenOwner(PositionTable table, long ownerChanges, long generation) {}

  /** Stands for the generation of a slice whose subscription does not exist. */
  private static final long NO_OWNER = -1;

  final SubscriptionId id;
  final WaitingKeys keys;
  final KeyCommits keyCommits = new KeyCommits();

  /**
   * The offset commit in flight, or null. It is tracked separately from the slice's state, because
   * the slice may deliver records or wait during a commit.
   */
  Slice.@Nullable Writing commitInFlight;

  private final ConsumeCall call;
  private volatile long generation;

  /** The nonce of the last claim or attempt marker that was sent, whatever its outcome. */
  private volatile long sentNonce;

  /** The slice's stored state before this owner's first write; null until a claim is sent. */
  private volatile @Nullable Subscribed inherited;

  private volatile @Nullable SeenOwner seenOwner;
  private volatile Start storedMarker = new Start(-1, AttemptMarker.NONE);
  private volatile boolean isClosed;
  private boolean isHeld;
  private final AtomicLong committedOffset = new AtomicLong(-1);

  /**
   * How far the external store has committed this slice; see {@link StoreBatch#confirmed}. The
   * log's copy may lag, because it is updated with the next offset commit.
   */
  private volatile long confirmedOffset = ControlRun.UNTRACKED;

  /** The state in which a seek left the slice, if this claim is the first since that seek. */
  private volatile @Nullable Subscribed afterSeek;

  private @Nullable DeadLetters deadLetters;

  private OldSlices oldSlices = OldSlices.NONE;

  SliceClaim(ConsumeCall call, SubscriptionId id) {
    this.call = call;
    this.id = id;
    this.keys = new WaitingKeys(call, id);
  }

  /**
   * Claims the slice, which fences the previous owner. If the previous owner was interrupted while
   * sending a record to the dead-letter log, also finishes that operation. The previous owner may
   * be this same consumer.
   */
  CompletableFuture<Start> acquire() {
    Optional.ofNullable(deadLetters).ifPresent(DeadLetters::close);
    DeadLetters writer =
        call.options().deadLetters().map(target -> new DeadLetters(call, id, target)).orElse(null);
    deadLetters = writer;
    if (writer == null) {
      return claim();
    }
    return writer
        .takeOver()
        .thenCompose(done -> claim())
        .thenCompose(
            start ->
                writer
                    .finishPreviousMove(start.offset, this::commit)
                    .thenApply(
                        offset ->
                            offset == start.offset ? start : new Start(offset, AttemptMarker.NONE)))
        .whenComplete(
            (start, thrown) -> {
              if (isClosed) {
                writer.close();
              }
            });
  }

  private CompletableFuture<Start> claim() {
    Subscribed known = call.log().positions().get(id);
    if (known == null || (generation != 0 && known.generation() != generation)) {
      return CompletableFuture.failedFuture(fenced());
    }
    if (generation == 0) {
      inherited = before(known);
    }
    // A seek clears the store's id, whereas a skip or a change of the slice count keeps it.
    if (known.nonce() == 0 && known.storeId() == null) {
      afterSeek = known;
    }
    long now = call.ports().wallMillis();
    AttemptMarker marker =
        AttemptMarker.decode(known.nonce(), known.resumeOffset(), now)
            .afterClaim(known.position() < call.log().endOffset(), now);
    return claim(known.generation(), known.resumeOffset(), marker)
        .thenApply(done -> load())
        .thenApply(offset -> new Start(offset, AttemptMarker.decode(known.nonce(), offset, now)));
  }

  private CompletableFuture<Void> claim(long replaces, long offset, AttemptMarker marker) {
    long encoded = marker.encode(offset, call.ports().nonce(), call.ports().wallMillis());
    sentNonce = encoded;
    ControlRun.Claim claim = ControlRun.Claim.keepingKeys(id, replaces, encoded);
    // An external store has one offset for each slice, so it needs all records in offset order.
    return append(call.store().isPresent() ? claim.droppingKeys() : claim)
        .thenAccept(
            outcome -> {
              generation = outcome.currentEpoch();
              storedMarker = new Start(offset, marker);
            });
  }

  /** Continues from the state that the claim has found, and returns the offset to read first. */
  private long load() {
    Subscribed claimed = call.log().positions().get(id);
    if (claimed == null || claimed.generation() != generation) {
      throw fenced();
    }
    committedOffset.set(claimed.position());
    keyCommits.load(claimed.keys(), call.nowNanos());
    keys.load(claimed.keys(), claimed.resumeOffset());
    return claimed.resumeOffset();
  }

  /** Loads the slice's stored progress. Must be called when {@link #acquire} has succeeded. */
  void onAcquired() {
    hold();
    confirmedOffset = Math.max(confirmedOffset, storedConfirmedOffset());
    oldSlices =
        new OldSlices(
            call.log().positions().marks().progressOf(call.group()), committedOffset.get());
    // A single slice and an external store need all records in offset order.
    if (!keys.isActive() && !oldSlices.isEmpty() && id.sliceCount() > 1 && call.store().isEmpty()) {
      long committed = committedOffset.get();
      int maxKeys = Math.max(KeyProgress.FEW_KEYS, call.log().maxWaitingKeys());
      keys.load(
          oldSlices.progressOf(id.sliceIndex(), id.sliceCount(), committed, maxKeys), committed);
    }
  }

  void hold() {
    isHeld = true;
  }

  /** Whether the record at the committed offset has been trimmed. */
  public boolean isTrimmed() {
    long offset = call.log().positions().positionOf(id);
    return offset >= 0 && offset < call.log().startOffset();
  }

  public boolean isHeld() {
    return isHeld;
  }

  OldSlices oldSlices() {
    return oldSlices;
  }

  /**
   * Whether the local view of the log shows that this claim has been fenced: the slice was claimed
   * again, or its subscription was moved by a seek or removed. Any thread may call this.
   */
  boolean isReplaced() {
    PositionTable table = call.log().positions();
    long ownerChanges = table.ownerChanges();
    SeenOwner seen = seenOwner;
    if (seen == null || !seen.table.equals(table) || seen.ownerChanges != ownerChanges) {
      Subscribed known = table.get(id);
      seen = new SeenOwner(table, ownerChanges, known == null ? NO_OWNER : known.generation());
      seenOwner = seen;
    }
    return seen.generation != generation;
  }

  /**
   * Whether a slice's stored state is from this owner, possibly from a write with an unknown
   * outcome.
   */
  boolean hasWritten(Subscribed stored) {
    return stored.generation() == generation || stored.nonce() == sentNonce;
  }

  /**
   * Returns the state that this owner inherited if it wrote {@code stored}, or else {@code stored}.
   */
  Subscribed before(Subscribed stored) {
    Subscribed first = inherited;
    return first != null && hasWritten(stored) ? first : stored;
  }

  /** The slice's stored state before this owner's first write. The claim must have been sent. */
  Subscribed inherited() {
    return Objects.requireNonNull(inherited);
  }

  CompletableFuture<ControlOutcome> commit(long offset) {
    return sendCommit(offset, UnaryOperator.identity());
  }

  /**
   * Commits an offset, allowing a delay of a few milliseconds to batch the commit with other
   * writes.
   */
  CompletableFuture<ControlOutcome> commitSoon(long offset) {
    return sendCommit(offset, ControlRun.Position::deferrable);
  }

  private CompletableFuture<ControlOutcome> sendCommit(
      long offset, UnaryOperator<ControlRun.Position> adjust) {
    // A dead letter commits ahead of the slice's position, and no later commit may undo that.
    keys.advanceTo(offset);
    KeyProgress progress = keys.progressAt(offset);
    ControlRun.Position commit =
        progress == null
            ? commitOf(offset)
            : new ControlRun.Position(id, generation, progress.oldest().orElseThrow().first());
    return keyCommits.send(adjust.apply(commit), progress, this::append, call.nowNanos());
  }

  /**
   * Builds the commit for an offset while no key waits. Omits the confirmed offset (how far the
   * consumer's database has committed) if the log already has it, so that the commit can use the
   * compact encoding.
   */
  private ControlRun.Position commitOf(long offset) {
    var commit = new ControlRun.Position(id, generation, Math.max(offset, keys.ahead()));
    long reached = Math.min(confirmedOffset, offset);
    return reached > storedConfirmedOffset() ? commit.confirming(reached) : commit;
  }

  private long storedConfirmedOffset() {
    Subscribed known = call.log().positions().get(id);
    return known == null ? ControlRun.UNTRACKED : known.confirmed();
  }

  /** Returns the generation of the seek that made this claim begin at an offset, or 0 if none. */
  long seekTo(long offset) {
    Subscribed moved = afterSeek;
    return moved != null && moved.position() == offset ? moved.generation() : 0;
  }

  long confirmedOffset() {
    return confirmedOffset;
  }

  /**
   * Advances the confirmed offset, if the consumer has an external store, after the handler has
   * returned for all records before {@code offset}. Called on the handler's thread.
   */
  void confirm(long offset) {
    if (call.store().isPresent()) {
      confirmedOffset = offset;
    }
  }

  /**
   * Whether the log has everything that the slice has handled when it is at an offset. A cursor
   * that has only moved between the waiting keys needs no commit.
   */
  boolean hasCommitted(long offset) {
    KeyProgress progress = keys.progressAt(offset);
    if (progress == null) {
      return Math.max(offset, keys.ahead()) <= committedOffset.get();
    }
    return keyCommits.hasCommitted(progress);
  }

  boolean hasStoredMarker(long offset, AttemptMarker marker) {
    return marker.equals(storedMarkerAt(offset));
  }

  AttemptMarker storedMarkerAt(long offset) {
    Start last = storedMarker;
    return last.offset == offset ? last.marker : AttemptMarker.NONE;
  }

  /** Commits an offset, and stores the attempt marker of the record at that offset. */
  CompletableFuture<?> storeMarker(long offset, AttemptMarker marker) {
    // Wait for the offset commit in flight. Storing an attempt marker claims the slice again, and
    // the new claim would fence that commit.
    CompletableFuture<?> before =
        commitInFlight == null ? CompletableFuture.completedFuture(null) : commitInFlight.then();
    // With waiting keys, only a new commit tells the next owner which offset the marker describes.
    CompletableFuture<?> reached =
        !keys.isActive() && hasCommitted(offset)
            ? before
            : CompletableFuture.allOf(before, commit(offset));
    return hasStoredMarker(offset, marker)
        ? reached
        : reached.thenCompose(done -> claim(generation, offset, marker));
  }

  CompletableFuture<Void> sendToDeadLetters(LogRecord record, Throwable cause) {
    return Objects.requireNonNull(deadLetters).move(record, cause, this::commit);
  }

  private CompletableFuture<ControlOutcome> append(ControlRun run) {
    if (isClosed) {
      return CompletableFuture.failedFuture(fenced());
    }
    return call.log()
        .append(run)
        .thenApply(
            outcome -> {
              if (!outcome.isDone()) {
                throw fenced();
              }
              if (run instanceof ControlRun.Position commit) {
                committedOffset.accumulateAndGet(commit.position(), Math::max);
              }
              return outcome;
            });
  }

  private SubscriptionFencedException fenced() {
    return new SubscriptionFencedException(call.group().toString());
  }

  boolean isClosed() {
    return isClosed;
  }

  /**
   * Prevents further writes for this slice. Writes in flight may still succeed; the slice's next
   * owner sees their results when it claims the slice.
   */
  void close() {
    isClosed = true;
    keys.close();
    Optional.ofNullable(deadLetters).ifPresent(DeadLetters::close);
  }
}
