package io.raftlog.trials.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftlog.harness.ProcessCluster;
import io.raftlog.harness.TrialException;
import io.raftlog.harness.Waiting;
import io.raftlog.trials.jobs.Scenario.Fate;
import io.raftlog.trials.service.ServiceClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the clients and workers of one scenario, each on its own thread. Thread-safe. */
final class Load implements AutoCloseable {
  static final int CLIENTS = 16;
  static final int WORKERS = 16;

  /**
   * The maximum number of jobs that are submitted but not completed. Without this limit, the
   * latency would mostly measure the backlog.
   */
  static final int WINDOW = 64;

  private record Held(int number, long id, long lease) {}

  final History history;

  /**
   * When each job was submitted, relative to the start and indexed by job number. Read it only
   * after {@link #finish}.
   */
  final long[] submittedNanos;

  final long[] completedNanos;

  private final ServiceClient client;
  private final Scenario scenario;
  private final String queue;
  private final String path;
  private final int completable;
  private final long beganNanos = System.nanoTime();
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS + WORKERS);
  private final Semaphore window = new Semaphore(WINDOW);
  private final AtomicInteger nextNumber = new AtomicInteger();
  private final Map<Integer, Held> abandoned = new ConcurrentHashMap<>();
  private volatile @Nullable Exception failure;

  Load(ServiceClient client, Scenario scenario, String queue) {
    this.client = client;
    this.scenario = scenario;
    this.queue = queue;
    path = "/queues/" + queue;
    history = new History(scenario);
    submittedNanos = new long[scenario.jobs()];
    completedNanos = new long[scenario.jobs()];
    completable =
        (int)
            IntStream.range(0, scenario.jobs())
                .filter(number -> scenario.fate(number) != Fate.ALWAYS_FAILS)
                .count();
  }

  void start() {
    for (int i = 0; i < CLIENTS + WORKERS; i++) {
      ProcessCluster.Steps role = i < CLIENTS ? this::submitAll : this::work;
      threads.execute(
          () -> {
            try {
              role.run();
            } catch (RuntimeException | IOException | InterruptedException e) {
              failure = e;
            }
          });
    }
  }

  private void submitAll() throws InterruptedException {
    long lastId = 0;
    for (int number = nextNumber.getAndIncrement();
        number < scenario.jobs();
        number = nextNumber.getAndIncrement()) {
      Fate fate = scenario.fate(number);
      if (fate != Fate.ALWAYS_FAILS) {
        window.acquire();
      }
      Map<String, ?> job =
          Map.ofEntries(
              Map.entry("queue", queue),
              Map.entry("payload", scenario.payload(number)),
              Map.entry("priority", scenario.priority(number)),
              Map.entry("delayMillis", fate == Fate.DELAYED ? 300 : 0),
              Map.entry("maxAttempts", fate == Fate.ALWAYS_FAILS ? 2 : 1000),
              Map.entry("backoffMillis", 20));
      submittedNanos[number] = System.nanoTime() - beganNanos;
      ServiceClient.Response response =
          scenario.isRough() ? client.change("POST", "/jobs", job) : client.post("/jobs", job);
      long id = response.expect(201).path("id").asLong();
      TrialException.unless(id > lastId, "one client got job " + id + " after job " + lastId);
      lastId = id;
      history.submitted(number, id);
    }
  }

  private void work() throws InterruptedException {
    boolean isReady = false;
    while (!threads.isShutdown()) {
      if (!isReady) {
        isReady = client.get(path + "/wait?millis=200").path("ready").asBoolean();
        continue;
      }
      ServiceClient.Response leased =
          client.post(path + "/lease", Map.of("leaseMillis", scenario.isRough() ? 1500 : 30_000));
      isReady = leased.status() != 204;
      if (isReady && isAccepted(leased)) {
        process(leased.body());
      }
    }
  }

  private void process(JsonNode job) throws InterruptedException {
    String payload = job.path("payload").asText();
    int number = Integer.parseInt(payload.substring(0, payload.indexOf(' ')));
    Held held = new Held(number, job.path("id").asLong(), job.path("lease").asLong());
    TrialException.unless(payload.equals(scenario.payload(number)), "wrong payload in " + held);
    int attempt = job.path("attempts").asInt();
    history.leased(number, attempt, held.lease());
    Fate fate = scenario.fate(number);
    if (fate == Fate.ALWAYS_FAILS || (fate == Fate.FAILS_ONCE && attempt == 1)) {
      isAccepted(client.post("/jobs/" + held.id() + "/fail", Map.of("lease", held.lease())));
    } else if (fate == Fate.LOSES_ITS_WORKER && attempt == 1) {
      abandoned.put(number, held);
    } else {
      // If an earlier worker abandoned this job, try to complete it with the expired lease first.
      // The queue must reject that.
      Held stale = abandoned.get(number);
      TrialException.unless(
          stale == null || !complete(stale), "an expired lease completed " + held);
      complete(held);
    }
  }

  private boolean complete(Held held) throws InterruptedException {
    Map<String, ?> fields = Map.of("lease", held.lease(), "result", Long.toString(held.lease()));
    if (!isAccepted(client.post("/jobs/" + held.id() + "/complete", fields))) {
      return false;
    }
    completedNanos[held.number()] = System.nanoTime() - beganNanos;
    history.completed(held.number(), held.lease());
    window.release();
    return true;
  }

  /**
   * Returns false for status 409, which is expected because any lease may expire while nodes are
   * down. Any other error fails the test.
   */
  private static boolean isAccepted(ServiceClient.Response response) {
    if (response.status() == 409) {
      return false;
    }
    response.expect(200);
    return true;
  }

  /**
   * Returns the fraction of the jobs that are completed, from 0 to 1. Throws if a thread has
   * failed.
   */
  double progress() {
    mustSucceed();
    return (double) history.completions() / completable;
  }

  private void mustSucceed() {
    Exception cause = failure;
    if (cause != null) {
      throw new TrialException("a client or worker failed: " + cause, cause);
    }
  }

  int abandonedLeases() {
    return abandoned.size();
  }

  /** Lets the workers empty the queue, and ends all threads. */
  void finish() throws InterruptedException {
    long sinceNanos = System.nanoTime();
    for (JsonNode counts = client.get(path); !isDrained(counts); counts = client.get(path)) {
      mustSucceed();
      TrialException.unless(
          System.nanoTime() - sinceNanos < ProcessCluster.LIMIT.toNanos(),
          "jobs are lost or stuck: " + counts);
      TimeUnit.MILLISECONDS.sleep(50);
    }
    threads.shutdown();
    Waiting.until("the workers to finish", ProcessCluster.LIMIT, threads::isTerminated);
    mustSucceed();
  }

  private boolean isDrained(JsonNode counts) {
    return counts.path("done").asInt() + counts.path("dead").asInt() >= scenario.jobs()
        && Stream.of("delayed", "ready", "leased")
            .allMatch(state -> counts.path(state).asInt() == 0);
  }

  /** Reads all finished jobs, and throws unless they agree with the history. */
  History.Findings audit() throws InterruptedException {
    Map<Long, Long> results = new HashMap<>();
    client
        .list(path + "/done")
        .forEach((id, job) -> results.put(Long.valueOf(id), job.path("note").asLong()));
    Set<Long> dead =
        client.list(path + "/dead").keySet().stream()
            .map(Long::valueOf)
            .collect(Collectors.toSet());
    History.Findings findings = history.compare(results, dead);
    TrialException.unless(findings.equals(History.Findings.NONE), queue + " has " + findings);
    return findings;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
