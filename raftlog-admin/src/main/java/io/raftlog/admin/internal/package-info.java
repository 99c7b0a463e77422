/**
 * The JSON bodies of the endpoint. Only raftlog-admin and raftlog-cli may depend on this package.
 */
@NullMarked
package io.raftlog.admin.internal;

import org.jspecify.annotations.NullMarked;
