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

/** All the code between the domain and the log. Owned by raftlog's thread for this machine. */
final class JobsMachine extends TypedStateMachine<Command, Reply> {
  final Jobs jobs = new Jobs(Jobs.MAX_UNFINISHED_BYTES, Jobs.MAX_DONE_BYTES);

  JobsMachine() {
    super(Json.codec(Command.class), Json.codec(Reply.class));
  }

  @Override
  protected Reply apply(Command command, LogRecord record) {
    return Reply.of(() -> command.applyTo(jobs, record.timestamp()));
  }

  @Override
  public long wakeAt() {
    return jobs.table.nextTimer().map(Job::at).orElse(NEVER);
  }

  @Override
  public void onTime(long nowMillis) {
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
