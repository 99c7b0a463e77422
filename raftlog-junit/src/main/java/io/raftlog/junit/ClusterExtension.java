package io.raftlog.junit;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts a test's cluster on demand, and closes it after the test. Stateless, because the cluster
 * is stored in the test's extension context.
 */
final class ClusterExtension implements ParameterResolver, AfterEachCallback {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(ClusterExtension.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public TestCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "each test has its own TestCluster: declare it as a parameter of the test, @BeforeEach or @AfterEach."
              + " For a cluster that tests share, use TestCluster.builder()");
    }
    ExtensionContext.Store store = context.getStore(NAMESPACE);
    TestCluster cluster = store.get(TestCluster.class, TestCluster.class);
    if (cluster == null) {
      RaftLogCluster wanted = nearestAnnotation(context);
      TestCluster.Builder builder = TestCluster.builder().nodes(wanted.nodes());
      Stream.of(wanted.logs()).forEach(builder::log);
      Stream.of(wanted.indexKeys()).forEach(builder::indexKeys);
      cluster = builder.timeout(Duration.ofSeconds(wanted.timeoutSeconds())).start();
      store.put(TestCluster.class, cluster);
    }
    return cluster;
  }

  private static RaftLogCluster nearestAnnotation(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getElement(), RaftLogCluster.class)
        .orElseGet(() -> nearestAnnotation(context.getParent().orElseThrow()));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    TestCluster cluster = context.getStore(NAMESPACE).remove(TestCluster.class, TestCluster.class);
    if (cluster != null) {
      cluster.close();
    }
  }
}
