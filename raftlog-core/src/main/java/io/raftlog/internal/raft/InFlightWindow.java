package io.raftlog.internal.raft;

import io.raftlog.internal.raft.state.CoreConfig;
import io.raftlog.internal.raft.state.Invariants;
import java.util.ArrayDeque;

/**
 * The pipelined requests that a follower has not acknowledged, in {@link
 * FollowerProgress.Mode#REPLICATE} and {@link FollowerProgress.Mode#STREAM}. Owned by the loop
 * thread.
 *
 * <p>A follower rejects every request that arrives after a lost or overtaken one. On a slow link,
 * resending a full window each time could keep the follower from ever catching up. A rejection
 * therefore halves the limit on requests, and each acknowledged request raises it by one.
 */
final class InFlightWindow {
  private record Request(long lastIndex, int bytes) {}

  private final ArrayDeque<Request> requests = new ArrayDeque<>();
  private long totalBytes;

  /** How far the limit on requests is below the configured limit. */
  private int reduction;

  boolean isEmpty() {
    return requests.isEmpty();
  }

  boolean hasCapacity(CoreConfig config) {
    return requests.size() < requestLimit(config) && totalBytes < config.maxInflightBytes();
  }

  boolean isBelowHalf(CoreConfig config) {
    return requests.size() < requestLimit(config) / 2 && totalBytes < config.maxInflightBytes() / 2;
  }

  private int requestLimit(CoreConfig config) {
    return config.maxInflightRequests() - reduction;
  }

  /** Halves the limit on requests, unless none was pipelined. The limit stays positive. */
  void shrink(CoreConfig config) {
    if (!isEmpty()) {
      reduction += requestLimit(config) / 2;
    }
  }

  /** The unused bytes of the limit; negative if the last request has exceeded the limit. */
  long freeBytes(CoreConfig config) {
    return config.maxInflightBytes() - totalBytes;
  }

  void add(long lastIndex, int bytes) {
    requests.add(new Request(lastIndex, bytes));
    totalBytes += bytes;
  }

  void acknowledge(long matchIndex) {
    while (!requests.isEmpty() && requests.peek().lastIndex() <= matchIndex) {
      totalBytes -= requests.remove().bytes();
      reduction = Math.max(0, reduction - 1);
    }
  }

  void clear() {
    requests.clear();
    totalBytes = 0;
  }

  void checkInvariants(CoreConfig config, long matchIndex, long nextIndex) {
    Invariants.check(
        requests.size() <= config.maxInflightRequests(),
        "more requests are in flight than the limit",
        requests.size(),
        config.maxInflightRequests());
    long index = matchIndex;
    long bytes = 0;
    for (Request request : requests) {
      Invariants.check(
          request.lastIndex() > index,
          "a request in flight is acknowledged or out of order",
          request.lastIndex(),
          index);
      Invariants.check(
          bytes < config.maxInflightBytes(),
          "a request was sent after the byte limit was reached",
          bytes,
          config.maxInflightBytes());
      index = request.lastIndex();
      bytes += request.bytes();
    }
    Invariants.check(bytes == totalBytes, "the bytes in flight are miscounted", totalBytes, bytes);
    Invariants.check(
        isEmpty() || nextIndex == index + 1,
        "nextIndex does not follow the last request in flight",
        nextIndex,
        index);
  }
}
