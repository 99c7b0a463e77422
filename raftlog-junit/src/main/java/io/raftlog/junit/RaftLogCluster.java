package io.raftlog.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test a cluster of its own, as a parameter of type {@link TestCluster}. The test's
 * {@code @BeforeEach} and {@code @AfterEach} methods get the same cluster. It is ready when it is
 * passed, and closed after the test.
 *
 * <p>An annotation on a method overrides the annotation on its class, which in turn overrides the
 * annotation on an enclosing class.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ClusterExtension.class)
public @interface RaftLogCluster {
  /** {@return the number of nodes; their ids are n1, n2 and so on} */
  int nodes() default 3;

  /** {@return the ids of the logs; methods that take no log id use the first} */
  String[] logs() default TestCluster.DEFAULT_LOG;

  /** {@return the logs whose keys all nodes index: names, or prefixes followed by {@code *}} */
  String[] indexKeys() default {};

  /**
   * {@return how long each waiting method of {@link TestCluster} may block before the test fails}
   */
  int timeoutSeconds() default TestCluster.DEFAULT_TIMEOUT_SECONDS;
}
