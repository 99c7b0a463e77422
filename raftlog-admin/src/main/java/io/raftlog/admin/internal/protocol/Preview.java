package io.raftlog.admin.internal.protocol;

import java.util.List;

/**
 * What a replay or discard would do, and the requests that do it.
 *
 * @param letters the number of dead letters that would be replayed or discarded
 * @param upperBound whether the real number may be lower, because counting would take too long
 * @param redelivered the number of dead letters that a replay would skip as redelivered
 */
public record Preview(
    String text, long letters, List<Step> steps, boolean upperBound, long redelivered) {
  public Preview(String text, long letters, List<Step> steps) {
    this(text, letters, steps, false, 0);
  }

  /**
   * A POST to a route below {@code /v1/}, which the caller repeats until the response's {@code
   * nextOffset} reaches {@code until}.
   */
  public record Step(String route, long until) {
    public static Step of(Route<NodeView.Replayed> route, long until) {
      return new Step(route.name(), until);
    }
  }
}
