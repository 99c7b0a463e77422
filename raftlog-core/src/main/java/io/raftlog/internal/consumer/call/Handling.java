package io.raftlog.internal.consumer.call;

import io.raftlog.ConsumeHandler;
import io.raftlog.LogRecord;
import java.util.List;
import java.util.Objects;

/** The application's handler, and the maximum number of records per call. */
public record Handling(int maxRecords, ConsumeHandler<? super List<LogRecord>> handler) {
  public Handling {
    Objects.requireNonNull(handler, "handler must not be null");
  }

  public static Handling ofRecords(ConsumeHandler<? super LogRecord> handler) {
    Objects.requireNonNull(handler, "handler must not be null");
    return new Handling(1, records -> handler.handle(records.get(0)));
  }
}
