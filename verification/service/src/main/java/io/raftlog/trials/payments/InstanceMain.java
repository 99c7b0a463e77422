package io.raftlog.trials.payments;

import io.raftlog.RaftLogs;
import io.raftlog.harness.Board;
import io.raftlog.harness.NodeMain;
import io.raftlog.trials.payments.app.Checkout;
import io.raftlog.trials.payments.app.Payment;
import java.io.IOException;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/**
 * One process of the service. In place of HTTP, it reads requests from its standard input, and
 * prints the responses and its readiness.
 */
@SpringBootApplication(proxyBeanMethods = false)
public final class InstanceMain {
  static final long ACCEPTED = 1;
  private static final long FAILED = 0;

  private InstanceMain() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    NodeMain node = NodeMain.begin(arguments);
    var context =
        SpringApplication.run(
            InstanceMain.class, "--spring.config.import=file:" + node.data() + ".properties");
    RaftLogs logs = context.getBean(RaftLogs.class);
    Checkout checkout = context.getBean(Checkout.class);
    Board board = new Board();
    board.show("ready", () -> logs.isReady() ? 1 : 0);
    NodeMain.inThread("board", () -> board.print(System.out));
    NodeMain.obey(line -> NodeMain.inThread("request", () -> serve(checkout, line)));
    Runtime.getRuntime().halt(0);
  }

  /** Formats a request. The instance prints its response under the name {@code call}. */
  static String request(String call, Payment payment) {
    return String.join(
        " ", call, payment.id(), payment.from(), payment.to(), Long.toString(payment.cents()));
  }

  private static void serve(Checkout checkout, String request) {
    String[] words = request.split(" ", -1);
    try {
      checkout.accept(new Payment(words[1], words[2], words[3], Long.parseLong(words[4])));
      NodeMain.tell(words[0], ACCEPTED);
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(InstanceMain.class)
          .info("request {} failed: {}", words[0], e.toString());
      NodeMain.tell(words[0], FAILED);
    }
  }
}
