/**
 * Certificates that are renewed while a node runs; start at {@link io.raftlog.tls.Certificates}.
 * Applications, transports and the admin endpoint use this package, the rest of the core does not.
 */
@NullMarked
package io.raftlog.tls;

import org.jspecify.annotations.NullMarked;
