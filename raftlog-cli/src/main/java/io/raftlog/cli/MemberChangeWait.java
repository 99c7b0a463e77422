package io.raftlog.cli;

import io.raftlog.admin.internal.protocol.MembersView;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.admin.internal.protocol.Route;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a membership change that an endpoint has accepted. Owned by the main thread.
 *
 * <p>Only the member that accepted the change knows its ticket. Behind a load balancer, a poll may
 * reach another member, or never reach that member again because the change removes it. The wait
 * therefore continues while any member reports a change in progress. If neither the ticket nor a
 * change is found for a whole request timeout, the member list decides. The request is never
 * repeated, because that would restart a cancelled change.
 */
final class MemberChangeWait {
  /** The polls in a row that miss the ticket before a pause; enough for one round robin. */
  private static final int MAX_MISSES = 8;

  private static final long PAUSE_MILLIS = 250;

  private final Endpoint endpoint;
  private final Terminal terminal;
  private final Duration timeout;
  private final Predicate<List<MembersView.Member>> isGoal;

  /** When a member last knew the ticket, or reported a change in progress. */
  private long lastSeenNanos;

  /** Whether all member lists since then show the goal; null if none has arrived. */
  private @Nullable Boolean showsGoal;

  MemberChangeWait(
      Endpoint endpoint,
      Terminal terminal,
      Duration timeout,
      Predicate<List<MembersView.Member>> isGoal) {
    this.endpoint = endpoint;
    this.terminal = terminal;
    this.timeout = timeout;
    this.isGoal = isGoal;
  }

  /** Returns when the change is done. Fails if it has failed, or if its outcome is unknown. */
  MembersView.Progress await(MembersView.Progress first, @Nullable Duration maxWait) {
    long startNanos = System.nanoTime();
    markSeen();
    MembersView.Progress progress = first;
    while (!progress.done()) {
      String state = queryState();
      if (maxWait != null && System.nanoTime() - startNanos >= maxWait.toNanos()) {
        throw unfinished(state);
      }
      terminal.progress(state);
      boolean isLastPoll = System.nanoTime() - lastSeenNanos >= timeout.toNanos();
      try {
        progress = poll(first.ticket());
        markSeen();
      } catch (Failure e) {
        if (e.exit != Exit.UNAVAILABLE && !isUnknownTicket(e)) {
          throw e.exit == Exit.FAILED ? e : unfinished(Failure.describe(e));
        }
        if (!isLastPoll) {
          pause();
        } else if (Boolean.TRUE.equals(showsGoal)) {
          return new MembersView.Progress(first.ticket(), true);
        } else {
          throw unfinished(Failure.describe(e));
        }
      }
    }
    return progress;
  }

  private MembersView.Progress poll(String ticket) {
    for (int attempt = 1; ; attempt++) {
      try {
        return endpoint.call(Endpoint.Query.of(Route.POLL_MEMBER_CHANGE).with("ticket", ticket));
      } catch (Failure e) {
        if (attempt == MAX_MISSES || !isUnknownTicket(e)) {
          throw e;
        }
      }
    }
  }

  private static boolean isUnknownTicket(Failure e) {
    return Failure.describe(e).startsWith(Protocol.UNKNOWN_TICKET);
  }

  /** Queries the members, records what they show, and returns a line of progress. */
  private String queryState() {
    MembersView view;
    try {
      view = endpoint.call(Endpoint.Query.of(Route.MEMBERS));
    } catch (Failure e) {
      // Show the failure as the current state, and keep waiting. A node that is removing itself may
      // fail this query, but still reports the outcome of the change.
      return Failure.describe(e);
    }
    MembersView.Change change = view.change();
    if (change != null) {
      markSeen();
      return describe(change);
    }
    showsGoal = !Boolean.FALSE.equals(showsGoal) && isGoal.test(view.members());
    return "waiting for the members to confirm";
  }

  private void markSeen() {
    lastSeenNanos = System.nanoTime();
    showsGoal = null;
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unfinished("interrupted");
    }
  }

  private static Failure unfinished(String reason) {
    return new Failure(
        Exit.OUTCOME_UNKNOWN, reason + ". The change may still complete; see `raftlog members`");
  }

  static String describe(MembersView.Change change) {
    return change.phase().name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + (change.joining().isEmpty() ? "" : ", joining " + change.joining())
        + (change.leaving().isEmpty() ? "" : ", leaving " + change.leaving())
        + (change.waitingFor() == null ? "" : ": " + change.waitingFor());
  }
}
