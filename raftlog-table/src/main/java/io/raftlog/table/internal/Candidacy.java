package io.raftlog.table.internal;

import io.raftlog.AccessRefusedException;
import io.raftlog.Commands;
import io.raftlog.Failure;
import io.raftlog.NodeClosedException;
import io.raftlog.ReadOptions;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.table.internal.Command.Change;
import io.raftlog.table.internal.Outcome.Status;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One candidate's part in an election. Its driver calls {@link #step}, runs the application's task
 * for each {@link #lease}, and reports the task's end. Thread-safe; no method blocks.
 *
 * <ol>
 *   <li>The candidate reads the election ten times per lease, and notes when it first
 *       <i>received</i> each version.
 *   <li>If the election has no owner, or one version has lasted for the owner's lease, the
 *       candidate writes itself as the owner with compare-and-set. The new version is the term's
 *       token.
 *   <li>The owner repeats that write five times per lease. Its term lasts until 0.9 leases after it
 *       <i>sent</i> its last successful write. Others receive that version later and wait a whole
 *       lease, so terms do not overlap while clock rates differ by less than 10%.
 *   <li>A candidate that is the stored owner but runs no task clears the owner, so that the others
 *       need not wait.
 * </ol>
 *
 * <p>The table stores an election's owner and lease, but no expiry time, so a new candidate waits a
 * whole lease even if the owner died long ago. With an expiry by the log's timestamps, a leader
 * whose wall clock is ahead would end a term that its owner still considers valid.
 */
public final class Candidacy {
  private enum Action {
    READ,
    CLAIM,
    RENEW,
    RELEASE
  }

  private record Call(Action action, long sentNanos, CompletableFuture<Outcome> response) {}

  /** A version of the election, and when this candidate first received it. */
  private record Seen(long version, @Nullable Owner owner, long sinceNanos) {}

  private final String name;
  private final Owner self;
  private final Supplier<Commands> handles;
  private final LongSupplier nanoTime;
  private final Runnable wakeUp;
  private final ReentrantLock lock = new ReentrantLock();

  /** Bound to one log. It fails if that log is deleted or restored, which loses writes. */
  private @Nullable Commands handle;

  private @Nullable Call inFlight;
  private @Nullable Seen seen;

  /** The lease of the running task. It stays here after it has expired, until the task returns. */
  private @Nullable Lease lease;

  private long nextCallNanos;
  private long nextClaimNanos;

  /** Whether a claim was sent, and no later response has shown another owner or none. */
  private boolean mayBeOwner;

  /** When this candidate last sent a claim, or received a new version that names it as owner. */
  private long lastWriteNanos;

  private boolean isClosed;

  /** When this candidate was created; null once the table has responded or rejected a call. */
  private @Nullable Long startNanos;

  /** Why the last call failed; null if it succeeded. */
  private @Nullable String callFailure;

  /** Why this candidate's last term failed; null once any candidate leads again. */
  private @Nullable String termFailure;

  /**
   * Why the last claim failed; null after a successful claim, or once the cause is known to be
   * gone.
   */
  private @Nullable Throwable claimFailure;

  /**
   * Creates a candidate. Any thread may run {@code wakeUp}, which must schedule a {@link #step}.
   */
  public Candidacy(
      String name, Owner self, Supplier<Commands> handles, LongSupplier nanoTime, Runnable wakeUp) {
    this.name = Fields.checkKey("the election's name", name);
    this.self = self;
    this.handles = handles;
    this.nanoTime = nanoTime;
    this.wakeUp = wakeUp;
    this.nextCallNanos = nanoTime.getAsLong();
    this.nextClaimNanos = nextCallNanos;
    this.startNanos = nextCallNanos;
  }

  /** Handles a response and sends the next call. Returns the nanoseconds until the next step. */
  public long step() {
    lock.lock();
    try {
      Call call = inFlight;
      if (call != null && (call.response.isDone() || ageOf(call.sentNanos) >= self.leaseNanos())) {
        inFlight = null;
        finish(call);
      }
      if (inFlight == null && !isFinished()) {
        Action action = nextAction();
        boolean isUrgent =
            (action == Action.CLAIM || action == Action.RELEASE) && callFailure == null;
        if (isUrgent || ageOf(nextCallNanos) >= 0) {
          send(action);
        }
      }
      long delay =
          -ageOf(inFlight == null ? nextCallNanos : inFlight.sentNanos + self.leaseNanos());
      if (lease != null && lease.isValid()) {
        delay = Math.min(delay, -ageOf(lease.endNanos()));
      }
      return Math.max(1, delay);
    } finally {
      lock.unlock();
    }
  }

  private Action nextAction() {
    if (lease != null) {
      return lease.isValid() ? Action.RENEW : Action.READ;
    }
    if (seen == null || callFailure != null) {
      return Action.READ;
    }
    if (self.equals(seen.owner)) {
      return Action.RELEASE;
    }
    return !isClosed && liveOwner() == null && ageOf(nextClaimNanos) >= 0
        ? Action.CLAIM
        : Action.READ;
  }

  /** Returns the stored owner, or null if there is none or its lease has certainly expired. */
  private @Nullable Owner liveOwner() {
    return seen != null && seen.owner != null && ageOf(seen.sinceNanos) < seen.owner.leaseNanos()
        ? seen.owner
        : null;
  }

  private void send(Action action) {
    long sentNanos = nanoTime.getAsLong();
    nextCallNanos = sentNanos + self.leaseNanos() / 10;
    if (action == Action.CLAIM) {
      mayBeOwner = true;
      lastWriteNanos = sentNanos;
    }
    CompletableFuture<Outcome> response;
    try {
      handle = handle == null ? handles.get() : handle;
      response = action == Action.READ ? read(handle) : write(handle, action);
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    inFlight = new Call(action, sentNanos, response);
    var unused = response.whenComplete((outcome, thrown) -> wakeUp.run());
  }

  private CompletableFuture<Outcome> read(Commands log) {
    ReadOptions options =
        TableCalls.LINEARIZABLE.withTimeout(Duration.ofNanos(self.leaseNanos() / 2));
    return log.ask(
            TableMachine.ELECTION, Fields.encode(out -> Fields.writeText(name, out)), options)
        .thenApply(bytes -> Fields.decode(bytes, Row::read))
        .thenApply(row -> new Outcome(Status.APPLIED, row.version(), Owner.decode(row.value())));
  }

  /** Sends a compare-and-set. It needs no request id, because its outcome names the owner. */
  private CompletableFuture<Outcome> write(Commands log, Action action) {
    byte[] owner = action == Action.RELEASE ? Row.NO_VALUE : self.encode();
    long version = Objects.requireNonNull(seen).version;
    return log.submit(new Change(Command.Kind.SET_OWNER, name, version, owner).encode())
        .thenApply(answer -> Outcome.decode(answer.value()));
  }

  private void finish(Call call) {
    try {
      if (call.response.isDone()) {
        onOutcome(call, ModuleWaits.join(call.response));
      } else {
        onFailure(call, Failure.of(new TimeoutException("no response within the lease")));
      }
    } catch (RuntimeException e) {
      onFailure(call, Failure.of(e));
    }
  }

  private void onOutcome(Call call, Outcome outcome) {
    boolean isApplied = outcome.isAppliedOrThrow();
    callFailure = null;
    startNanos = null;
    mayBeOwner = self.equals(outcome.owner());
    if (seen == null || seen.version != outcome.version()) {
      seen = new Seen(outcome.version(), outcome.owner(), nanoTime.getAsLong());
      if (mayBeOwner) {
        lastWriteNanos = seen.sinceNanos;
      } else if (outcome.owner() != null) {
        termFailure = null;
        // Another candidate's write shows that the table works, but not that this one may write.
        claimFailure = claimFailure instanceof AccessRefusedException ? claimFailure : null;
      }
    }
    if (!mayBeOwner) {
      endTerm();
    }
    if (call.action == Action.RELEASE) {
      postponeClaim(self.leaseNanos() / 5);
    } else if (call.action != Action.READ && isApplied) {
      onOwned(call, outcome.version());
    } else if (call.action == Action.RENEW && mayBeOwner) {
      // An earlier renewal, whose response was lost, has changed the version. Others may have seen
      // that version before this call was sent, so renew again instead of extending the term.
      nextCallNanos = call.sentNanos;
    }
  }

  private void onOwned(Call call, long version) {
    claimFailure = null;
    long endNanos = call.sentNanos + self.leaseNanos() / 10 * 9;
    nextCallNanos = call.sentNanos + self.leaseNanos() / 5;
    if (ageOf(endNanos) >= 0) {
      termFailure = "a write took almost as long as the lease; use a longer lease";
    } else if (lease != null) {
      lease.extendTo(endNanos);
      termFailure = null;
    } else if (call.action == Action.CLAIM && !isClosed) {
      lease = new Lease(version, endNanos, nanoTime);
    }
  }

  private void onFailure(Call call, Failure failure) {
    callFailure =
        "cannot %s the election: %s"
            .formatted(call.action.name().toLowerCase(Locale.ROOT), failure.cause());
    if (call.action == Action.CLAIM) {
      claimFailure = failure.cause();
    }
    if (!TableCalls.isTemporary(failure)) {
      // The next handle may lead to a restored or recreated log, with unrelated versions.
      endTerm();
      handle = null;
      startNanos = null;
      seen = null;
      mayBeOwner = false;
    }
    isClosed |=
        failure.cause() instanceof NodeClosedException closed
            && closed.reason() == NodeClosedException.Reason.NODE_CLOSED;
  }

  /** Gives the other candidates time to claim the election first. */
  private void postponeClaim(long nanos) {
    nextClaimNanos = nanoTime.getAsLong() + Math.max(nanos, -ageOf(nextClaimNanos));
  }

  private void endTerm() {
    if (lease != null) {
      lease.end();
    }
  }

  private long ageOf(long nanos) {
    return nanoTime.getAsLong() - nanos;
  }

  /** Returns the lease for which the task must run, or null. It may already have expired. */
  public @Nullable Lease lease() {
    lock.lock();
    try {
      return lease;
    } finally {
      lock.unlock();
    }
  }

  /** Ends the term because its task has returned, or has failed with the given exception. */
  public void taskEnded(@Nullable Throwable failure) {
    lock.lock();
    try {
      endTerm();
      lease = null;
      termFailure = failure == null ? null : "the task failed: " + failure;
      postponeClaim(failure == null ? 0 : self.leaseNanos());
      wakeUp.run();
    } finally {
      lock.unlock();
    }
  }

  /** Ends the term, and stops claiming. The driver continues until {@link #isFinished}. */
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      endTerm();
      wakeUp.run();
    } finally {
      lock.unlock();
    }
  }

  public boolean isClosed() {
    lock.lock();
    try {
      return isClosed;
    } finally {
      lock.unlock();
    }
  }

  /** Whether the candidate is closed, its task has returned, and it has nothing left to release. */
  public boolean isFinished() {
    lock.lock();
    try {
      return isClosed && lease == null && !mayBeOwner;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns for how much longer a release would let another candidate take over sooner. That time
   * ends when the last lease that this candidate has written expires. If there is nothing to
   * release, returns a whole lease, because the driver is then about to finish.
   */
  public long releaseMattersNanos() {
    lock.lock();
    try {
      return self.leaseNanos() - (mayBeOwner ? ageOf(lastWriteNanos) : 0);
    } finally {
      lock.unlock();
    }
  }

  /** See {@code Election.leader}. */
  public Optional<String> leader() {
    lock.lock();
    try {
      if (lease != null && lease.isValid()) {
        return Optional.of(self.instance());
      }
      return Optional.ofNullable(liveOwner())
          .filter(owner -> !isClosed && !owner.equals(self))
          .map(Owner::instance);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether the table's members may still be starting: this candidate is less than a minute old,
   * and has had no response yet.
   */
  public boolean isStarting() {
    lock.lock();
    try {
      return startNanos != null && ageOf(startNanos) < TimeUnit.MINUTES.toNanos(1);
    } finally {
      lock.unlock();
    }
  }

  /** See {@code Election.problem}. */
  public Optional<String> problem() {
    lock.lock();
    try {
      if (isClosed) {
        return Optional.of("the election, or its member or client, is closed");
      }
      if (callFailure != null) {
        return Optional.of(callFailure);
      }
      if (inFlight != null && ageOf(inFlight.sentNanos) >= self.leaseNanos() / 2) {
        return Optional.of(
            "the table does not respond; check that this instance reaches a majority of the members, that they host the table, and that no callback of a raftlog future blocks");
      }
      if (lease != null && !lease.isValid()) {
        return Optional.of(
            "the lease could not be renewed in time; this instance becomes a candidate again when its task has returned");
      }
      return Optional.ofNullable(
          claimFailure == null ? termFailure : "cannot claim the election: " + claimFailure);
    } finally {
      lock.unlock();
    }
  }
}
