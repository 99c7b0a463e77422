package io.raftlog.trials.broker;

import com.google.protobuf.ByteString;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.Message;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.harness.Console;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.trials.Options;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Publishes at a rate that rises and falls in stages, and checks thresholds. Requests are sent on
 * schedule without waiting for responses, and latency is measured from the scheduled time, which
 * avoids coordinated omission. Owned by the test's main thread.
 */
final class LoadRamp {
  private static final String TOPIC = "load";
  private static final int PAYLOAD_BYTES = 256;
  private static final int MAX_IN_FLIGHT = 500;
  private static final int DRAIN_SECONDS = 30;

  /**
   * A period in which the request rate changes linearly from the previous stage's rate to {@code
   * rate}.
   */
  record Stage(int seconds, int rate) {
    static Stage parse(String text) {
      String[] parts = text.strip().split("s:", -1);
      TrialException.unless(parts.length == 2, "a stage must be like 10s:200, but is " + text);
      return new Stage(
          Options.number("a stage's seconds", parts[0], 3_600),
          parts[1].equals("0") ? 0 : Options.number("a stage's rate", parts[1], 100_000));
    }

    /** How many requests are due in the first {@code millis} milliseconds of this stage. */
    long due(int fromRate, long millis) {
      double time = millis / 1e3;
      return Math.round(fromRate * time + (rate - fromRate) * time * time / (2 * seconds));
    }
  }

  /** An upper bound for one metric: a latency percentile or the failure rate. */
  record Threshold(String figure, double bound) {
    static Threshold parse(String text) {
      Matcher parts =
          Pattern.compile("(failed|(?:publish|deliver)\\.p\\d\\d)<(\\d+(?:\\.\\d+)?)")
              .matcher(text.strip());
      TrialException.unless(
          parts.matches(),
          "a threshold must be like publish.p95<250, deliver.p99<500 or failed<1, but is " + text);
      return new Threshold(parts.group(1), Double.parseDouble(parts.group(2)));
    }
  }

  private final List<Stage> stages;
  private final List<Threshold> thresholds;
  private final Histogram publishMicros = new ConcurrentHistogram(3);
  private final Histogram deliverMicros = new ConcurrentHistogram(3);
  private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);
  private long scheduled;

  LoadRamp(String stages, String thresholds) {
    this.stages = Stream.of(stages.split(",", -1)).map(Stage::parse).toList();
    this.thresholds = Stream.of(thresholds.split(",", -1)).map(Threshold::parse).toList();
  }

  void run(BrokerClient client, Console console) throws InterruptedException {
    client.createTopic(TOPIC);
    Thread subscriber =
        new Thread(
            new FutureTask<>(
                () -> {
                  client.follow(client.anyUrl(), TOPIC, 0, this::received);
                  return true;
                }));
    subscriber.setDaemon(true);
    subscriber.start();
    int rate = 0;
    for (Stage stage : stages) {
      console.say("from %d to %d requests a second in %d s", rate, stage.rate(), stage.seconds());
      long beganNanos = System.nanoTime();
      long before = scheduled;
      for (long millis = 1; millis <= stage.seconds() * 1_000L; millis++) {
        long dueNanos = beganNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (System.nanoTime() - dueNanos < 0) {
          LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        for (; scheduled < before + stage.due(rate, millis); scheduled++) {
          publish(client, dueNanos);
        }
      }
      rate = stage.rate();
    }
    permits.acquire(MAX_IN_FLIGHT);
    Waiting.until(
        "the delivery of all confirmed messages",
        Duration.ofSeconds(DRAIN_SECONDS),
        () -> deliverMicros.getTotalCount() >= publishMicros.getTotalCount());
    checkThresholds(console);
  }

  /** Sends one request. If too many requests are in flight, it is skipped and counts as failed. */
  private void publish(BrokerClient client, long dueNanos) {
    if (!permits.tryAcquire()) {
      return;
    }
    PublishRequest.Builder request = PublishRequest.newBuilder().setTopic(TOPIC);
    request
        .addMessagesBuilder()
        .setData(ByteString.copyFrom(ByteBuffer.allocate(PAYLOAD_BYTES).putLong(0, dueNanos)));
    var unused =
        client
            .http
            .sendAsync(client.post("Publish", request), BodyHandlers.discarding())
            .whenComplete(
                (response, failure) -> {
                  if (failure == null && response.statusCode() == 200) {
                    publishMicros.recordValue(microsSince(dueNanos));
                  }
                  permits.release();
                });
  }

  private boolean received(Batch batch) {
    for (Message message : batch.getMessagesList()) {
      deliverMicros.recordValue(microsSince(message.getData().asReadOnlyByteBuffer().getLong()));
    }
    return true;
  }

  private static long microsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - nanos);
  }

  private void checkThresholds(Console console) {
    console.say(
        "%d requests, %d confirmed, %d delivered",
        scheduled, publishMicros.getTotalCount(), deliverMicros.getTotalCount());
    for (String kind : List.of("publish", "deliver")) {
      console.say(
          "%s: p50 %.1f ms, p95 %.1f ms, p99 %.1f ms",
          kind, value(kind + ".p50"), value(kind + ".p95"), value(kind + ".p99"));
    }
    boolean allMet = publishMicros.getTotalCount() > 0;
    for (Threshold threshold : thresholds) {
      double value = value(threshold.figure());
      boolean met = value < threshold.bound();
      console.say(
          "%s: %s < %s, is %.1f",
          met ? "met" : "MISSED", threshold.figure(), threshold.bound(), value);
      allMet &= met;
    }
    TrialException.unless(allMet, "the load test missed its thresholds");
  }

  /** Returns percent for failures, and milliseconds for latencies. */
  private double value(String figure) {
    if (figure.equals("failed")) {
      return 100.0 * (scheduled - publishMicros.getTotalCount()) / scheduled;
    }
    Histogram micros = figure.startsWith("publish") ? publishMicros : deliverMicros;
    return micros.getValueAtPercentile(Integer.parseInt(figure.substring(figure.length() - 2)))
        / 1e3;
  }
}
