package io.raftlog.internal.shared;

import io.raftlog.RaftLogNode;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Lets {@link RaftLogNode} share its internals without a public method. Thread-safe. */
public final class NodeAccess {
  private static final AtomicReference<Function<RaftLogNode, NodeInternals>> ACCESSOR =
      new AtomicReference<>();

  private NodeAccess() {}

  /** Called when the class {@link RaftLogNode} is initialized, and so before any node exists. */
  public static void register(Function<RaftLogNode, NodeInternals> accessor) {
    ACCESSOR.set(accessor);
  }

  static NodeInternals internalsOf(RaftLogNode node) {
    return Objects.requireNonNull(ACCESSOR.get()).apply(node);
  }
}
