package io.raftlog.admin.internal.protocol;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records with one key in a range of a log, or one record and its replayed copies, with their
 * state in each consumer group.
 *
 * @param toOffset the exclusive end of the scanned range
 * @param more whether a limit stopped the backward scan early; a further request can continue below
 *     {@code fromOffset}
 * @param notes what could not be checked
 * @param records the records with the key, in offset order
 */
public record TraceView(
    String log,
    long fromOffset,
    long toOffset,
    long startOffset,
    long endOffset,
    boolean more,
    List<String> notes,
    List<Match> records) {
  /** What the log knows about a record in one consumer group. */
  public enum State {
    /** The committed offset has passed the record, which was handled or skipped. */
    COMMITTED,
    WAITING,

    /** The record has a pending dead letter. */
    DEAD_LETTERED,
    /** The record's dead letter is no longer pending, and its replayed copy was found. */
    REPLAYED,
    /** The record's dead letter is no longer pending, and the trace lists no replayed copy. */
    REPLAYED_OR_DISCARDED
  }

  /**
   * A record. If it is a replayed copy, {@code replayOf} is the offset of the original, and only
   * the group that receives it is listed.
   */
  public record Match(RecordView record, @Nullable Long replayOf, List<Delivery> groups) {}

  /**
   * A record's state in one group. {@code position} is the committed offset of the record's slice,
   * and {@code skipped} tells that a skip of the record was found.
   *
   * @param outcome what became of the record after its dead letter, if the logs prove it. In the
   *     state {@code DEAD_LETTERED}, it can only be {@code REDELIVERED}
   */
  public record Delivery(
      String name,
      int slice,
      long position,
      State state,
      DeadLetterView.@Nullable Outcome outcome,
      String detail,
      @Nullable Failed deadLetter,
      @Nullable Long copyOffset,
      boolean skipped) {
    private Delivery replayedAs(long offset) {
      return new Delivery(
          name,
          slice,
          position,
          State.REPLAYED,
          null,
          "copy at offset %s; %s".formatted(offset, detail),
          deadLetter,
          offset,
          skipped);
    }
  }

  /** The newest dead letter of a record. */
  public record Failed(String log, long offset, String rootCause) {}

  /** Returns this trace merged with the trace of the directly preceding range of offsets. */
  public TraceView withEarlier(TraceView earlier) {
    return new TraceView(
        log,
        earlier.fromOffset,
        toOffset,
        earlier.startOffset,
        endOffset,
        earlier.more,
        Stream.concat(notes.stream(), earlier.notes.stream()).distinct().toList(),
        linkCopies(Stream.concat(earlier.records.stream(), records.stream()).toList()));
  }

  /**
   * Changes {@code REPLAYED_OR_DISCARDED} to {@code REPLAYED} for each record whose replayed copy
   * is also among the matches.
   */
  public static List<Match> linkCopies(List<Match> matches) {
    record Origin(long offset, String group) {}
    // All replayed copies name the original record's offset, even if a copy has failed and was
    // replayed again. So link each record to the nearest later copy with the same origin.
    Map<Origin, Long> nextCopies = new HashMap<>();
    Deque<Match> linked = new ArrayDeque<>();
    for (int i = matches.size() - 1; i >= 0; i--) {
      Match match = matches.get(i);
      long offset = match.record().offset();
      List<Delivery> groups = new ArrayList<>();
      for (Delivery group : match.groups()) {
        Long copy =
            nextCopies.put(
                new Origin(Objects.requireNonNullElse(match.replayOf(), offset), group.name()),
                offset);
        groups.add(
            copy != null && group.state() == State.REPLAYED_OR_DISCARDED
                ? group.replayedAs(copy)
                : group);
      }
      linked.addFirst(new Match(match.record(), match.replayOf(), groups));
    }
    return List.copyOf(linked);
  }
}
