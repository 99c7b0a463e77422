package io.raftlog.simulation.operations;

import io.raftlog.Events;
import io.raftlog.Message;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.SequenceReusedException;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import io.raftlog.simulation.operations.EventHistory.Append;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one request after another, as an application does: reads its keys, appends, and retries on
 * any instance until the append is decided. It also abandons, duplicates and repeats calls.
 */
final class EventWriter {
  /**
   * What the writers of one log share.
   *
   * @param instances the members and clients that can make a call now
   * @param mayBegin whether new requests may begin
   * @param versions the newest version that any writer has learned for each key
   */
  record Shared(
      EventHistory history,
      List<String> keys,
      Supplier<List<Instance>> instances,
      BooleanSupplier mayBegin,
      Map<String, Long> versions) {}

  private static final long TIMEOUT_NANOS = 1_500 * Site.MILLI;
  private static final int MAX_CONFLICTS = 3;

  private final World world;
  private final SeededRandom random;
  private final Shared shared;
  private final EventHistory history;
  private final String name;
  private final long pauseNanos;

  /** The versions that this writer has read. They may be out of date. */
  private final Map<String, Long> ownVersions = new HashMap<>();

  private int requests;
  private boolean isDone;
  private boolean isStopped;

  EventWriter(World world, Shared shared, String name, long pauseNanos) {
    this.world = world;
    this.random = world.newRandom();
    this.shared = shared;
    this.history = shared.history;
    this.name = name;
    this.pauseNanos = pauseNanos;
  }

  /** Whether the last request has been decided. */
  boolean isDone() {
    return isDone;
  }

  /** Gives up the current request, because its log was deleted. */
  void stop() {
    isStopped = true;
  }

  String currentId() {
    return name + "-" + requests;
  }

  /** Begins the next request after a pause. */
  void next() {
    after(random.exponential(pauseNanos), this::begin);
  }

  private void begin() {
    if (!shared.mayBegin.getAsBoolean()) {
      isDone = true;
      return;
    }
    requests++;
    SortedMap<String, Long> versions = new TreeMap<>();
    List<Message> events = new ArrayList<>();
    for (long count = random.logUniform(1, 4); count > 0; count--) {
      String key = versions.isEmpty() || random.chance(0.6) ? anyKey() : versions.lastKey();
      versions.put(key, knownVersion(key));
      events.add(EventLog.event(currentId(), events.size(), key));
    }
    boolean isGuess = random.chance(0.03);
    if (isGuess) {
      versions.merge(versions.firstKey(), random.between(1, 3), Long::sum);
    }
    Append append = new Append(currentId(), versions, events, isGuess);
    if (isGuess || random.chance(0.5)) {
      decide(append, new ArrayList<>());
    } else {
      readAndDecide(append, new ArrayList<>());
    }
  }

  private String anyKey() {
    return random.pick(shared.keys);
  }

  private long knownVersion(String key) {
    return shared.versions.getOrDefault(key, 0L);
  }

  private void readAndDecide(Append append, List<Append> tried) {
    SortedMap<String, Long> versions = new TreeMap<>();
    for (String key : append.versions().keySet()) {
      read(
          key,
          random.chance(0.05) ? 0 : ownVersions.getOrDefault(key, 0L),
          version -> {
            versions.put(key, version);
            if (versions.size() == append.versions().size()) {
              decide(new Append(append.id(), versions, append.events(), false), tried);
            }
          });
    }
  }

  private void read(String key, long afterVersion, Consumer<Long> then) {
    call(
        instance -> history.read(instance, key, afterVersion),
        (version, failure) -> {
          if (version != null) {
            ownVersions.put(key, version);
            shared.versions.merge(key, version, Math::max);
            then.accept(version);
          } else if (failure instanceof OffsetTrimmedException trimmed) {
            read(key, trimmed.startOffset(), then);
          } else {
            afterBackoff(() -> read(key, afterVersion, then));
          }
        });
  }

  /** Retries an append until it is decided. {@code tried} has the request's earlier conflicts. */
  private void decide(Append append, List<Append> tried) {
    if (random.chance(0.2)) {
      send(random.chance(0.8) ? append : reversed(append));
    }
    call(
        instance -> history.append(instance, append),
        (result, failure) -> {
          if (result != null && result.isAppended()) {
            tried.add(append);
            onSuccess(append, result, tried);
          } else if (result != null || failure instanceof OffsetTrimmedException) {
            tried.add(append);
            if (tried.size() < MAX_CONFLICTS) {
              readAndDecide(append, tried);
            } else {
              lookUp(append);
              next();
            }
          } else if (failure instanceof SequenceReusedException
              || failure instanceof IllegalArgumentException) {
            next();
          } else {
            afterBackoff(() -> decide(append, tried));
          }
        });
  }

  /** Sometimes repeats a request immediately, while other members may not have its events yet. */
  private void onSuccess(Append append, Events.Result result, List<Append> tried) {
    SortedMap<String, Long> versions = new TreeMap<>();
    append.versions().keySet().forEach(key -> versions.put(key, result.version(key)));
    versions.forEach((key, version) -> shared.versions.merge(key, version, Math::max));
    Append later = new Append(append.id(), versions, append.events(), false);
    if (tried.size() > 1 || random.chance(0.1)) {
      send(tried.get(0));
    }
    switch (random.nextInt(10)) {
      case 0 -> send(later);
      case 1 -> send(reversed(later));
      case 2 -> send(withAnotherKey(later));
      case 3, 4, 5 -> lookUp(append);
      default -> {}
    }
    next();
  }

  private static Append reversed(Append append) {
    List<Message> events = new ArrayList<>(append.events());
    Collections.reverse(events);
    return new Append(append.id(), append.versions(), events, append.isGuess());
  }

  private Append withAnotherKey(Append append) {
    String key = anyKey();
    SortedMap<String, Long> versions = new TreeMap<>(append.versions());
    versions.putIfAbsent(key, knownVersion(key));
    List<Message> events = new ArrayList<>(append.events());
    events.add(0, EventLog.event(append.id(), events.size(), key));
    return new Append(append.id(), versions, events, false);
  }

  private void lookUp(Append append) {
    String key = random.chance(0.8) ? append.versions().lastKey() : anyKey();
    if (random.chance(0.5)) {
      call(instance -> history.last(instance, key), (found, failure) -> {});
    } else {
      call(instance -> history.find(instance, append.id(), key), (found, failure) -> {});
    }
  }

  /** Makes a call without waiting for its outcome. The history still checks the outcome. */
  private void send(Append append) {
    call(instance -> history.append(instance, append), (result, failure) -> {});
  }

  /** Makes a call on any instance. {@code then} gets two nulls if the call is abandoned. */
  private <T> void call(
      Function<Instance, CompletableFuture<T>> start,
      BiConsumer<@Nullable T, @Nullable Throwable> then) {
    List<Instance> instances = shared.instances.get();
    CompletableFuture<@Nullable T> outcome = new CompletableFuture<>();
    if (!instances.isEmpty()) {
      var unused =
          start
              .apply(random.pick(instances))
              .whenComplete(
                  (value, thrown) -> {
                    if (thrown == null) {
                      outcome.complete(value);
                    } else {
                      outcome.completeExceptionally(thrown);
                    }
                  });
    }
    after(random.chance(0.08) ? Site.MILLI : TIMEOUT_NANOS, () -> outcome.complete(null));
    var unused =
        outcome.whenComplete(
            (value, thrown) ->
                after(0, () -> then.accept(value, thrown == null ? null : Futures.cause(thrown))));
  }

  private void afterBackoff(Runnable retry) {
    after(random.logUniform(Site.MILLI, 500 * Site.MILLI), retry);
  }

  private void after(long nanos, Runnable task) {
    world.queue.after(
        nanos,
        () -> {
          if (!isStopped) {
            world.watch(task);
          }
        });
  }
}
