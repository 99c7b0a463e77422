package io.raftlog.examples.jobs;

import io.raftlog.examples.jobs.Job.State;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The jobs of all queues, indexed by queue, state and time. Owned by the state machine's thread.
 */
final class JobTable {
  static final int PAGE_SIZE = 100;

  private static final Comparator<Job> BY_TIME =
      Comparator.comparingLong(Job::at).thenComparingLong(Job::id);
  private static final Comparator<Job> BY_PRIORITY =
      Comparator.comparingLong((Job job) -> -job.policy().priority()).thenComparingLong(Job::id);

  /** The number of a queue's jobs in each state. */
  record Counts(String id, int delayed, int ready, int leased, int done, int dead) {}

  /** The indexes of one queue. A queue exists only while it contains jobs. */
  private static final class QueueIndex {
    final Map<State, NavigableMap<Long, Job>> byState = new EnumMap<>(State.class);
    final NavigableSet<Job> ready = new TreeSet<>(BY_PRIORITY);

    NavigableMap<Long, Job> in(State state) {
      return byState.getOrDefault(state, Collections.emptyNavigableMap());
    }
  }

  private final NavigableMap<Long, Job> jobs = new TreeMap<>();
  private final NavigableMap<String, QueueIndex> queues = new TreeMap<>();
  private final NavigableSet<Job> timers = new TreeSet<>(BY_TIME);
  private final NavigableSet<Job> done = new TreeSet<>(BY_TIME);
  private long unfinishedBytes;
  private long doneBytes;

  /** Adds a job, replacing any job with the same id. */
  Job put(Job job) {
    find(job.id()).ifPresent(this::remove);
    jobs.put(job.id(), job);
    QueueIndex queue = queues.computeIfAbsent(job.queue(), name -> new QueueIndex());
    queue.byState.computeIfAbsent(job.state(), state -> new TreeMap<>()).put(job.id(), job);
    sortedIndexOf(job).ifPresent(order -> order.add(job));
    account(job, job.weightBytes());
    return job;
  }

  void remove(Job job) {
    jobs.remove(job.id());
    sortedIndexOf(job).ifPresent(order -> order.remove(job));
    account(job, -job.weightBytes());
    QueueIndex queue = queue(job.queue());
    queue.in(job.state()).remove(job.id());
    if (queue.byState.values().stream().allMatch(Map::isEmpty)) {
      queues.remove(job.queue());
    }
  }

  private Optional<Set<Job>> sortedIndexOf(Job job) {
    return switch (job.state()) {
      case DELAYED, LEASED -> Optional.of(timers);
      case READY -> Optional.of(queue(job.queue()).ready);
      case DONE -> Optional.of(done);
      case DEAD -> Optional.empty();
    };
  }

  private void account(Job job, long bytes) {
    if (job.state() == State.DONE) {
      doneBytes += bytes;
    } else {
      unfinishedBytes += bytes;
    }
  }

  /**
   * Removes the oldest completed jobs until the remaining completed jobs fit in {@code maxBytes}.
   */
  void trimDone(long maxBytes) {
    while (doneBytes > maxBytes) {
      remove(done.first());
    }
  }

  long unfinishedBytes() {
    return unfinishedBytes;
  }

  Optional<Job> find(long id) {
    return Optional.ofNullable(jobs.get(id));
  }

  Optional<Job> nextReady(String queue) {
    return queue(queue).ready.stream().findFirst();
  }

  Optional<Job> nextTimer() {
    return timers.stream().findFirst();
  }

  Counts counts(String name) {
    QueueIndex queue = queue(name);
    return new Counts(
        name,
        queue.in(State.DELAYED).size(),
        queue.in(State.READY).size(),
        queue.in(State.LEASED).size(),
        queue.in(State.DONE).size(),
        queue.in(State.DEAD).size());
  }

  List<Counts> queuesAfter(String name) {
    return queues.tailMap(name, false).keySet().stream()
        .limit(PAGE_SIZE)
        .map(this::counts)
        .toList();
  }

  List<Job> jobsAfter(String queue, State state, long id) {
    // Stream the keys, because a stream of the values would first traverse the whole tail map to
    // count it.
    return queue(queue).in(state).tailMap(id, false).keySet().stream()
        .limit(PAGE_SIZE)
        .map(jobs::get)
        .map(Job::withoutPayload)
        .toList();
  }

  Collection<Job> all() {
    return jobs.values();
  }

  private QueueIndex queue(String name) {
    return Objects.requireNonNullElseGet(queues.get(name), QueueIndex::new);
  }
}
