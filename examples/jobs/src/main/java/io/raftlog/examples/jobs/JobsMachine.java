package io.raftlog.examples.jobs;

import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import io.raftlog.examples.web.Json;
import io.raftlog.examples.web.Reply;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** All the code between the domain and the log. Owned by raftlog's thread for this machine. */
final class JobsMachine implements StateMachine {
  final Jobs jobs = new Jobs(Jobs.MAX_UNFINISHED_BYTES, Jobs.MAX_DONE_BYTES);

  @Override
  public byte[] apply(LogRecord record) {
    return Json.bytes(
        Reply.of(
            () ->
                Json.parse(record.payloadBytes(), Command.class)
                    .applyTo(jobs, record.timestamp())));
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
