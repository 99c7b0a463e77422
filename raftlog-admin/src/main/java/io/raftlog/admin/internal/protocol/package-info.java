/**
 * The routes, JSON bodies and stored names on which the endpoint and the command line agree. Start
 * with {@link io.raftlog.admin.internal.protocol.Route}. Only raftlog-admin and raftlog-cli may
 * depend on this package.
 */
@NullMarked
package io.raftlog.admin.internal.protocol;

import org.jspecify.annotations.NullMarked;
