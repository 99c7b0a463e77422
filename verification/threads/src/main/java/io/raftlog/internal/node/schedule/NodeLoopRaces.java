package io.raftlog.internal.node.schedule;

import static io.raftlog.threads.Race.check;

import io.raftlog.NodeId;
import io.raftlog.internal.node.NodeLoop;
import io.raftlog.threads.Race;
import io.raftlog.threads.Schedules;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A wake-up makes {@link NodeLoop} run a round before its timer, which is due after a second. */
public final class NodeLoopRaces {
  private NodeLoopRaces() {}

  @Schedules(200)
  public static void loopWakesUp() throws Exception {
    checkWakeUps(null);
  }

  @Schedules(200)
  public static void loopWakesUpOnLentThread() throws Exception {
    checkWakeUps(round -> new Thread(round).start());
  }

  private static void checkWakeUps(@Nullable Executor lentThread) throws Exception {
    NodeLoop loop = new NodeLoop(new NodeId("a"), (to, frame) -> {});
    Slot first = loop.newSlot();
    Slot second = loop.newSlot();
    loop.start(lentThread);

    for (int i = 0; i < 5; i++) {
      Race.together(first::wakeUp, () -> wakeUpLater(second));
      Thread.sleep(100); // Virtual time, which passes once the loop has nothing left to do.
      check(!first.isQueued.get() && !second.isQueued.get(), "a wake-up was lost");
    }

    loop.beginClose();
    loop.awaitEnd();
  }

  private static void wakeUpLater(Slot slot) {
    Race.delay(60);
    slot.wakeUp();
  }
}
