package io.raftlog.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlog.Failure;
import io.raftlog.Feed;
import io.raftlog.LogOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLogNode;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.examples.ledger.Accounts.Account;
import io.raftlog.netty.NettyTransport;
import io.raftlog.rocksdb.RocksDbStorage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One instance of the ledger service, with a raftlog node inside. Where a real service has HTTP, it
 * reads one request from each line of its input, and prints one response.
 */
final class Teller {
  /** The response after a temporary failure. The caller must repeat its request. */
  static final String RETRY = "retry";

  private static final String LOG = "accounts";

  private final Accounts accounts;
  private final PrivacyDesk privacy;

  /** A projection: all balances, built from the whole log. */
  private final Map<String, Long> balances = new ConcurrentHashMap<>();

  private final Feed projection;

  private Teller(RaftLogNode node) {
    accounts =
        new Accounts(node.decider(LOG, () -> new Account(0, Long.MAX_VALUE), Account::apply));
    privacy = new PrivacyDesk(node, LOG);
    projection = node.log(LOG).subscribe(StartAt.earliest(), this::project);
  }

  /**
   * Serves requests until the input ends. The arguments are the id, the members and a directory.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (RaftLogNode node =
        RaftLogNode.builder(arguments[0])
            .cluster("ledger")
            .members(arguments[1])
            .transport(NettyTransport.builder().build())
            .storage(RocksDbStorage.at(Path.of(arguments[2], arguments[0])))
            .log(LOG)
            .indexKeys(LOG)
            .log(PrivacyDesk.KEYS_LOG, LogOptions.builder().retention(Retention.NEEDED).build())
            .start()) {
      Teller teller = new Teller(node);
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        System.out.println(teller.respond(line.split(" ", -1)));
      }
    }
  }

  private void project(LogRecord event) {
    String account = Objects.requireNonNull(event.keyText());
    balances.merge(account, Long.parseLong(event.text()), Long::sum);
  }

  private String respond(String[] words) throws InterruptedException {
    try {
      return switch (words[0]) {
        case "open" -> {
          accounts.open(words[1], Long.parseLong(words[2]));
          yield "open";
        }
        case "transfer" ->
            accounts.transfer(words[1], words[2], words[3], Long.parseLong(words[4]))
                ? "done"
                : "refused";
        case "audit" -> audit(words[1]);
        default -> privacy.respond(words);
      };
    } catch (RuntimeException e) {
      if (Failure.of(e).retry() != Failure.Retry.LATER) {
        throw e;
      }
      return RETRY;
    }
  }

  /** Returns the balance from the history, the lowest balance ever, and the projected balance. */
  private String audit(String name) throws InterruptedException {
    Account account = accounts.decider().state(name);
    projection.caughtUp().join();
    return account.cents() + " " + account.lowestCents() + " " + balances.getOrDefault(name, 0L);
  }
}
