package io.raftlog.examples.jobs;

import io.raftlog.LogRecord;
import io.raftlog.TypedStateMachine;
import io.raftlog.examples.web.Json;
import io.raftlog.examples.web.Reply;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;

/** Adapts {@link Jobs} to raftlog's state machine API. Owned by the state machine's thread. */
final class JobsMachine extends TypedStateMachine<Command, Reply> {
  final Jobs jobs = new Jobs(Jobs.MAX_UNFINISHED_BYTES, Jobs.MAX_DONE_BYTES, this::report);

  private final long startMillis;
  private final Consumer<String> lines;
  private long nowMillis;

  /**
   * Creates a state machine that reports each job transition to {@code lines}. Transitions before
   * {@code startMillis} are omitted, so replaying the log after a restart does not report them
   * again.
   */
  JobsMachine(long startMillis, Consumer<String> lines) {
    super(Json.codec(Command.class), Json.codec(Reply.class));
    this.startMillis = startMillis;
    this.lines = lines;
  }

  private void report(String step, Job job) {
    if (nowMillis >= startMillis) {
      lines.accept(
          "job=%s %s queue=%s state=%s attempts=%s lease=%s"
              .formatted(job.id(), step, job.queue(), job.state(), job.attempts(), job.lease()));
    }
  }

  @Override
  protected Reply apply(Command command, LogRecord record) {
    nowMillis = record.timestamp();
    return Reply.of(() -> command.applyTo(jobs, nowMillis));
  }

  @Override
  public long wakeAt() {
    return jobs.table.nextTimer().map(Job::at).orElse(NEVER);
  }

  @Override
  public void onTime(long nowMillis) {
    this.nowMillis = nowMillis;
    jobs.advance(nowMillis);
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    Json.MAPPER.writeValue((OutputStream) out, jobs.contents());
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    jobs.restore(Json.MAPPER.readValue((InputStream) in, Jobs.Contents.class));
  }
}
