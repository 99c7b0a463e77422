package io.raftlog.spi;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a {@link LogStorage} found when it was opened: the result of all writes up to the
 * last one that was reported as durable, or up to a later one.
 *
 * <p>Raftlog treats the whole state as durable, and acknowledges it to other nodes. So the storage
 * must handle writes that it had not reported: it either makes them durable before it returns them,
 * or drops them. Being able to read a write back does not prove that the write is durable:
 *
 * <ol>
 *   <li>An fsync fails. The operating system marks the pages as written, though they are not.
 *   <li>The process restarts and reads the pages from memory. Its fsync succeeds, since there is
 *       nothing to write.
 *   <li>The power fails, and the pages are lost.
 * </ol>
 *
 * <p>To be safe, write the same bytes again before that fsync. If a write that was reported as
 * durable is missing, {@link NodeStorage} says what to do.
 *
 * <p>Raftlog then reads and checks every entry after the checkpoint. If the state is inconsistent,
 * or ends before an entry that is known to be committed, the start fails as corrupted.
 *
 * @param hardState the last durable hard state, or null when none was ever written
 * @param checkpoint the last durable checkpoint, or null when none was ever written
 * @param firstIndex the index of the first entry that was not trimmed; 1 when nothing was ever
 *     trimmed, {@code lastIndex + 1} when there is no entry
 * @param lastIndex the last entry's index; {@code firstIndex - 1} when there is no entry
 * @param terms where each term begins among the entries from firstIndex to lastIndex: strictly
 *     ascending in both term and index, the first with index {@code firstIndex}; empty when there
 *     is no entry. The storage maintains this list while it writes, so that opening does not read
 *     the log
 */
public record StoredState(
    @Nullable ByteBuffer hardState,
    @Nullable ByteBuffer checkpoint,
    long firstIndex,
    long lastIndex,
    List<TermStart> terms) {
  /** The state of an empty log. */
  public static final StoredState EMPTY = new StoredState(null, null, 1, 0, List.of());

  /**
   * The first entry of a term.
   *
   * @param term the term
   * @param index the index of the first entry with that term
   */
  public record TermStart(long term, long index) {}

  /** Makes the list unmodifiable. */
  public StoredState {
    terms = List.copyOf(terms);
  }
}
