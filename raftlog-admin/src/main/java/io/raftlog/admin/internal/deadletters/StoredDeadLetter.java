package io.raftlog.admin.internal.deadletters;

import io.raftlog.Batch;
import io.raftlog.CorruptedLogException;
import io.raftlog.DeadLetter;
import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.internal.shared.RecordOrigin;
import io.raftlog.internal.shared.deadletters.DeadLetterFrame;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * A dead-letter record ({@code content}), and the record whose headers name its source ({@code
 * description}). They are the same record unless the dead letter had no room for those headers, in
 * which case the next record carries them.
 */
public record StoredDeadLetter(LogRecord content, LogRecord description, DeadLetterSource source) {
  static final List<String> ADDED_HEADERS =
      List.of(
          DeadLetter.LOG,
          DeadLetter.SUBSCRIPTION,
          DeadLetter.OFFSET,
          DeadLetter.EXCEPTION,
          DeadLetter.ROOT_CAUSE,
          DeadLetter.INSTANCE,
          DeadLetterFrame.HEADER);

  long offset() {
    return content.offset();
  }

  /**
   * Whether this record was replayed to a consumer group of the dead-letter log, such as a retry
   * group. Such a copy keeps the headers of the first dead letter, but is not a new failure.
   */
  boolean isReplayedCopy() {
    return DeadLetter.isReplay(content);
  }

  /** Whether the failed record had no payload, key or headers. */
  boolean isEmpty() {
    return !content.payload().hasRemaining()
        && content.key() == null
        && content.headers().stream().allMatch(header -> ADDED_HEADERS.contains(header.name()));
  }

  Optional<Long> sourceOffset() {
    return offsetHeader(description, DeadLetter.OFFSET);
  }

  /**
   * Returns the source-log offset of the record that failed first. If the dead letter comes from a
   * replayed copy that failed again, this is the offset of the original, not of the copy.
   */
  Optional<String> originalOffset() {
    return RecordOrigin.ofEarlierReplay(content, source)
        .map(origin -> Long.toString(origin.offset()))
        .or(() -> DeadLetter.header(description, DeadLetter.OFFSET));
  }

  /**
   * Identifies the source record. The result includes a hash of the content, because a restored or
   * recreated log reuses offsets.
   */
  String origin() {
    return "%s/%s/%x"
        .formatted(
            originalOffset().orElse("unknown-" + content.offset()),
            UUID.nameUUIDFromBytes(content.payloadBytes()),
            Objects.hashCode(content.key()));
  }

  public static Optional<Long> offsetHeader(LogRecord record, String name) {
    return DeadLetter.header(record, name)
        .filter(text -> text.matches("[0-9]{1,18}"))
        .map(Long::valueOf);
  }

  String exception() {
    return DeadLetter.header(description, DeadLetter.EXCEPTION).orElse("");
  }

  /**
   * Returns the root-cause header. Falls back to the exception header if the root cause is missing,
   * because the dead letter had no room for it or was stored by an earlier build.
   */
  String rootCause() {
    return DeadLetter.header(description, DeadLetter.ROOT_CAUSE).orElseGet(this::exception);
  }

  /** Returns the root cause without its message, which {@link Throwable#toString} appends. */
  String rootCauseClass() {
    return rootCause().split(":", 2)[0];
  }

  /**
   * Returns the names of the dead-letter log's own consumer groups that have committed this record.
   */
  List<String> committedBy(List<GroupStatus> groups) {
    return groups.stream()
        .filter(
            group -> {
              List<Long> offsets = group.committedOffsets();
              return offset() < offsets.get(Batch.sliceOf(content, offsets.size()));
            })
        .map(GroupStatus::name)
        .toList();
  }

  /**
   * Whether this dead letter is a stray, which means that the source log has a different record, or
   * none, at the dead letter's source offset. This happens when a log is restored or created again.
   * Comparing formation ids would not work, because a restore from a backup also changes the id.
   */
  boolean isStray(RaftLog log, long logEnd, AdminCall request) throws IOException {
    Optional<Long> offset = sourceOffset();
    if (offset.isEmpty()) {
      return false;
    }
    try {
      return offset.get() >= logEnd
          || request.awaitRead(log.read(offset.get(), 1)).records().stream()
              .noneMatch(this::isCopyOf);
    } catch (OffsetTrimmedException | CorruptedLogException e) {
      return false;
    }
  }

  /** Ignores raftlog's own headers, some of which a dead letter drops or renames. */
  private boolean isCopyOf(LogRecord record) {
    return record.payload().equals(content.payload())
        && Objects.equals(record.key(), content.key())
        && record.headers().stream()
            .filter(header -> !header.name().startsWith("raftlog"))
            .allMatch(content.headers()::contains);
  }
}
