package io.raftlog.examples.ledger;

import io.raftlog.RaftLogNode;
import io.raftlog.table.Table;
import java.util.HexFormat;

/** Serves a {@link Teller}'s requests that concern personal data. */
final class PrivacyDesk {
  /** The log of the table with the persons' keys. */
  static final String KEYS_LOG = "keys";

  /** The response in place of a name that cannot be read. */
  static final String UNKNOWN = "unknown";

  private final RaftLogNode node;
  private final PersonKeys keys;
  private final Holders holders;

  PrivacyDesk(RaftLogNode node, String accountsLog) {
    this.node = node;
    this.keys = new PersonKeys(Table.host(node, KEYS_LOG));
    this.holders = new Holders(node, accountsLog, keys);
  }

  String respond(String[] words) throws InterruptedException {
    return switch (words[0]) {
      case "set-name" -> {
        holders.setName(words[1], words[2], words[3]);
        yield "done";
      }
      case "name" -> holders.name(words[1]).orElse(UNKNOWN);
      case "forget" -> {
        keys.forget(words[1]);
        yield Long.toString(keys.purge(node));
      }
      case "erase" -> {
        node.eraseTrimmed(KEYS_LOG, Long.parseLong(words[1])).join();
        yield "erased";
      }
      // The example searches the files for a key. A real service never reveals a key.
      case "reveal-key" -> HexFormat.of().formatHex(keys.key(words[1]).orElseThrow());
      default -> throw new IllegalArgumentException("unknown request " + words[0]);
    };
  }
}
