package io.raftlog.internal.replica.log;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The stored entries that are corrupt and could not be repaired yet. Owned by the loop thread. */
public final class CorruptEntries {
  /**
   * The maximum number of entries to remember. A forgotten entry is detected again by the next
   * read.
   */
  private static final int MAX_ENTRIES = 1024;

  /**
   * For each corrupt entry, by index, a message that tells the operator what is wrong and what to
   * do.
   */
  private final TreeMap<Long, String> problems = new TreeMap<>();

  private volatile Optional<String> summary = Optional.empty();

  public void add(long index, String problem) {
    if (problems.size() == MAX_ENTRIES) {
      problems.pollLastEntry();
    }
    problems.put(index, problem);
    summarize();
  }

  /** Forgets entries that were repaired or deleted; both ends are inclusive. */
  public void remove(long fromIndex, long toIndex) {
    Map<Long, String> removed = problems.subMap(fromIndex, true, toIndex, true);
    if (!removed.isEmpty()) {
      removed.clear();
      summarize();
    }
  }

  private void summarize() {
    String more =
        problems.size() > 1 ? ". At least %s entries are affected".formatted(problems.size()) : "";
    summary = problem(firstAfter(0)).map(first -> first + more);
  }

  /**
   * Describes the first entry, and counts the others; empty if there is none. Any thread may call
   * this.
   */
  public Optional<String> summary() {
    return summary;
  }

  public boolean isEmpty() {
    return problems.isEmpty();
  }

  /** Describes an entry's corruption; empty if none is known. */
  public Optional<String> problem(long index) {
    return Optional.ofNullable(problems.get(index));
  }

  /** The first corrupt entry after an index, or {@link Long#MAX_VALUE} if there is none. */
  public long firstAfter(long index) {
    Long first = problems.higherKey(index);
    return first == null ? Long.MAX_VALUE : first;
  }
}
