package io.raftlog.trials.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Message;
import io.raftlog.harness.audit.RecordSource;

/**
 * The records that one client publishes. The key and the payload are derived from the sequence
 * number.
 */
record Orders(int producer, long count) implements RecordSource {
  private static final int KEYS_PER_PRODUCER = 16;

  static String key(int producer, long sequence) {
    return producer + "-" + sequence % KEYS_PER_PRODUCER;
  }

  @Override
  public byte[] payload(long sequence) {
    return ("order " + sequence + " of client " + producer).getBytes(UTF_8);
  }

  Message message(long sequence) {
    return Message.of(payload(sequence)).withKey(key(producer, sequence).getBytes(UTF_8));
  }
}
