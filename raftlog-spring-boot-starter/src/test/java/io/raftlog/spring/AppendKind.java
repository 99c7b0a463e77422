package io.raftlog.spring;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The ways in which a template appends. */
enum AppendKind {
  SEND,
  APPEND,
  TIMED,
  ALL,
  REQUEST,
  ONCE;

  CompletableFuture<?> append(RaftLogTemplate template, String log, String value) {
    try {
      return switch (this) {
        case SEND -> template.send(log, value);
        case APPEND -> template.appendWithKey(log, "key", value);
        case TIMED -> template.append(log, value, Duration.ofMinutes(1));
        case ALL -> template.appendAll(log, List.of(value));
        case REQUEST -> template.appendRequest(log, value, "key", value);
        case ONCE -> template.appendOnce(log, "sender-" + value, 0, value);
      };
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
