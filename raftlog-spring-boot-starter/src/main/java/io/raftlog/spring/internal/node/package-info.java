/**
 * Builds the node or client from the properties, and manages the beans around it. Not for
 * applications.
 */
@NullMarked
package io.raftlog.spring.internal.node;

import org.jspecify.annotations.NullMarked;
