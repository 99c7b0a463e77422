/**
 * Converts between Java values and record payloads, and matches type headers. Not for applications.
 */
@NullMarked
package io.raftlog.spring.internal.payloads;

import org.jspecify.annotations.NullMarked;
