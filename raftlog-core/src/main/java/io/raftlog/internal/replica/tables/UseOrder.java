package io.raftlog.internal.replica.tables;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps producers in LRU order. It is an array with holes rather than a linked list, because a
 * checkpoint must copy the order in one step, and walking a list causes a cache miss per element.
 * Owned by its table.
 */
final class UseOrder {
  private static final int SPARE_SLOTS = 16;

  private final List<@Nullable ProducerState> slots = new ArrayList<>();

  /**
   * The slot at which the search for the least recently used producer begins. All earlier slots are
   * empty.
   */
  private int first;

  /**
   * The slot at which the search for the least recently used unregistered producer begins. Earlier
   * slots need no second look, because a registered producer never becomes unregistered.
   */
  private int firstPlain;

  private int count;

  /** Adds a producer as the most recently used one. */
  void add(ProducerState state) {
    if (slots.size() >= 2 * count + SPARE_SLOTS) {
      compact();
    }
    state.slot = slots.size();
    slots.add(state);
    count++;
  }

  void remove(ProducerState state) {
    slots.set(state.slot, null);
    count--;
  }

  private void compact() {
    List<ProducerState> states = toList();
    slots.clear();
    first = 0;
    firstPlain = 0;
    count = 0;
    states.forEach(this::add);
  }

  @Nullable ProducerState leastRecent() {
    while (first < slots.size() && slots.get(first) == null) {
      first++;
    }
    return first < slots.size() ? slots.get(first) : null;
  }

  @Nullable ProducerState leastRecentPlain() {
    for (; firstPlain < slots.size(); firstPlain++) {
      ProducerState state = slots.get(firstPlain);
      if (state != null && state.registration == 0) {
        return state;
      }
    }
    return null;
  }

  /** Whether any of the {@code leastRecent} least recently used producers is registered. */
  boolean hasRegisteredAmong(int leastRecent) {
    return leastRecent() != null
        && slots.subList(first, slots.size()).stream()
            .filter(Objects::nonNull)
            .limit(leastRecent)
            .anyMatch(state -> state.registration != 0);
  }

  /**
   * Returns a copy of the slots, with null for each hole. This is fast, because it does not access
   * the producers' objects.
   */
  List<@Nullable ProducerState> copyOfSlots() {
    return new ArrayList<>(slots);
  }

  /** Returns the producers, the least recently used first. */
  List<ProducerState> toList() {
    List<ProducerState> states = new ArrayList<>(count);
    for (ProducerState state : slots) {
      if (state != null) {
        states.add(state);
      }
    }
    return states;
  }
}
