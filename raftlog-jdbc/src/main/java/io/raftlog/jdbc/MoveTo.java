package io.raftlog.jdbc;

import io.raftlog.RaftLog;
import io.raftlog.RaftLogClient;
import java.io.IOException;
import java.io.PrintStream;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs {@link Database#moveTo} from the command line, as a client of the cluster. The class path
 * needs raftlog-transport-netty and a JDBC driver. Run it with {@code --help} for its settings.
 *
 * <pre>{@code
 * java -cp "$CLASSPATH" io.raftlog.jdbc.MoveTo orders billing 1200 --yes
 * }</pre>
 *
 * <p>White space around the content of a token or password file is ignored.
 */
public final class MoveTo {
  private static final int DONE = 0;
  private static final int FAILED = 1;
  private static final int NOT_STARTED = 2;

  private static final String USAGE =
      """
      Usage: java -cp CLASSPATH io.raftlog.jdbc.MoveTo LOG NAME OFFSET [--force] [--yes]

      Sets the offset of the consumer group or outbox NAME in both the database and the log.
      Without --yes, it only prints what it would do.

      After a restore of the log, it refuses a move that contradicts the database's offsets.
      With --force, the group applies all records from OFFSET on, even if it has applied them
      before, and also the earlier records that the database lacks.

      It reads its settings from the environment, because other users can see a command line:
        RAFTLOG_CLUSTER            the cluster's name
        RAFTLOG_SERVERS            the members' client ports, as HOST:PORT,...
        RAFTLOG_CLIENT_TOKEN       a client token, or RAFTLOG_CLIENT_TOKEN_FILE
        RAFTLOG_CA                 a PEM file with the CA certificates for TLS
        RAFTLOG_PLAINTEXT          true allows connections without TLS beyond loopback
        JDBC_URL                   the database and schema that have raftlog's tables
        JDBC_USER                  the database user
        JDBC_PASSWORD              that user's password, or JDBC_PASSWORD_FILE
      """;

  private MoveTo() {}

  /**
   * Runs the command. It exits with 0 after a move, with 1 after a failure, and with 2 if the
   * arguments are malformed or lack {@code --yes}.
   *
   * @param args the log, the name of the consumer group or outbox, the offset, {@code --yes}, and
   *     optionally {@code --force} for {@link Database#forceMoveTo}
   * @throws InterruptedException if the thread is interrupted while it waits for the log
   */
  public static void main(String[] args) throws InterruptedException {
    System.exit(run(List.of(args), System.getenv(), System.out, System.err));
  }

  static int run(
      List<String> args, Map<String, String> environment, PrintStream out, PrintStream err)
      throws InterruptedException {
    List<String> words = new ArrayList<>(args);
    boolean isConfirmed = words.remove("--yes");
    boolean isForced = words.remove("--force");
    if (words.contains("--help") || words.contains("-h")) {
      out.print(USAGE);
      return DONE;
    }
    if (words.size() != 3 || !words.get(2).matches("[0-9]{1,18}")) {
      // Do not print the arguments, because a mistaken option may contain a password.
      err.printf("expected a log, a name, and an offset that consists of digits%n%n%s", USAGE);
      return NOT_STARTED;
    }
    try {
      MoveSettings settings = new MoveSettings(environment);
      Connections connections =
          new Connections(settings.dataSource(), Database.DEFAULT_IDLE_TIMEOUT);
      try (RaftLogClient client = settings.startClient()) {
        RaftLog log = client.log(words.get(0));
        long offset = Long.parseLong(words.get(2));
        out.println(Moves.preview(connections, log, words.get(1), offset, isForced));
        if (!isConfirmed) {
          out.println("Nothing was changed. Add --yes to move the offset.");
          return NOT_STARTED;
        }
        out.println(
            Moves.move(connections, log, words.get(1), "", offset, isForced)
                ? "The offset was moved."
                : "The offset was moved, but the group may still be paused. To continue, run `raftlog subscriptions resume`.");
        return DONE;
      }
    } catch (SQLException e) {
      err.println(
          SqlFailure.of(e) == SqlFailure.OWN_SCHEMA
              ? "cannot use raftlog's tables; check the database and schema in JDBC_URL, and the privileges of JDBC_USER: "
                  + Problems.firstLine(e)
              : Problems.describe(e));
    } catch (IOException | RuntimeException e) {
      err.println(e.getMessage() == null ? e : e.getMessage());
    } catch (NoClassDefFoundError e) {
      err.println("add raftlog-transport-netty and its dependencies to the class path: " + e);
    }
    if (isConfirmed) {
      err.println("The move was not completed. Correct the cause, and repeat the command.");
    }
    return FAILED;
  }
}
