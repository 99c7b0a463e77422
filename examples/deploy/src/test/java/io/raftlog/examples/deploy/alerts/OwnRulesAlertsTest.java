package io.raftlog.examples.deploy.alerts;

import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftlog.harness.Manual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the rules that the manual tells users to add. */
@AlertScenarios
class OwnRulesAlertsTest {
  private static final String TARGET = "namespace='prod',job='shop'";
  private static final String MEMBER = "raftlog_disk_level{" + TARGET + "}";
  private static final String BACKUP = "raftlog_backup_healthy{" + TARGET + "}";
  private static final String NOT_SCRAPED = "alertname='ShopNotScraped'," + TARGET;
  private static final String NO_BACKUP = "alertname='ShopBackupMissing'," + TARGET;
  private static final int HOUR = 60;

  private Promtool promtool;

  @BeforeEach
  void readRules(@TempDir Path folder) throws IOException {
    String rules = new Manual(Path.of("../../docs")).block("operate/alerts.md", "ShopNotScraped");
    promtool = new Promtool(Files.writeString(folder.resolve("shop.yaml"), rules));
  }

  @Test
  void shouldReportAScrapeAndABackupThatNeverWorked() throws Exception {
    promtool.add(MEMBER.replace("prod", "staging"), "0+0x15");

    promtool.expectFiring(15, List.of(NOT_SCRAPED, NO_BACKUP));
    promtool.run();
  }

  @Test
  void shouldTakeOverWhenTheShippedAlertEndsAndReportADroppedBackupFolder() throws Exception {
    promtool.add(MEMBER, "0 stale");
    promtool.add(BACKUP, "1+0x" + 26 * HOUR);

    promtool.expectFired(23 * HOUR, List.of("alertname='RaftLogNoMetrics'," + TARGET));
    promtool.expectFiring(25 * HOUR, List.of(NOT_SCRAPED));
    promtool.expectFiring(27 * HOUR, List.of(NOT_SCRAPED, NO_BACKUP));
    promtool.run();
  }

  @Test
  void shouldReportAHungJob() throws Exception {
    MockClock clock = new MockClock();
    PrometheusMeterRegistry meters =
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
    // Spring starts this observation for each run of a scheduled method.
    Observation.createNotStarted("tasks.scheduled.execution", observations)
        .lowCardinalityKeyValue("code.function", "report")
        .start();
    Recording recording = new Recording();
    for (int minute = 0; minute <= 31; minute++) {
      Scrape scrape = Scrape.of(Map.of("web", meters));
      recording.stretch(scrape, scrape, 1);
      clock.add(Duration.ofMinutes(1));
    }
    recording.values().forEach((series, values) -> promtool.add(series.withTarget(TARGET), values));
    promtool.add(MEMBER, "0+0x31");
    promtool.add(BACKUP, "1+0x31");

    promtool.expectFired(30, List.of());
    promtool.expectFiring(31, List.of("alertname='ShopJobHung',code_function='report'," + TARGET));
    promtool.run();
  }
}
