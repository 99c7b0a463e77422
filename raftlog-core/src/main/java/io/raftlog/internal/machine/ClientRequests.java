package io.raftlog.internal.machine;

import io.raftlog.Answer;
import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.StateOptions;
import io.raftlog.internal.shared.QuotaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits how much of the {@link RequestTable}, which deduplicates retried commands, each
 * authenticated principal may fill through this member. Any thread may submit; the apply thread
 * calls {@link #applied}.
 *
 * <p>Clients together may fill 75% of the table. One principal may use half of what remains of that
 * 75% after subtracting the request ids of all other callers. Some capacity therefore remains even
 * if a principal fills its share on several members.
 *
 * <p>If a principal's share is full, its request is rejected before the append. That check cannot
 * be exact, because the sizes of pending results are not known yet. Each request therefore also
 * carries the share's limit, which the table enforces when it applies the request.
 */
final class ClientRequests {
  /**
   * The interval at which one request is appended although its principal's share is full. Request
   * ids expire only when a record is applied, so an idle log would otherwise never free the share.
   */
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MachineLog log;
  private final RequestCapacity capacity;
  private final Submissions submissions;

  /** The principal of each pending request, by id. */
  private final Map<RequestId, String> principals = new ConcurrentHashMap<>();

  /** The number of pending requests of each principal. */
  private final Map<String, Integer> unanswered = new ConcurrentHashMap<>();

  /** When a client's request was last applied. */
  private volatile long appliedNanos;

  ClientRequests(MachineLog log, RequestCapacity capacity, Submissions submissions) {
    this.log = log;
    this.capacity = capacity;
    this.submissions = submissions;
    this.appliedNanos = log.ports.nowNanos() - RECHECK_NANOS;
  }

  /**
   * Submits a client's request, subject to its principal's share of the request-id table.
   *
   * @param table the request-id table, or null while the state is not ready, in which case only the
   *     limit for all clients applies
   * @throws BackpressureException when the id is new and the share is full
   */
  CompletableFuture<Answer> submit(
      String principal, RequestId id, byte[] command, @Nullable RequestTable table) {
    StateOptions ofAll = ofAllClients();
    if (table == null) {
      return send(principal, id, command, ofAll);
    }
    // Check for pending requests before reading the usage. If none is pending, the usage then
    // includes all of the principal's earlier requests.
    boolean isAlone = !unanswered.containsKey(principal);
    RequestTable.Usage usage = table.usage(principal);
    StateOptions share =
        ofAll
            .withMaxRequests(
                (int) shareEnd(ofAll.maxRequests(), usage.all().requests(), usage.own().requests()))
            .withMaxRequestBytes(
                shareEnd(ofAll.maxRequestBytes(), usage.all().bytes(), usage.own().bytes()));
    if (!isFull(usage, share)) {
      // If the principal has no other request pending, use only the limit for all clients. A single
      // request can exceed the share by at most one result, whatever other principals add
      // meanwhile.
      return send(principal, id, command, isAlone ? ofAll : share);
    }
    if (principals.containsKey(id) || table.knows(id)) {
      return send(principal, id, command, share);
    }
    if (log.ports.nowNanos() - appliedNanos < RECHECK_NANOS) {
      throw rejection(principal, usage);
    }
    // Append one request so that old ids can expire. If a request is already in flight, return a
    // failed future instead of throwing: the client endpoint then throttles the call, and retries
    // it after that request has been applied.
    return principals.isEmpty()
        ? send(principal, id, command, share)
        : CompletableFuture.failedFuture(rejection(principal, usage));
  }

  List<QuotaStatus> quotas(String principal, RequestTable.Usage usage) {
    StateOptions ofAll = ofAllClients();
    return List.of(
        quota(
            "request-ids",
            principal,
            ofAll.maxRequests(),
            usage.all().requests(),
            usage.own().requests()),
        quota(
            "request-bytes",
            principal,
            ofAll.maxRequestBytes(),
            usage.all().bytes(),
            usage.own().bytes()));
  }

  private static QuotaStatus quota(String name, String principal, long max, long used, long own) {
    long limit = Math.max(0, shareEnd(max, used, own) - (used - own));
    return new QuotaStatus(name, Optional.of(principal), own, limit);
  }

  private StateOptions ofAllClients() {
    StateOptions all = capacity.limits();
    return all.withMaxRequests(all.maxRequests() - all.maxRequests() / 4)
        .withMaxRequestBytes(all.maxRequestBytes() - all.maxRequestBytes() / 4);
  }

  /**
   * Returns the total table size at which a principal's share is full. At that size, the principal
   * has used half of the capacity that all other ids leave unused.
   */
  private static long shareEnd(long max, long used, long own) {
    return max - Math.max(0, max - (used - own)) / 2;
  }

  private static boolean isFull(RequestTable.Usage usage, StateOptions limits) {
    return usage.all().requests() >= limits.maxRequests()
        || usage.all().bytes() >= limits.maxRequestBytes();
  }

  private CompletableFuture<Answer> send(
      String principal, RequestId id, byte[] command, StateOptions limits) {
    boolean isFirst = principals.putIfAbsent(id, principal) == null;
    unanswered.merge(principal, 1, Integer::sum);
    Runnable ended =
        () -> {
          if (isFirst) {
            principals.remove(id);
          }
          unanswered.computeIfPresent(principal, (name, count) -> count == 1 ? null : count - 1);
        };
    try {
      CompletableFuture<Answer> call = submissions.submit(Request.encode(id, command, limits));
      CompletableFuture<Answer> counted = call.whenComplete((answer, thrown) -> ended.run());
      // If the call has already failed, return its own future. The derived future wraps the
      // rejection in a CompletionException, which the client endpoint would not recognize.
      return counted.isDone() ? call : counted;
    } catch (RuntimeException | OutOfMemoryError e) {
      ended.run();
      throw e;
    }
  }

  /**
   * Charges an applied command's request id to its principal's share, if the command was submitted
   * through this member. Returns the outcome for the submitter, which is a quota rejection if the
   * table has not accepted the id.
   */
  Outcome applied(LogRecord command, Outcome outcome, @Nullable RequestTable table) {
    Request request = principals.isEmpty() ? null : Request.of(command);
    String principal = request == null ? null : principals.get(request.id());
    if (table == null || request == null || principal == null) {
      return outcome;
    }
    appliedNanos = log.ports.nowNanos();
    if (table.knows(request.id())) {
      table.charge(request.id(), command.offset(), principal);
      return outcome;
    }
    RequestTable.Usage usage = table.usage(principal);
    return Outcome.rejected(() -> rejection(principal, usage));
  }

  private BackpressureException rejection(String principal, RequestTable.Usage usage) {
    StateOptions ofAll = ofAllClients();
    return new BackpressureException(
        log.message(
            "request id quota exceeded: the share of %s is full. The principal stores %s ids (%s bytes) through this member. Clients together may store %s ids (%s bytes), and one principal may use half of the part that others leave unused. The command was not applied. Retry when ids have expired, or raise maxRequests and maxRequestBytes in StateOptions"
                .formatted(
                    isFull(usage, ofAll) ? "all clients" : "principal \"" + principal + "\"",
                    usage.own().requests(),
                    usage.own().bytes(),
                    ofAll.maxRequests(),
                    ofAll.maxRequestBytes())));
  }
}
