package io.raftlog.examples.jobs;

import io.raftlog.Consistency;
import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.examples.web.Json;
import io.raftlog.examples.web.Refusal;
import io.raftlog.examples.web.Reply;
import io.raftlog.examples.web.Request;
import io.raftlog.examples.web.Routes;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The job queue's HTTP routes. Thread-safe. */
final class JobsHttp {
  /** Fits the largest payload even if JSON escapes every byte as six characters. */
  static final int MAX_BODY_BYTES = 1 << 20;

  private static final long MAX_WAIT_MILLIS = 30_000;

  final Routes<JobsMachine> routes;
  private final Replicated<JobsMachine> machine;

  JobsHttp(RaftLogNode node, Replicated<JobsMachine> machine) {
    this.machine = machine;
    routes = new Routes<>(node, machine, MAX_BODY_BYTES);
    routes.leader("/leader", node.log(JobsService.LOG));
    routes.command("POST", "/jobs", Command.Submit.class);
    routes.add(
        "POST",
        "/queues/{queue}/lease",
        request -> routes.submit(request, Command.Lease.class).thenCompose(this::withPayload));
    routes.command("POST", "/jobs/{job}/extend", Command.Extend.class);
    routes.command("POST", "/jobs/{job}/complete", Command.Complete.class);
    routes.command("POST", "/jobs/{job}/fail", Command.Fail.class);
    routes.command("POST", "/jobs/{job}/revive", Command.Revive.class);
    routes.command("DELETE", "/jobs/{job}", Command.Delete.class);
    routes.query(
        "/jobs/{job}", (state, request) -> state.jobs.job(Command.id(request.variable("job"))));
    routes.query(
        "/queues",
        (state, request) -> state.jobs.table.queuesAfter(request.parameter("after", "")));
    routes.query("/queues/{queue}", (state, request) -> state.jobs.table.counts(queue(request)));
    routes.add("GET", "/queues/{queue}/wait", this::awaitJob);
    for (Job.State listed : Job.State.values()) {
      routes.query(
          "/queues/{queue}/" + listed.name().toLowerCase(Locale.ROOT),
          (state, request) ->
              state.jobs.table.jobsAfter(
                  queue(request), listed, Command.id(request.parameter("after", "0"))));
    }
  }

  /**
   * Replaces a lease's receipt with the full job, including its payload. A local query is
   * sufficient, because this node has just applied the lease command.
   */
  private CompletableFuture<Reply> withPayload(Reply reply) {
    if (reply.status() != 200) {
      return CompletableFuture.completedFuture(reply);
    }
    Command.Receipt leased = Json.MAPPER.convertValue(reply.body(), Command.Receipt.class);
    return machine.query(
        Consistency.LOCAL, state -> Reply.ok(state.jobs.held(leased.id(), leased.lease())));
  }

  /**
   * Long-polls until the queue has a ready job. Unlike polling with lease commands, this writes
   * nothing to the log.
   */
  private CompletableFuture<Reply> awaitJob(Request request) {
    String queue = queue(request);
    long millis = Refusal.number("millis", request.parameter("millis", "10000"), MAX_WAIT_MILLIS);
    return machine
        .await(state -> state.jobs.table.nextReady(queue), Duration.ofMillis(millis))
        .thenApply(job -> Reply.ok(Map.of("ready", job.isPresent())));
  }

  private static String queue(Request request) {
    Refusal.checkId("queue", request.variable("queue"));
    return request.variable("queue");
  }
}
