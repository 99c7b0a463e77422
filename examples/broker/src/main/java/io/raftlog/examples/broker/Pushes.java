package io.raftlog.examples.broker;

import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.Subscription;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Posts batches to the addresses of push subscriptions, with a thread for each. Owned by the
 * broker's upkeep thread. A pusher leases its batches like any consumer, so two nodes that both
 * believe to lead do not post the same batch at once.
 */
final class Pushes {
  private static final Logger LOG = LoggerFactory.getLogger(Pushes.class);
  private static final int MAX_DELAY_SECONDS = 60;

  /** Loaded at the first push, because a client reads the trusted certificates. */
  private static final class Http {
    static final HttpClient CLIENT =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
  }

  private final Subscriptions subscriptions;
  private final AllowList allowed;
  private final ExecutorService threads;
  private final Map<Subscription, Future<?>> running = new HashMap<>();

  Pushes(Subscriptions subscriptions, AllowList allowed, ExecutorService threads) {
    this.subscriptions = subscriptions;
    this.allowed = allowed;
    this.threads = threads;
  }

  /** Runs a pusher for each of these subscriptions, and stops the others. */
  void runOnly(Set<Subscription> wanted) {
    running.forEach(
        (subscription, pusher) -> {
          if (!wanted.contains(subscription)) {
            pusher.cancel(true);
          }
        });
    running.values().removeIf(Future::isDone);
    for (Subscription subscription : wanted) {
      running.computeIfAbsent(subscription, same -> threads.submit(() -> push(same)));
    }
  }

  private void push(Subscription subscription) {
    PullRequest pull =
        PullRequest.newBuilder()
            .setTopic(subscription.getTopic())
            .setSubscription(subscription.getSubscription())
            .setWaitSeconds(Limits.MAX_WAIT_SECONDS)
            .build();
    try {
      while (!Thread.interrupted()) {
        subscriptions.deliver(
            subscription.getPushUrl(), pull, batch -> deliver(subscription, batch));
      }
    } catch (InterruptedException | RuntimeException e) {
      LOG.debug("a pusher stopped until the next upkeep: {}", Refusal.of(e).reason());
    }
  }

  private void deliver(Subscription subscription, Batch batch) throws InterruptedException {
    if (!batch.hasReceipt()) {
      return;
    }
    String problem;
    try {
      int status = post(subscription, batch);
      if (status / 100 == 2) {
        subscriptions.ack(batch.getReceipt());
        return;
      }
      problem = "status " + status;
    } catch (ExecutionException e) {
      // The exception's message may quote the receiver's answer.
      problem = Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName();
    } catch (TimeoutException e) {
      problem = "no answer in time";
    } catch (Refusal e) {
      problem = e.reason();
    }
    int delay = (int) Math.min(MAX_DELAY_SECONDS, Math.pow(2, batch.getAttempt() - 1));
    LOG.warn(
        "push failed: {}; retrySeconds={} receipt={}",
        problem,
        delay,
        Json.print(batch.getReceipt()));
    subscriptions.nack(batch.getReceipt().toBuilder().setDelaySeconds(delay).build());
  }

  private int post(Subscription subscription, Batch batch)
      throws InterruptedException, ExecutionException, TimeoutException {
    // Checked again: the operator may have shortened the list since the subscription was made.
    HttpRequest request =
        HttpRequest.newBuilder(allowed.check(subscription.getPushUrl()))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(Json.print(batch)))
            .build();
    Future<HttpResponse<Void>> response = Http.CLIENT.sendAsync(request, BodyHandlers.discarding());
    try {
      // Half of the lease, to leave time for the acknowledgement.
      return response
          .get(subscription.getLeaseSeconds() * 500L, TimeUnit.MILLISECONDS)
          .statusCode();
    } finally {
      response.cancel(true);
    }
  }
}
