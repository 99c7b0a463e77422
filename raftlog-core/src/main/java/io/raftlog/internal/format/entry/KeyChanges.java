package io.raftlog.internal.format.entry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two values of a slice's {@link KeyProgress}, so that the size of a commit
 * depends on the keys that have changed, and not on all that wait. It needs feature level 17. A
 * checkpoint stores many keys as their difference from no keys.
 *
 * <p>The keys that catch up together have the same first offset, which advances with each commit.
 * One pair of offsets describes that change for all of them.
 *
 * <p>The format consists of {@link Varints}: the first seven components, the number of removed
 * keys, their hashes, the number of changed keys, and for each of those keys its hash, {@code ahead
 * - first}, {@code last - first} and its due time. A hash, and a due time other than 0, is stored
 * as the difference from its predecessor. A difference of due times that is not negative is raised
 * by 1, so that 0 stands for the due time 0.
 *
 * @param baseSequence the sequence of the value that this difference applies to, or 0 if it
 *     replaces any value
 * @param movedFrom the keys with this first offset get the first offset {@code movedTo}
 * @param removed the hashes of the keys that no longer wait, in ascending order
 * @param changed the other keys that differ or are new, in ascending order of their hashes
 */
public record KeyChanges(
    long baseSequence,
    long sequence,
    long ahead,
    long resume,
    long lastSeek,
    long movedFrom,
    long movedTo,
    List<Long> removed,
    List<KeyProgress.Key> changed)
    implements KeyUpdate {
  /** The bytes to allow for each key, so that a commit of all keys fits into a batch. */
  public static final int BYTES_PER_KEY = 20;

  private record Move(long from, long to) {
    KeyProgress.Key applyTo(KeyProgress.Key key) {
      return key.first() == from
          ? new KeyProgress.Key(key.hash(), to, key.last(), key.dueMillis())
          : key;
    }
  }

  public KeyChanges {
    removed = List.copyOf(removed);
    changed = List.copyOf(changed);
  }

  /** Returns the changes that turn {@code base} into {@code next}. */
  public static KeyChanges between(@Nullable KeyProgress base, KeyProgress next) {
    long baseSequence = base == null ? 0 : base.sequence();
    List<KeyProgress.Key> old = keysOf(baseSequence, base);
    List<KeyProgress.Key> keys = next.keysByHash();
    Move move = commonMove(old, keys);
    List<Long> removed = new ArrayList<>();
    List<KeyProgress.Key> changed = new ArrayList<>();
    int at = 0;
    for (KeyProgress.Key key : keys) {
      for (; at < old.size() && old.get(at).hash() < key.hash(); at++) {
        removed.add(old.get(at).hash());
      }
      boolean isOld = at < old.size() && old.get(at).hash() == key.hash();
      if (!isOld || !move.applyTo(old.get(at++)).equals(key)) {
        changed.add(key);
      }
    }
    old.subList(at, old.size()).forEach(key -> removed.add(key.hash()));
    return new KeyChanges(
        baseSequence,
        next.sequence(),
        next.ahead(),
        next.resume(),
        next.lastSeek(),
        move.from,
        move.to,
        removed,
        changed);
  }

  private static List<KeyProgress.Key> keysOf(long baseSequence, @Nullable KeyProgress base) {
    return base == null || baseSequence == 0 ? List.of() : base.keysByHash();
  }

  /** Returns the move of most keys whose first offsets differ, by Boyer and Moore's vote. */
  private static Move commonMove(List<KeyProgress.Key> old, List<KeyProgress.Key> keys) {
    Move leader = new Move(0, 0);
    int votes = 0;
    int at = 0;
    for (KeyProgress.Key key : keys) {
      while (at < old.size() && old.get(at).hash() < key.hash()) {
        at++;
      }
      if (at < old.size()
          && old.get(at).hash() == key.hash()
          && old.get(at).first() != key.first()) {
        Move move = new Move(old.get(at).first(), key.first());
        leader = votes == 0 ? move : leader;
        votes += move.equals(leader) ? 1 : -1;
      }
    }
    return leader;
  }

  /** Whether these changes were computed from the given value. */
  public boolean follows(@Nullable KeyProgress stored) {
    return baseSequence == 0 || (stored != null && stored.sequence() == baseSequence);
  }

  @Override
  public KeyProgress applyTo(@Nullable KeyProgress stored) {
    List<KeyProgress.Key> old = keysOf(baseSequence, stored);
    List<KeyProgress.Key> keys = new ArrayList<>(old.size() + changed.size());
    Move move = new Move(movedFrom, movedTo);
    int nextRemoved = 0;
    int nextChanged = 0;
    for (KeyProgress.Key key : old) {
      while (nextChanged < changed.size() && changed.get(nextChanged).hash() < key.hash()) {
        keys.add(changed.get(nextChanged++));
      }
      while (nextRemoved < removed.size() && removed.get(nextRemoved) < key.hash()) {
        nextRemoved++;
      }
      boolean isChanged =
          nextChanged < changed.size() && changed.get(nextChanged).hash() == key.hash();
      boolean isRemoved = nextRemoved < removed.size() && removed.get(nextRemoved) == key.hash();
      if (!isChanged && !isRemoved) {
        keys.add(move.applyTo(key));
      }
    }
    keys.addAll(changed.subList(nextChanged, changed.size()));
    return new KeyProgress(sequence, ahead, resume, lastSeek, keys);
  }

  @Override
  public boolean fitsCommitOf(long position) {
    return baseSequence >= 0
        && sequence > baseSequence
        && position < ahead
        && resume >= 0
        && resume <= ahead
        && areAscending(removed)
        && areAscending(changed.stream().map(KeyProgress.Key::hash).toList())
        && changed.stream().allMatch(key -> key.first() >= position && key.isUnfinished(ahead));
  }

  private static boolean areAscending(List<Long> hashes) {
    long previous = -1;
    for (long hash : hashes) {
      if (hash <= previous) {
        return false;
      }
      previous = hash;
    }
    return true;
  }

  @Override
  public int encodedBytes() {
    int[] bytes = {0};
    write(number -> bytes[0] += Varints.bytesOf(number));
    return bytes[0];
  }

  @Override
  public byte[] encode() {
    ByteBuffer to = ByteBuffer.allocate(encodedBytes());
    write(number -> Varints.put(to, number));
    return to.array();
  }

  private void write(LongConsumer to) {
    for (long number :
        new long[] {baseSequence, sequence, ahead, resume, lastSeek, movedFrom, movedTo}) {
      to.accept(number);
    }
    to.accept(removed.size());
    long hash = 0;
    for (long next : removed) {
      to.accept(next - hash);
      hash = next;
    }
    to.accept(changed.size());
    hash = 0;
    long due = 0;
    for (KeyProgress.Key key : changed) {
      to.accept(key.hash() - hash);
      hash = key.hash();
      to.accept(ahead - key.first());
      to.accept(key.last() - key.first());
      if (key.dueMillis() == 0) {
        to.accept(0);
      } else {
        long step = key.dueMillis() - due;
        to.accept(step < 0 ? step : step + 1);
        due = key.dueMillis();
      }
    }
  }

  /** Reads the encoded form from the buffer's position, and moves the position to its end. */
  public static KeyChanges decode(ByteBuffer from) {
    long baseSequence = Varints.next(from);
    long sequence = Varints.next(from);
    long ahead = Varints.next(from);
    long resume = Varints.next(from);
    long lastSeek = Varints.next(from);
    long movedFrom = Varints.next(from);
    long movedTo = Varints.next(from);
    List<Long> removed = new ArrayList<>();
    long hash = 0;
    for (long count = nextCount(from); count > 0; count--) {
      hash += Varints.next(from);
      removed.add(hash);
    }
    List<KeyProgress.Key> changed = new ArrayList<>();
    hash = 0;
    long due = 0;
    for (long count = nextCount(from); count > 0; count--) {
      hash += Varints.next(from);
      long first = ahead - Varints.next(from);
      long last = first + Varints.next(from);
      long step = Varints.next(from);
      due += step > 0 ? step - 1 : step;
      changed.add(new KeyProgress.Key(hash, first, last, step == 0 ? 0 : due));
    }
    return new KeyChanges(
        baseSequence, sequence, ahead, resume, lastSeek, movedFrom, movedTo, removed, changed);
  }

  private static long nextCount(ByteBuffer from) {
    long count = Varints.next(from);
    if (count < 0 || count > KeyProgress.MAX_STORED_KEYS) {
      throw new MalformedEntryException(
          "malformed run: it changes %s waiting keys".formatted(count));
    }
    return count;
  }

  @Override
  public String toString() {
    return "KeyChanges[baseSequence=%s, sequence=%s, ahead=%s, %s removed, %s changed]"
        .formatted(baseSequence, sequence, ahead, removed.size(), changed.size());
  }
}
