package io.raftlog.internal.replica.log;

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

  public void add(long index, String problem) {
    if (problems.size() == MAX_ENTRIES) {
      problems.pollLastEntry();
    }
    problems.put(index, problem);
  }

  /** Forgets entries that were repaired or deleted; both ends are inclusive. */
  public void remove(long fromIndex, long toIndex) {
    problems.subMap(fromIndex, true, toIndex, true).clear();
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
