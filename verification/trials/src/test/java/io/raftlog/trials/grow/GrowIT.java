package io.raftlog.trials.grow;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.trials.CapturedConsole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class GrowIT {
  @Test
  void shouldKeepEveryRecordWhileAllMembersChange() {
    CapturedConsole output = new CapturedConsole();

    assertThat(new GrowTrial(output.console()).run()).as(output::text).isTrue();
  }
}
