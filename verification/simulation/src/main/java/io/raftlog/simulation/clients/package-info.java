/**
 * The simulated clients, and the models that check their outcomes. Start with {@link
 * io.raftlog.simulation.clients.LogClients}. Only the runs depend on it.
 */
@NullMarked
package io.raftlog.simulation.clients;

import org.jspecify.annotations.NullMarked;
