/**
 * A client's side of its connection. Start with {@code MemberLink}, which finds a member. A {@code
 * RemoteLog} turns the calls of one log into requests, its {@code LogChannel} attaches to the log,
 * and its {@code Outbox} retries requests until they have a reply. The link's lock guards them all.
 */
@NullMarked
package io.raftlog.internal.remote.client;

import org.jspecify.annotations.NullMarked;
