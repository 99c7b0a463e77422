package io.raftlog.cli;

import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;

/** A state machine that fails at every command. */
final class BrokenStateMachine implements StateMachine {
  @Override
  public byte[] apply(LogRecord command) {
    throw new IllegalStateException("no such item");
  }

  @Override
  public void save(DataOutputStream out) {}

  @Override
  public void load(DataInputStream in) {}
}
