package io.raftlog.connecttests;

import java.util.Map;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Halts a Kafka Connect worker at the point that the system property {@code kill} names. Runs in
 * the producer of a task.
 */
public final class KillPoints implements ProducerInterceptor<byte[], byte[]> {
  static final int EXIT_CODE = 137;

  private final String point = System.getProperty("kill", "");
  private volatile boolean hasSentOffsets;
  private volatile boolean hasCommitted;

  /**
   * The kill point just after the first commit. The source offsets are the last records of a
   * transaction, so the next send means that the transaction has committed.
   */
  @Override
  public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
    hasCommitted = hasSentOffsets;
    hasSentOffsets = hasCommitted || record.topic().equals("offsets");
    haltAt("after");
    return record;
  }

  /**
   * The kill point inside the second transaction. The broker has stored one of its records, and the
   * transaction cannot commit before this method returns.
   */
  @Override
  public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
    haltAt("inside");
  }

  private void haltAt(String reached) {
    if (hasCommitted && point.equals(reached)) {
      Runtime.getRuntime().halt(EXIT_CODE);
    }
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {}
}
