package io.raftlog.internal.events;

import java.util.List;
import java.util.OptionalLong;

/**
 * The {@linkplain ConditionalAppend#ofRequest requests} of one call to a member. The new requests
 * among them are stored together and in order, or not at all. Thread-safe.
 */
public final class RequestBatch {
  /** The most requests in a batch, which limits the time that one lookup holds the key index. */
  public static final int MAX_REQUESTS = 1_024;

  private final List<ConditionalAppend> requests;
  private volatile OptionalLong sinceOffset;

  public RequestBatch(List<ConditionalAppend> requests, OptionalLong sinceOffset) {
    if (requests.isEmpty() || requests.size() > MAX_REQUESTS) {
      throw new IllegalArgumentException(
          "a call must have 1 to %s requests, but had %s".formatted(MAX_REQUESTS, requests.size()));
    }
    this.requests = requests;
    this.sinceOffset = sinceOffset;
  }

  public List<ConditionalAppend> requests() {
    return requests;
  }

  /**
   * Returns the lowest offset at which another member may store these requests, or may have; empty
   * if none can. If the log starts after that offset, a missing id proves nothing, so a member
   * appends nothing.
   */
  public OptionalLong sinceOffset() {
    return sinceOffset;
  }

  /** Records that a client's call has failed although a member may have stored some requests. */
  public void mayBeStoredSince(long offset) {
    sinceOffset = OptionalLong.of(offset);
  }

  public ConditionalAppend first() {
    return requests.get(0);
  }

  /** Returns the size of the records in an entry. */
  public long bytes() {
    return requests.stream().mapToLong(ConditionalAppend::bytes).sum();
  }
}
