package io.raftlog.trials.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Events;
import io.raftlog.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Implements {@link Account} with {@link Events}. This class is also loaded with the last release,
 * so it may use only that release's API.
 */
public final class EventAccount implements Account {
  static final String KEY = "account";

  private final Events events;

  public EventAccount(LoadedNode host) {
    events = host.node().events("log");
  }

  @Override
  public List<String> history() {
    List<String> payloads = new ArrayList<>();
    events.read(KEY, 0, event -> payloads.add(UTF_8.decode(event.payload()).toString())).join();
    return payloads;
  }

  @Override
  public OptionalLong append(String requestId, long version) {
    List<Message> event = List.of(Message.ofText(requestId));
    Events.Result result = events.append(requestId, KEY, version, event).join();
    return result.isAppended() ? OptionalLong.of(result.version(KEY)) : OptionalLong.empty();
  }
}
