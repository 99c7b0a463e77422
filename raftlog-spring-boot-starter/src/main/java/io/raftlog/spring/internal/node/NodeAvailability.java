package io.raftlog.spring.internal.node;

import io.raftlog.spring.internal.InstanceHealth;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports the application as live or ready only while its raftlog node or client is also alive or
 * ready, respectively. Publishes no events, so it never overrides the application's own
 * REFUSING_TRAFFIC state. Thread-safe.
 */
public final class NodeAvailability extends ApplicationAvailabilityBean {
  private final ObjectProvider<InstanceHealth> health;

  public NodeAvailability(ObjectProvider<InstanceHealth> health) {
    this.health = health;
  }

  @Override
  public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
      Class<S> type) {
    AvailabilityChangeEvent<S> event = super.getLastChangeEvent(type);
    AvailabilityState state = event == null ? null : event.getState();
    if (state == LivenessState.CORRECT && !health.getObject().isAlive()) {
      return new AvailabilityChangeEvent<>(this, type.cast(LivenessState.BROKEN));
    }
    if (state == ReadinessState.ACCEPTING_TRAFFIC && !health.getObject().isReady()) {
      return new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC));
    }
    return event;
  }
}
