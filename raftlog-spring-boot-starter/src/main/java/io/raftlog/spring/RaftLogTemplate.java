package io.raftlog.spring;

import io.raftlog.AppendResult;
import io.raftlog.Message;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends objects to the logs of a node, each call exactly once and in the order of the calls.
 * Thread-safe; only {@link #close} blocks.
 *
 * <p>The first append to a log registers a producer. Appends wait for that, however long the
 * cluster takes to form. A producer that the log has forgotten is registered again.
 */
public final class RaftLogTemplate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLogTemplate.class);

  private final RaftLogNode node;
  private final String producerId;
  private final PayloadConverter converter;
  private final Duration closeTimeout;
  private final Map<String, LazyProducer> producers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * Creates a template; the starter has one as a bean.
   *
   * @param node the node, which must be closed after this template
   * @param producerId an id that no other writer uses, 1 to 255 bytes of UTF-8
   * @param converter converts objects to payloads
   * @param closeTimeout how long {@link #close} waits for appends
   */
  public RaftLogTemplate(
      RaftLogNode node, String producerId, PayloadConverter converter, Duration closeTimeout) {
    Names.check("producer id", producerId);
    this.node = node;
    this.producerId = producerId;
    this.converter = converter;
    this.closeTimeout = closeTimeout;
  }

  /**
   * Appends one record. The future completes and fails like that of {@link
   * io.raftlog.Producer#append(byte[])}, and has no timeout. It fails with {@link
   * IllegalArgumentException} when the record is too large.
   *
   * @param logId one of the node's logs
   * @param value see {@link #message}
   * @return the record's offset
   * @throws IllegalArgumentException when the node has no such log, or the value cannot be
   *     converted
   */
  public CompletableFuture<AppendResult> append(String logId, Object value) {
    return appendAll(logId, List.of(message(value)));
  }

  /** Appends one record for each value, atomically; see {@link #append}. */
  public CompletableFuture<AppendResult> appendAll(String logId, List<?> values) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("values must not be empty");
    }
    List<Message> messages = values.stream().map(this::message).toList();
    LazyProducer producer = producerOf(node.log(logId));
    if (closed) {
      producer.close();
    }
    return producer.append(messages);
  }

  private LazyProducer producerOf(RaftLog log) {
    LazyProducer known = producers.get(log.id());
    if (known != null && known.log().equals(log)) {
      return known;
    }
    // Logs may be deleted, and created again under the same id.
    producers.values().removeIf(producer -> !producer.log().status().isAlive());
    return producers.computeIfAbsent(log.id(), id -> new LazyProducer(log, producerId));
  }

  /**
   * Converts a value to a message, to which a key and headers can be added.
   *
   * @param value a {@code String}, {@code byte[]}, {@code ByteBuffer}, {@link Message}, or an
   *     object for the {@link PayloadConverter}
   * @return a message with a copy of the value
   * @throws IllegalArgumentException when the value cannot be converted
   */
  public Message message(Object value) {
    Objects.requireNonNull(value, "value must not be null");
    return value instanceof Message message
        ? message
        : Message.of(Payloads.write(value, converter));
  }

  /** Waits for the appends in flight, at most for the timeout, and refuses later ones. */
  @Override
  public void close() {
    closed = true;
    try {
      CompletableFuture.allOf(
              producers.values().stream()
                  .map(LazyProducer::whenIdle)
                  .toArray(CompletableFuture[]::new))
          .get(closeTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "node={} closes with appends that have no outcome after {}", node.id(), closeTimeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      producers.values().forEach(LazyProducer::close);
    }
  }
}
