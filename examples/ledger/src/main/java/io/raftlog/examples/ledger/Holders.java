package io.raftlog.examples.ledger;

import io.raftlog.Decider;
import io.raftlog.Header;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.RaftLogs;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Stores the name of an account's holder in the account's history, encrypted with the holder's key.
 * The event changes the balance by 0 cents, and has the name in a header. In this example, an
 * account's id also identifies its holder.
 */
final class Holders {
  private static final String HEADER = "holder";

  private final PersonKeys keys;

  /** The state is the latest encrypted name. It holds no plain text, so it may be snapshotted. */
  private final Decider<byte[]> decider;

  Holders(RaftLogs logs, String logId, PersonKeys keys) {
    this.keys = keys;
    this.decider = logs.decider(logId, () -> new byte[0], Holders::apply);
  }

  private static byte[] apply(byte[] encryptedName, LogRecord event) {
    ByteBuffer header = event.header(HEADER).map(Header::value).orElse(null);
    if (header == null) {
      return encryptedName;
    }
    byte[] changed = new byte[header.remaining()];
    header.get(changed);
    return changed;
  }

  /**
   * Sets the holder's name at most once for an id. A retry succeeds even after the holder was
   * forgotten.
   *
   * @throws IllegalStateException if the request is new, and the holder was forgotten
   */
  void setName(String id, String account, String name) throws InterruptedException {
    if (decider.state(account).length == 0) {
      // A decision must have no side effects, so create the key first. Do that only for the first
      // name, because a new key would hide the loss of an earlier key.
      keys.create(account);
    }
    // The request's text must omit the name: its hash is never erased, and a name can be guessed.
    decider.decide(
        id,
        account,
        "set name",
        earlier -> List.of(Message.ofText("0").withHeader(HEADER, keys.encrypt(account, name))));
  }

  /** Returns the holder's name, or empty if it was never set or the holder was forgotten. */
  Optional<String> name(String account) throws InterruptedException {
    byte[] encrypted = decider.state(account);
    return encrypted.length == 0 ? Optional.empty() : keys.decrypt(account, encrypted);
  }
}
