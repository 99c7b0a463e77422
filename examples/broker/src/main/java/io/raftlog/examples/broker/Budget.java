package io.raftlog.examples.broker;

import static io.raftlog.examples.broker.Refusal.Code.RESOURCE_EXHAUSTED;

import io.raftlog.examples.broker.proto.Message;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Limits the memory used by all batches that this node is delivering. Thread-safe.
 *
 * <p>A delivery reserves a {@link Share} of the budget before it reads from the log. Once a third
 * of the budget is reserved, each new share covers only one message. Stalled subscribers therefore
 * first reduce the batch size of other subscribers, and block them only much later.
 */
final class Budget {
  /** JSON writes a control character as six bytes. */
  private static final int ESCAPE_BYTES = 6;

  /** The size of each ASCII character in JSON. */
  private static final int[] ASCII_BYTES =
      IntStream.range(0, 128)
          .map(c -> c < ' ' || "\"\\<>&='".indexOf(c) >= 0 ? ESCAPE_BYTES : 1)
          .toArray();

  /** The estimated JSON size of a message or an attribute, excluding its content. */
  private static final int OVERHEAD_BYTES = 100;

  private static final int FIRST_MESSAGE_BYTES = ESCAPE_BYTES * Limits.MAX_MESSAGE_BYTES;

  /**
   * How long a delivery waits for memory. This exceeds the write timeout, so stalled clients
   * release their shares before the wait ends.
   */
  private static final int WAIT_SECONDS = 40;

  private final int totalBytes;
  private final Bytes free;

  Budget(long bytes) {
    totalBytes = (int) Math.min(bytes, Integer.MAX_VALUE);
    free = new Bytes(totalBytes);
  }

  int takenBytes() {
    return totalBytes - free.availablePermits();
  }

  /**
   * Reserves memory for one message, waiting if necessary. Then extends the reservation up to
   * {@code wantedMessages}, while less than a third of the budget is in use.
   */
  Share take(int wantedMessages) throws InterruptedException {
    if (!free.tryAcquire(FIRST_MESSAGE_BYTES, WAIT_SECONDS, TimeUnit.SECONDS)) {
      throw new Refusal(RESOURCE_EXHAUSTED, "slow subscribers hold this node's memory");
    }
    int messages = 1;
    while (messages < wantedMessages
        && takenBytes() < totalBytes / 3
        && free.tryAcquire(Limits.MAX_MESSAGE_BYTES)) {
      messages++;
    }
    return new Share(messages);
  }

  /** Estimates the bytes of a message as JSON, which is its largest form. */
  private static int estimateJsonBytes(Message message) {
    int bytes =
        OVERHEAD_BYTES + estimateJsonBytes(message.getText()) + message.getData().size() / 3 * 4;
    for (var attribute : message.getAttributesMap().entrySet()) {
      bytes +=
          OVERHEAD_BYTES
              + estimateJsonBytes(attribute.getKey())
              + estimateJsonBytes(attribute.getValue());
    }
    return bytes;
  }

  private static int estimateJsonBytes(String text) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      bytes +=
          c < ASCII_BYTES.length
              ? ASCII_BYTES[c]
              : c == '\u2028' || c == '\u2029' ? ESCAPE_BYTES : 3;
    }
    return bytes;
  }

  /** The memory reserved for one batch. Owned by the delivering thread. */
  final class Share implements AutoCloseable {
    /** The maximum number of messages to read into the batch. */
    final int messages;

    private int heldBytes;
    private int usedBytes;

    private Share(int messages) {
      this.messages = messages;
      heldBytes = FIRST_MESSAGE_BYTES + (messages - 1) * Limits.MAX_MESSAGE_BYTES;
    }

    /**
     * Charges a message to this share, or returns false if it does not fit. The first message is
     * always accepted, so that an oversized message cannot block delivery.
     */
    boolean tryAdd(Message message) {
      int bytes = usedBytes + estimateJsonBytes(message);
      if (usedBytes > 0 && bytes > heldBytes) {
        return false;
      }
      usedBytes = bytes;
      return true;
    }

    /** Adjusts the reservation to the size of the added messages, releasing any unused memory. */
    void shrink() {
      free.add(heldBytes - usedBytes);
      heldBytes = usedBytes;
    }

    @Override
    public void close() {
      usedBytes = 0;
      shrink();
    }
  }

  /**
   * A semaphore whose permits can go negative. A batch's first message is always accepted, and may
   * exceed its reservation if it has thousands of attributes.
   */
  private static final class Bytes extends Semaphore {
    private static final long serialVersionUID = 1;

    Bytes(int bytes) {
      super(bytes, true);
    }

    void add(int bytes) {
      if (bytes < 0) {
        reducePermits(-bytes);
      } else {
        release(bytes);
      }
    }
  }
}
