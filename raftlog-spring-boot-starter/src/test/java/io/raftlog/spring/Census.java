package io.raftlog.spring;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * The live objects of this JVM after a full collection, its threads and its meters. The histogram
 * stays one string, so that a census adds no objects to the next one.
 */
record Census(String histogram, int threads, int meters) {
  static Census take(int meters) throws JMException {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {null},
                new String[] {String[].class.getName()});
    return new Census(
        (String) histogram, ManagementFactory.getThreadMXBean().getThreadCount(), meters);
  }

  /** Returns the classes that have gained at least the given number of objects, with the gain. */
  Map<String, Long> growthSince(Census earlier, Predicate<String> classes, long minObjects) {
    Map<String, Long> growth = new TreeMap<>(counts());
    earlier.counts().forEach((name, count) -> growth.merge(name, -count, Long::sum));
    growth.values().removeIf(gain -> gain < minObjects);
    growth.keySet().removeIf(classes.negate());
    return growth;
  }

  private Map<String, Long> counts() {
    Map<String, Long> counts =
        new HashMap<>(Map.of("threads", (long) threads, "meters", (long) meters));
    histogram
        .lines()
        .map(line -> line.strip().split(" +", -1))
        .filter(row -> row.length > 3 && row[0].endsWith(":"))
        .forEach(row -> counts.merge(row[3], Long.parseLong(row[1]), Long::sum));
    return counts;
  }
}
