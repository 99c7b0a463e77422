package org.springframework.samples;

import io.raftlog.spring.RaftLogListener;

/** A listener in a package like those of Spring's sample applications. */
public final class Sample {
  @RaftLogListener(log = "a", subscription = "")
  void take(String text) {}
}
