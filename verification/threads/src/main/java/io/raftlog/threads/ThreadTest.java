package io.raftlog.threads;

import io.raftlog.internal.consumer.delivery.DeliveryRaces;
import io.raftlog.internal.events.KeyLocksRaces;
import io.raftlog.internal.handles.CapacityWaitersRaces;
import io.raftlog.internal.node.schedule.NodeLoopRaces;
import io.raftlog.internal.replica.log.TailCacheRaces;
import io.raftlog.rocksdb.BatchWriterRaces;
import io.raftlog.threads.tests.ClassRaces;
import io.raftlog.threads.tests.CloseRaces;
import io.raftlog.threads.tests.FailoverRaces;
import io.raftlog.threads.tests.NodeRaces;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A method with {@link Schedules}. Its name is unique among all thread tests. */
record ThreadTest(Method method) {
  /** All tests. The slowest classes are first, so that the parallel JVMs finish together. */
  static final List<ThreadTest> ALL =
      Stream.of(
              FailoverRaces.class,
              CloseRaces.class,
              NodeRaces.class,
              ClassRaces.class,
              NodeLoopRaces.class,
              DeliveryRaces.class,
              TailCacheRaces.class,
              CapacityWaitersRaces.class,
              KeyLocksRaces.class,
              BatchWriterRaces.class)
          .flatMap(
              type ->
                  Arrays.stream(type.getMethods()).sorted(Comparator.comparing(Method::getName)))
          .filter(method -> method.isAnnotationPresent(Schedules.class))
          .map(ThreadTest::new)
          .toList();

  static ThreadTest named(String name) {
    List<ThreadTest> found = ALL.stream().filter(test -> test.name().equals(name)).toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          "exactly one test must be named %s, but the tests are %s"
              .formatted(name, ALL.stream().map(ThreadTest::name).toList()));
    }
    return found.get(0);
  }

  String name() {
    return method.getName();
  }

  int schedules() {
    return method.getAnnotation(Schedules.class).value();
  }
}
