package io.raftlog.internal.producer;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders producers by their last use. It is an array with holes, because a checkpoint must copy the
 * order at once, and a linked list costs one cache miss after the other. Owned by its table.
 */
final class UseOrder {
  private static final int SPARE_SLOTS = 16;

  private final List<@Nullable ProducerState> slots = new ArrayList<>();

  /** All slots before this one are holes. */
  private int first;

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
    count = 0;
    states.forEach(this::add);
  }

  @Nullable ProducerState leastRecent() {
    while (first < slots.size() && slots.get(first) == null) {
      first++;
    }
    return first < slots.size() ? slots.get(first) : null;
  }

  /** A copy of the slots, with their holes. It touches no producer, so it is quick. */
  List<@Nullable ProducerState> copyOfSlots() {
    return new ArrayList<>(slots);
  }

  /** The least recently used first. */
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
