package io.raftlog.benchmarks.contender;

import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Copies one Kafka topic to another exactly once, with one transaction for each poll.
 *
 * <p>Kafka rejects a transaction's first requests until the previous transaction is complete
 * (KAFKA-20000). The default backoffs before the retries would about double the latency, so both
 * the producer and the brokers retry sooner.
 */
final class TransactionalStep implements KafkaGroup.Handler {
  static final int RETRY_BACKOFF_MILLIS = 5;

  private final KafkaProducer<byte[], byte[]> producer;
  private final String output;

  private TransactionalStep(KafkaProducer<byte[], byte[]> producer, String output) {
    this.producer = producer;
    this.output = output;
  }

  static void start(KafkaClients clients, String input, String output) {
    var producer =
        clients.producer(
            Map.of(
                "transactional.id",
                output,
                "compression.type",
                "lz4",
                "batch.size",
                131_072,
                "linger.ms",
                100,
                "retry.backoff.ms",
                RETRY_BACKOFF_MILLIS));
    producer.initTransactions();
    clients.startGroup(
        input,
        1,
        Map.of("enable.auto.commit", false, "max.poll.records", 65_536),
        new TransactionalStep(producer, output));
  }

  @Override
  public void handle(
      KafkaConsumer<ByteBuffer, ByteBuffer> consumer,
      ConsumerRecords<ByteBuffer, ByteBuffer> records) {
    if (records.isEmpty()) {
      return;
    }
    producer.beginTransaction();
    for (var record : records) {
      // The commit fails if a send has failed.
      var unused =
          producer.send(
              new ProducerRecord<>(
                  output, Utils.toArray(record.key()), Utils.toArray(record.value())));
    }
    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
    producer.commitTransaction();
  }
}
