/**
 * An HTTP endpoint for inspecting and operating a running node. Start with {@link
 * io.raftlog.admin.AdminServer}.
 */
@NullMarked
package io.raftlog.admin;

import org.jspecify.annotations.NullMarked;
