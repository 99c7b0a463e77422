package io.raftlog.internal.format.entry;

/**
 * The producer or subscription that an append or a control operation applies to. A producer never
 * equals a subscription, even if they have the same name.
 */
public sealed interface Subject permits ProducerId, SubscriptionId {
  /**
   * The name in its stored form.
   *
   * @return the name
   */
  ProducerId name();
}
