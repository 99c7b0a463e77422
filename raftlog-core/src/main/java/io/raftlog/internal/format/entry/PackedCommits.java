package io.raftlog.internal.format.entry;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores the offset commits of a consumer group's slices compactly, in a single run (one item in an
 * entry's body). The leader packs an entry after validating its commits, and {@link RunCursor}
 * presents each commit as a run of its own, so no other class depends on this format. Any thread
 * may call this class.
 *
 * <p>The run's header holds the group's name and slice count. Its body is a list of ranges of
 * neighboring slices with the same generation and offset:
 *
 * <pre>
 * u8      first slice
 * u8      last slice, inclusive
 * varint  generation minus the previous range's generation, or minus 0
 * varint  offset minus the previous range's offset, or minus 0
 * </pre>
 *
 * {@link Varints} describes a varint.
 */
public final class PackedCommits {
  /** The maximum number of commits in one run. */
  private static final int MAX_COMMITS = SubscriptionId.MAX_SLICES;

  private static final int MAX_RANGE_BYTES = 22;

  private record Group(SubscriptionId name, int slices) {}

  /** One commit of a run. Most passes over an entry need no slice's name, so it is built later. */
  record Commit(int slice, long generation, long offset) {
    ControlRun.Position of(SubscriptionId group, int slices) {
      return new ControlRun.Position(group.slice(slice, slices), generation, offset);
    }
  }

  private PackedCommits() {}

  /**
   * Returns an equivalent entry in which the offset commits are packed, or null if packing saves
   * nothing. The result's header is empty. Commits of different groups may be reordered, but a
   * commit is never moved past any other kind of run.
   *
   * @param entry a plain records entry, from position 0 to its limit
   */
  public static @Nullable ByteBuffer tryPack(ByteBuffer entry) {
    if (!hasAdjacentCommits(entry)) {
      return null;
    }
    EntryDraft packed = new EntryDraft(entry.limit());
    Map<Group, List<ControlRun.Position>> waiting = new LinkedHashMap<>();
    for (RunCursor run = new RunCursor(entry); run.nextRun(); ) {
      if (run.isSliceCommit() && run.control() instanceof ControlRun.Position commit) {
        SubscriptionId slice = commit.subscription();
        List<ControlRun.Position> commits =
            waiting.computeIfAbsent(
                new Group(slice.group(), slice.sliceCount()), group -> new ArrayList<>());
        commits.add(commit);
        if (commits.size() == MAX_COMMITS) {
          flush(waiting, packed);
        }
      } else {
        flush(waiting, packed);
        packed.appendPart(
            run, entry, run.recordsFrom(), run.runEnd(), run.firstSequence(), run.count());
      }
    }
    flush(waiting, packed);
    return packed.length() < entry.limit() ? packed.finish() : null;
  }

  private static boolean hasAdjacentCommits(ByteBuffer entry) {
    int adjacent = 0;
    for (RunCursor run = new RunCursor(entry); adjacent < 2 && run.nextRun(); ) {
      adjacent = run.isSliceCommit() ? adjacent + 1 : 0;
    }
    return adjacent == 2;
  }

  private static void flush(Map<Group, List<ControlRun.Position>> waiting, EntryDraft to) {
    waiting.forEach(
        (group, commits) -> {
          if (commits.size() == 1) {
            to.append(commits.get(0));
          } else {
            to.appendPacked(group.name, group.slices, encode(commits));
          }
        });
    waiting.clear();
  }

  private static ByteBuffer encode(List<ControlRun.Position> commits) {
    ByteBuffer ranges = ByteBuffer.allocate(commits.size() * MAX_RANGE_BYTES);
    long generation = 0;
    long offset = 0;
    int nextSlice = -1;
    int rangeAt = 0;
    for (ControlRun.Position commit : commits) {
      int slice = commit.subscription().sliceIndex();
      if (slice == nextSlice && commit.generation() == generation && commit.position() == offset) {
        ranges.put(rangeAt + 1, (byte) slice);
      } else {
        rangeAt = ranges.position();
        ranges.put((byte) slice).put((byte) slice);
        Varints.put(ranges, commit.generation() - generation);
        Varints.put(ranges, commit.position() - offset);
        generation = commit.generation();
        offset = commit.position();
      }
      nextSlice = slice + 1;
    }
    return ranges.flip();
  }

  /**
   * Returns the commits in the body of a run; there is at least one.
   *
   * @throws MalformedEntryException if the arguments are not those of a packed run
   */
  static List<Commit> decode(SubscriptionId group, long slices, ByteBuffer ranges) {
    check(slices > 1 && slices == (int) slices && group.canHave((int) slices));
    check(!group.name().isInternal() && ranges.hasRemaining());
    List<Commit> commits = new ArrayList<>();
    long generation = 0;
    long offset = 0;
    while (ranges.hasRemaining()) {
      int first = nextByte(ranges);
      int last = nextByte(ranges);
      generation += Varints.next(ranges);
      offset += Varints.next(ranges);
      check(first <= last && last < slices && generation != 0 && offset >= 0);
      check(commits.size() + last - first < MAX_COMMITS);
      for (int slice = first; slice <= last; slice++) {
        commits.add(new Commit(slice, generation, offset));
      }
    }
    return commits;
  }

  private static int nextByte(ByteBuffer from) {
    check(from.hasRemaining());
    return from.get() & 0xff;
  }

  private static void check(boolean holds) {
    if (!holds) {
      throw new MalformedEntryException("malformed run of packed offset commits");
    }
  }
}
