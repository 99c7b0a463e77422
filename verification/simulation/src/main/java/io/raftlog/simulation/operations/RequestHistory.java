package io.raftlog.simulation.operations;

import io.raftlog.Failure;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes calls of {@code Events.appendRequest}, and later compares their outcomes with the log. */
final class RequestHistory {
  /** Holds the number of the call that stored a record. A retry may differ in this header. */
  private static final String CALL_HEADER = "traceparent";

  /** How many of the latest calls may be retried. */
  private static final int RETRIED_CALLS = 8;

  private record Request(String id, @Nullable String key) {}

  private record Call(
      Request request, String body, Instance instance, CompletableFuture<Long> result) {
    @Override
    public String toString() {
      return request + " with body " + body + " on " + instance.id();
    }
  }

  private final World world;
  private final SeededRandom random;
  private final List<String> keys;
  private final List<Call> calls = new ArrayList<>();

  RequestHistory(World world, List<String> keys) {
    this.world = world;
    this.random = world.newRandom();
    this.keys = keys;
  }

  /** Sends one request, or a burst that forms a batch and may repeat its own requests. */
  void sendSome(Instance instance) {
    for (long left = random.chance(0.85) ? 1 : random.between(4, 10); left > 0; left--) {
      sendAny(instance);
    }
  }

  /** Sends a new request, or retries a recent request, sometimes with another body. */
  private void sendAny(Instance instance) {
    if (calls.isEmpty() || random.chance(0.6)) {
      var unused = sendNew(instance);
    } else {
      Call earlier =
          random.pick(calls.subList(Math.max(0, calls.size() - RETRIED_CALLS), calls.size()));
      var unused = send(instance, earlier.request, random.chance(0.8) ? earlier.body : "changed");
    }
  }

  CompletableFuture<Long> sendNew(Instance instance) {
    String id = "r" + calls.size();
    return send(instance, new Request(id, random.chance(0.5) ? null : random.pick(keys)), id);
  }

  private CompletableFuture<Long> send(Instance instance, Request request, String body) {
    Message message = Message.ofText(body).withTextHeader(CALL_HEADER, "" + calls.size());
    String key = request.key;
    instance.trace("call", request + " " + body);
    CompletableFuture<Long> result =
        instance
            .events(EventStore.LOG)
            .appendRequest(request.id, key == null ? message : message.withTextKey(key));
    // Without a callback, the instance's close would report a failed request as unchecked.
    var unused = result.exceptionally(thrown -> -1L);
    calls.add(new Call(request, body, instance, result));
    return result;
  }

  boolean haveCallsEnded() {
    return calls.stream().allMatch(call -> call.result.isDone() || !call.instance.isAlive());
  }

  /** Checks every call against a complete copy of the log. */
  void check(EventLog log) {
    Map<Long, Call> origins = new HashMap<>();
    Map<Request, Long> lastOffsets = new HashMap<>();
    for (LogRecord record : log.records()) {
      Optional<Header> number = record.header(CALL_HEADER);
      if (number.isEmpty()) {
        continue;
      }
      Call call = calls.get(Integer.parseInt(number.get().text()));
      Supplier<String> seen = () -> call + " is stored at offset " + record.offset();
      String key = Objects.requireNonNullElse(call.request.key, call.request.id);
      Violation.unless(
          record.text().equals(call.body)
              && StandardCharsets.UTF_8.encode(key).equals(record.key()),
          "SuccessesAreStored",
          () -> seen.get() + " with other content");
      Violation.unless(
          !origins.containsValue(call),
          "OneCallStoresOneRecord",
          () -> seen.get() + " for the second time");
      origins.put(record.offset(), call);
      Long earlier = lastOffsets.put(call.request, record.offset());
      Violation.unless(
          earlier == null || earlier < log.trimLimitAt(record.offset()),
          "EventsAreStoredOnce",
          () -> seen.get() + ", although its id was retained at offset " + earlier);
    }
    for (Call call : calls) {
      Throwable failure = Futures.failureOf(call.result);
      if (failure != null) {
        checkFailure(call, Futures.cause(failure), origins);
      } else if (call.result.isDone()) {
        checkSuccess(call, origins.get(call.result.join()));
      }
    }
  }

  private void checkSuccess(Call call, @Nullable Call origin) {
    Violation.unless(
        origin != null && origin.request.equals(call.request) && origin.body.equals(call.body),
        "SuccessesAreStored",
        () -> call + " returned offset " + call.result.join() + ", which holds " + origin);
    world.counters.add(
        call.instance instanceof ClientProcess ? "requests.byClients" : "requests.byMembers");
    if (!call.equals(origin)) {
      world.counters.add("requests.deduplicated");
    }
  }

  private void checkFailure(Call call, Throwable cause, Map<Long, Call> origins) {
    world.counters.add("requests.failed." + cause.getClass().getSimpleName());
    Supplier<String> seen = () -> call + " failed with " + cause;
    Violation.unless(
        Failure.of(cause).effect() != Failure.Effect.NONE || !origins.containsValue(call),
        "RefusedEventsAreAbsent",
        seen);
    if (cause instanceof SequenceReusedException reused) {
      Call origin = origins.get(reused.offset());
      Violation.unless(
          origin != null && origin.request.equals(call.request) && !origin.body.equals(call.body),
          "RetriesKeepTheirSuccess",
          seen);
    } else {
      Violation.unless(Failure.of(cause).retry() != Failure.Retry.NEVER, "FailsAsDocumented", seen);
    }
  }
}
