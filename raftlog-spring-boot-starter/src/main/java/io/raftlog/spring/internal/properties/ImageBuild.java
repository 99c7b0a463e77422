package io.raftlog.spring.internal.properties;

import org.springframework.core.SpringProperties;

/** Detects the steps of an image build that run the application without deploying it. */
public final class ImageBuild {
  private ImageBuild() {}

  /** Whether Spring is generating the bean definitions ahead of time (AOT). */
  public static boolean isAotProcessing() {
    return SpringProperties.getFlag("spring.aot.processing");
  }

  /** Whether Spring halts the JVM once the beans exist, to record a CDS archive or an AOT cache. */
  public static boolean isTrainingRun() {
    return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
  }
}
