package io.raftlog;

import io.raftlog.memory.MemoryNetwork;
import java.lang.annotation.ElementType;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that reruns a contract test class through clients. {@link TestCluster#log} then
 * returns the log of a client that is connected only to the given member. The switch is static, so
 * a JVM must run one test class at a time.
 */
final class OnClients implements BeforeAllCallback, AfterAllCallback, BeforeTestExecutionCallback {
  /** Skips a test on clients, because clients behave differently. */
  @java.lang.annotation.Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  @interface MembersOnly {
    /** Explains how clients differ. */
    String value();
  }

  /** The methods that still go to the member, because tests use them to set up the cluster. */
  private static final Set<String> OF_MEMBER =
      Set.of("status", "transferLeadership", "changeRetention", "consumers");

  private static final AtomicBoolean IS_ON = new AtomicBoolean();

  static boolean isOn() {
    return IS_ON.get();
  }

  /** Starts a client that has the node's id and connects only to that node. */
  static RaftLogClient clientOf(RaftLogNode node) {
    MemoryNetwork network = new MemoryNetwork();
    node.serveClients(
        network.listen(),
        token -> Optional.of(ClientRights.of("tests").allowAll("*").withMaxSubscriptions(2_000)));
    return RaftLogClient.builder()
        .id(node.id().value())
        .cluster("test")
        .token("any")
        .transport(network.dial())
        .start();
  }

  static RaftLog log(RaftLog ofMember, RaftLogClient client) {
    RaftLog ofClient = client.log(ofMember.id());
    return (RaftLog)
        Proxy.newProxyInstance(
            RaftLog.class.getClassLoader(),
            new Class<?>[] {RaftLog.class},
            (proxy, method, arguments) -> {
              try {
                return method.invoke(
                    OF_MEMBER.contains(method.getName()) ? ofMember : ofClient, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    IS_ON.set(true);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    IS_ON.set(false);
  }

  /**
   * Aborts members-only tests. An ExecutionCondition would skip their teardown, and leak a cluster
   * that a field initializer has started.
   */
  @Override
  public void beforeTestExecution(ExtensionContext context) {
    MembersOnly only = context.getRequiredTestMethod().getAnnotation(MembersOnly.class);
    if (only != null) {
      Assumptions.abort(only.value());
    }
  }
}
