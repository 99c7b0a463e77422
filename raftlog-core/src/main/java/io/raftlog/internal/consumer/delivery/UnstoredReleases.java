package io.raftlog.internal.consumer.delivery;

import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.failures.AttemptMarker;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.Subscribed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers the state in which a consumer released each slice, if it could not store that state in
 * the log. Used only by the serial tasks of its {@code GroupConsumer}.
 *
 * <p>Otherwise outages could send a record to the dead-letter log without any handler call:
 *
 * <ol>
 *   <li>The consumer writes the attempt marker that precedes a call with a suspect record.
 *   <li>An outage delays the write, and the consumer releases the slice without making the call.
 *   <li>The marker is committed after the outage, and the next claim reads it as a crash.
 * </ol>
 *
 * <p>The consumer replaces such a marker as soon as it sees the marker in the log, and disregards
 * the marker if it claims the slice again. If another consumer claims the slice first, the attempt
 * counts: that consumer finds the same log as if the call had begun and frozen the process.
 *
 * <p>A record that does crash the process is still found, because this memory ends with the
 * process. A slice that was lost during a call is not remembered, because its record may freeze
 * each instance in turn, for example by filling the heap.
 */
final class UnstoredReleases {
  /** Bounds {@link Release#laterClaims}. A marker that needs a dropped claim counts as a crash. */
  private static final int MAX_LATER_CLAIMS = 16;

  private static final class Release {
    final SliceClaim claim;
    final long offset;
    final AttemptMarker marker;

    /**
     * This consumer's claims of the slice since the release, newest first. A claim passes the
     * marker on, and may be committed although it has failed.
     */
    final Deque<SliceClaim> laterClaims = new ArrayDeque<>();

    /** The last write that was to replace the stored marker. */
    CompletableFuture<?> correction = CompletableFuture.completedFuture(null);

    Release(Slice slice, AttemptMarker marker) {
      this.claim = slice.claim;
      this.offset = slice.position();
      this.marker = marker;
    }

    /** Whether no other consumer has claimed the slice between the release and a stored state. */
    boolean isOriginOf(Subscribed stored) {
      Subscribed origin = stored;
      for (SliceClaim later : laterClaims) {
        origin = later.before(origin);
      }
      return claim.hasWritten(origin);
    }

    /**
     * Returns the stored marker, unless it reports an unfinished call with a record that this
     * consumer had reached.
     */
    AttemptMarker correct(long storedOffset, AttemptMarker stored) {
      if (offset < storedOffset || stored.kind() != AttemptMarker.Kind.CALLING) {
        return stored;
      }
      // A later offset means that the record was handled, and only its commit was lost.
      return offset == storedOffset ? marker : AttemptMarker.NONE;
    }
  }

  private final ConsumeCall call;
  private final Map<SubscriptionId, Release> bySlice = new LinkedHashMap<>();

  UnstoredReleases(ConsumeCall call) {
    this.call = call;
  }

  /** Remembers the marker that a claimed slice should have stored at its position. */
  void remember(Slice slice, AttemptMarker marker) {
    if (!slice.wasLostDuringCall) {
      bySlice.put(slice.claim.id, new Release(slice, marker));
    }
  }

  /** Must be called before a slice is claimed. */
  void beforeClaim(Slice slice) {
    Release release = bySlice.get(slice.claim.id);
    if (release != null) {
      release.laterClaims.addFirst(slice.claim);
      if (release.laterClaims.size() > MAX_LATER_CLAIMS) {
        release.laterClaims.removeLast();
      }
    }
  }

  /**
   * Replaces this consumer's markers that report an attempt which must not count. Each write names
   * the generation of its marker, so it cannot fence a later owner.
   */
  void storeCorrections() {
    for (Release release : bySlice.values()) {
      Subscribed known = call.log().positions().get(release.claim.id);
      if (known == null || !release.claim.hasWritten(known) || !release.correction.isDone()) {
        continue;
      }
      long now = call.ports().wallMillis();
      AttemptMarker stored = AttemptMarker.decode(known.nonce(), known.resumeOffset(), now);
      AttemptMarker corrected = release.correct(known.resumeOffset(), stored);
      if (!corrected.equals(stored)) {
        long nonce = corrected.encode(known.resumeOffset(), call.ports().nonce(), now);
        release.correction =
            call.log()
                .append(ControlRun.Claim.keepingKeys(release.claim.id, known.generation(), nonce));
      }
    }
  }

  /**
   * Returns the marker from which a newly claimed slice continues, and forgets the slice's last
   * release. Another consumer's marker stays as it is, because it may report a real crash.
   */
  AttemptMarker correct(Slice slice, AttemptMarker stored) {
    Release release = bySlice.remove(slice.claim.id);
    return release != null && release.isOriginOf(slice.claim.inherited())
        ? release.correct(slice.position(), stored)
        : stored;
  }
}
