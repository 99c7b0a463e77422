package io.raftlog.admin.internal.node;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.internal.shared.ModuleWaits;
import io.raftlog.internal.shared.NodeInternals;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Executes the requests that preview or change a log's retention. Thread-safe. */
public final class RetentionChanges {
  private static final long UNLIMITED = Long.MAX_VALUE;

  private RetentionChanges() {}

  /** Computes the changed retention and its effect, without storing it. */
  public static NodeView.RetentionChange preview(RaftLogNode node, RaftLog log, AdminCall request)
      throws IOException {
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    NodeView.Limits before = NodeView.Limits.of(log.retention());
    Retention after = changed(before, request);
    if (!NodeView.Limits.of(after).equals(before)) {
      NodeInternals.of(node).checkRetention(log.id(), after);
    }
    Long startOffset =
        awaitOffset(NodeInternals.of(node).previewRetention(log.id(), after), request);
    return new NodeView.RetentionChange(before, NodeView.Limits.of(after), startOffset);
  }

  /**
   * Returns null if the preview fails or is late, so that an unreadable log can still be limited.
   */
  private static @Nullable Long awaitOffset(
      CompletableFuture<OptionalLong> preview, AdminCall request) throws IOException {
    try {
      OptionalLong offset =
          ModuleWaits.get(preview, request.remaining().toNanos() / 2, TimeUnit.NANOSECONDS);
      return offset.isPresent() ? offset.getAsLong() : null;
    } catch (ExecutionException | TimeoutException e) {
      return null;
    } catch (InterruptedException e) {
      throw AdminCall.interrupted();
    }
  }

  public static NodeView.RetentionChange change(RaftLog log, AdminCall request) throws IOException {
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    NodeView.Limits before = NodeView.Limits.of(log.retention());
    Retention after = changed(before, request);
    request.awaitChange(log.changeRetention(after));
    return new NodeView.RetentionChange(before, NodeView.Limits.of(after), null);
  }

  /**
   * Applies the request's options to a retention; omitted options keep their values. There is one
   * exception. A log that keeps every record has no limit on the bytes retained for lagging
   * subscriptions ({@code heldBytes}), so it gets the default limit when a retention age or a
   * minimum size first applies. A queue, which has neither, keeps no such limit.
   */
  private static Retention changed(NodeView.Limits old, AdminCall request) {
    long millis =
        request
            .number("keepMillis", 0, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.keepMillis(), UNLIMITED));
    long minBytes = request.number("minBytes", 0, UNLIMITED).orElse(old.minBytes());
    boolean isFirstAge =
        old.keepMillis() == null && millis != UNLIMITED && (millis > 0 || minBytes > 0);
    return new Retention(
        millis == UNLIMITED ? Retention.FOREVER.age() : Duration.ofMillis(millis),
        millis == UNLIMITED && minBytes == 0 ? UNLIMITED : minBytes,
        request
            .number("heldBytes", 0, UNLIMITED)
            .orElse(
                Objects.requireNonNullElse(
                    old.heldBytes(), isFirstAge ? Retention.DEFAULT_HELD_BYTES : UNLIMITED)),
        request
            .number("maxBytes", 1, UNLIMITED)
            .orElse(Objects.requireNonNullElse(old.maxBytes(), UNLIMITED)));
  }
}
