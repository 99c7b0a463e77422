/**
 * A ledger on {@link io.raftlog.Decider}. {@link io.raftlog.examples.ledger.Accounts} is the code
 * that a service would contain, and {@link io.raftlog.examples.ledger.Ledger} runs it.
 */
@NullMarked
package io.raftlog.examples.ledger;

import org.jspecify.annotations.NullMarked;
