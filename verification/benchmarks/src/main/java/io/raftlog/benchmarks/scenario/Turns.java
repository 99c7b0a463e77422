package io.raftlog.benchmarks.scenario;

import io.raftlog.benchmarks.load.AppendRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Aggregates the measurements of loads that alternate, so that drift in the host's speed affects
 * all loads equally.
 */
final class Turns {
  static final int COUNT = 4;

  private final Map<String, List<AppendRun.Window>> windows = new LinkedHashMap<>();

  void add(String what, AppendRun.Window window) {
    windows.computeIfAbsent(what, unused -> new ArrayList<>()).add(window);
  }

  /** The figures of each load, with its rate as a percentage of the first load's rate. */
  Map<String, FigureMap> figures() {
    Map<String, FigureMap> figures = new LinkedHashMap<>();
    double first = perSecond(windows.values().iterator().next(), AppendRun.Window::acknowledged);
    windows.forEach(
        (what, all) -> {
          double rate = perSecond(all, AppendRun.Window::acknowledged);
          figures.put(
              what,
              new FigureMap()
                  .put("appends/s", rate)
                  .put("% of the first row", 100 * rate / first)
                  .put("% of one core", perSecond(all, window -> window.used().cpuNanos()) / 1e7));
        });
    return figures;
  }

  /** Returns the whole process's CPU time per append of the named load, in microseconds. */
  double cpuMicrosEach(String what) {
    List<AppendRun.Window> all = windows.getOrDefault(what, List.of());
    return perSecond(all, window -> window.used().cpuNanos())
        / 1e3
        / perSecond(all, AppendRun.Window::acknowledged);
  }

  private static double perSecond(
      List<AppendRun.Window> all, ToLongFunction<AppendRun.Window> count) {
    return FigureMap.perSecond(
        all.stream().mapToLong(count).sum(),
        all.stream().mapToLong(window -> window.used().nanos()).sum());
  }
}
