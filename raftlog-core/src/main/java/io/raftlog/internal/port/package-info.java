/**
 * What handles and consumers need from a log. Start with {@code LogPort}. A member implements it
 * with its replica, and a client with its connection.
 */
@NullMarked
package io.raftlog.internal.port;

import org.jspecify.annotations.NullMarked;
