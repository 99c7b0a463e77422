/**
 * The JSON bodies of the endpoint, and the findings and previews that both the endpoint and the
 * command line derive from them. Only raftlog-admin and raftlog-cli may depend on this package.
 */
@NullMarked
package io.raftlog.admin.internal;

import org.jspecify.annotations.NullMarked;
