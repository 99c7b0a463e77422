package io.raftlog;

import static io.raftlog.TestCluster.bytes;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A state machine that lists its commands. "alarm N" sets a timer N ms after the command. */
final class Ledger implements StateMachine {
  final List<String> lines = new ArrayList<>();
  private final Consumer<String> hook;
  private long alarm = NEVER;

  /**
   * Creates a ledger that calls {@code hook} with each command after applying it, and with "save"
   * or "load" for each line of a snapshot.
   */
  Ledger(Consumer<String> hook) {
    this.hook = hook;
  }

  @Override
  public byte[] apply(LogRecord command) {
    String line = new String(command.payloadBytes(), StandardCharsets.UTF_8);
    lines.add(line);
    if (line.startsWith("alarm ")) {
      alarm = command.timestamp() + Long.parseLong(line.substring(6));
    }
    hook.accept(line);
    return bytes(Integer.toString(lines.size()));
  }

  @Override
  public long wakeAt() {
    return alarm;
  }

  @Override
  public void onTime(long nowMillis) {
    lines.add("rang late by " + (nowMillis - alarm));
    alarm = NEVER;
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeLong(alarm);
    out.writeInt(lines.size());
    for (String line : lines) {
      hook.accept("save");
      // writeUTF encodes one character at a time, which takes seconds for a large snapshot.
      byte[] encoded = bytes(line);
      out.writeShort(encoded.length);
      out.write(encoded);
    }
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    alarm = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      hook.accept("load");
      byte[] encoded = new byte[in.readUnsignedShort()];
      in.readFully(encoded);
      lines.add(new String(encoded, StandardCharsets.UTF_8));
    }
  }
}
