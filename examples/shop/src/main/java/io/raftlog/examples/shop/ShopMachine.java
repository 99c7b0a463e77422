package io.raftlog.examples.shop;

import io.raftlog.LogRecord;
import io.raftlog.TypedStateMachine;
import io.raftlog.examples.web.Json;
import io.raftlog.examples.web.Reply;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Adapts {@link Shop} to raftlog's state machine API. Owned by the state machine's thread. */
public final class ShopMachine extends TypedStateMachine<Command, Reply> {
  final Shop shop = new Shop();

  public ShopMachine() {
    super(Json.codec(Command.class), Json.codec(Reply.class));
  }

  @Override
  protected Reply apply(Command command, LogRecord record) {
    return Reply.of(() -> command.applyTo(shop, record.timestamp()));
  }

  @Override
  public long wakeAt() {
    return shop.nextExpiry().orElse(NEVER);
  }

  @Override
  public void onTime(long nowMillis) {
    shop.expireCarts(nowMillis);
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    Json.MAPPER.writeValue((OutputStream) out, shop.contents());
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    shop.restore(Json.MAPPER.readValue((InputStream) in, Shop.Contents.class));
  }
}
