package io.raftlog.admin.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.ModuleWaits;
import java.io.InterruptedIOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parameters and the deadline of an operator's request, without anything of HTTP. Owned by the
 * request's thread. The class is not final, so that tests can make a wait fail.
 */
public class AdminCall {
  private static final long DEFAULT_TIMEOUT_MILLIS = 10_000;

  private final Map<String, String> parameters;
  private final Map<String, String> used = new ConcurrentSkipListMap<>();
  private final Duration timeout;
  private final long startNanos = System.nanoTime();
  private @Nullable CompletableFuture<?> continuation;

  public AdminCall(Map<String, String> parameters) {
    this.parameters = Map.copyOf(parameters);
    timeout =
        Duration.ofMillis(
            number("timeoutMillis", 1, Protocol.MAX_TIMEOUT_MILLIS).orElse(DEFAULT_TIMEOUT_MILLIS));
  }

  public final Optional<String> optional(String name) {
    String value = parameters.get(name);
    if (value != null) {
      used.put(name, value);
    }
    return Optional.ofNullable(value);
  }

  /**
   * Returns the parameters that have been read, as a query string, or null if there are none. Any
   * other parameter may be a token that a script or proxy has added.
   */
  public final @Nullable String usedQuery() {
    return used.isEmpty()
        ? null
        : used.entrySet().stream()
            .map(each -> each.getKey() + "=" + URLEncoder.encode(each.getValue(), UTF_8))
            .collect(Collectors.joining("&"));
  }

  public final String required(String name) {
    return optional(name)
        .orElseThrow(() -> new IllegalArgumentException("parameter %s is missing".formatted(name)));
  }

  public boolean flag(String name) {
    String value = optional(name).orElse("false");
    if (!value.equals("true") && !value.equals("false")) {
      throw new IllegalArgumentException(
          "%s must be true or false, but was %s".formatted(name, value));
    }
    return value.equals("true");
  }

  /** Returns an optional numeric parameter, which must lie within the inclusive bounds. */
  public final Optional<Long> number(String name, long min, long max) {
    try {
      Optional<Long> number = optional(name).map(Long::valueOf);
      if (number.isEmpty() || (number.get() >= min && number.get() <= max)) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Continue to the exception below, which also covers numbers that are out of range.
    }
    throw new IllegalArgumentException(
        "%s must be a number from %s to %s, but was %s".formatted(name, min, max, required(name)));
  }

  /** The maximum number of records in the response. */
  public int limit() {
    return number("limit", 1, Protocol.MAX_RECORDS).orElse(100L).intValue();
  }

  /**
   * The number of bytes to which each key, header value and payload of the response is shortened.
   */
  public int maxValueBytes() {
    return number("shorten", 0, Integer.MAX_VALUE).map(Long::intValue).orElse(Integer.MAX_VALUE);
  }

  /**
   * Returns a log's end offset. Unless the request is {@code local}, waits until the replica has
   * caught up with the leader.
   */
  public long endOffset(RaftLog log) throws InterruptedIOException {
    return await(log.endOffset(flag("local") ? Consistency.LOCAL : Consistency.LINEARIZABLE));
  }

  public long offset(String name) {
    var unused = required(name);
    return number(name, 0, Long.MAX_VALUE).orElseThrow();
  }

  /** Tells the audit log that the requested change may continue after the response. */
  public void continueAs(CompletableFuture<?> change) {
    continuation = change;
  }

  /** The change that was passed to {@link #continueAs}, or null. */
  public @Nullable CompletableFuture<?> continuation() {
    return continuation;
  }

  /** The time until the deadline; always positive. */
  public Duration remaining() {
    return Duration.ofNanos(Math.max(1, timeout.toNanos() - (System.nanoTime() - startNanos)));
  }

  /**
   * Waits for a call that changes no data, until the request's deadline. A timeout is reported as
   * {@code UNAVAILABLE}.
   */
  public <T> T await(CompletableFuture<T> call) throws InterruptedIOException {
    return await(call, Problem.Kind.UNAVAILABLE);
  }

  private <T> T await(CompletableFuture<T> call, Problem.Kind whenLate)
      throws InterruptedIOException {
    try {
      return ModuleWaits.get(call, remaining().toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new CompletionException(e.getCause());
    } catch (TimeoutException e) {
      throw new ProblemException(
          whenLate,
          "no response from the cluster within %s ms; check `raftlog status`"
              .formatted(timeout.toMillis()));
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Waits for a read from the disk until the request's deadline, and then cancels the read. */
  public <T> T awaitRead(CompletableFuture<T> read) throws InterruptedIOException {
    try {
      return await(read);
    } finally {
      read.cancel(false);
    }
  }

  /**
   * Waits for a call that changes data, until the request's deadline. A timeout is reported as
   * {@code OUTCOME_UNKNOWN}, because the change may still take effect.
   */
  public <T> T awaitChange(CompletableFuture<T> call) throws InterruptedIOException {
    return await(call, Problem.Kind.OUTCOME_UNKNOWN);
  }

  public static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("the request was interrupted");
  }
}
