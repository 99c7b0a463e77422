package io.raftlog;

import static io.raftlog.ServedCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A name that an exception quotes cannot split a line of the application's log. */
@Tag("slow")
class NamesInMessagesTest {
  private static final String NAME = "first\nsecond";

  @Test
  void shouldEscapeLineBreaksInNames() {
    try (ServedCluster cluster = new ServedCluster(TestCluster.CALM)) {
      RaftLogNode node = cluster.node("n1");
      RaftLog log = node.log(LOG);
      get(log.append("p", 0, bytes("1")));
      Subscription subscription = get(log.subscription(NAME));
      get(subscription.commit(1));
      get(node.createLog("sums", TestCluster.CALM));
      node.replicated("sums", TypedMachineTest.Sum::new);

      Map<String, ThrowingCallable> calls = new LinkedHashMap<>();
      calls.put("log", () -> node.log(NAME));
      calls.put("node id", () -> new NodeId(NAME));
      calls.put("seek", () -> log.seek(NAME + " missing", StartAt.earliest()).join());
      calls.put("skip", () -> log.skip(NAME, 0).join());
      calls.put("commit", () -> subscription.commit(1, List.of(Message.ofText("2"))).join());
      calls.put(
          "ask", () -> node.commands("sums").ask(NAME, bytes(""), ReadOptions.DEFAULT).join());

      SoftAssertions.assertSoftly(
          softly ->
              calls.forEach(
                  (what, call) ->
                      softly
                          .assertThatThrownBy(call, what)
                          .hasMessageContaining("first\\nsecond")
                          .hasMessageNotContaining(NAME)));
    }
  }
}
