/**
 * Kills and pauses members and clients under load. Start with {@link
 * io.raftlog.trials.clients.ClientsTrial}; no other package depends on this one.
 */
@NullMarked
package io.raftlog.trials.clients;

import org.jspecify.annotations.NullMarked;
