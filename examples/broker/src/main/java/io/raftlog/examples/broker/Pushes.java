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
 * Posts batches to the URLs of push subscriptions, using one thread per subscription. Owned by the
 * broker's maintenance thread.
 *
 * <p>Each push thread leases its batches like any other consumer. Even if two nodes both believe
 * that they are the leader, they therefore do not post the same batch concurrently.
 */
final class Pushes {
  private static final Logger LOG = LoggerFactory.getLogger(Pushes.class);
  private static final int MAX_DELAY_SECONDS = 60;

  /**
   * Defers creating the HTTP client until the first push, because doing so loads the trust store.
   */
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

  /**
   * Ensures that a push task runs for each wanted subscription, and cancels all other push tasks.
   */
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
      // Log only the exception's type, because its message may quote the receiver's response.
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
    // Check the URL again, because the operator may have removed it from the allow list since the
    // subscription was created.
    HttpRequest request =
        HttpRequest.newBuilder(allowed.check(subscription.getPushUrl()))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(Json.print(batch)))
            .build();
    Future<HttpResponse<Void>> response = Http.CLIENT.sendAsync(request, BodyHandlers.discarding());
    try {
      // Wait for at most half of the lease, to leave time for the acknowledgement.
      return response
          .get(subscription.getLeaseSeconds() * 500L, TimeUnit.MILLISECONDS)
          .statusCode();
    } finally {
      response.cancel(true);
    }
  }
}
