package io.raftlog.internal.shared;

import io.raftlog.LogStatus;
import io.raftlog.spi.CertificateStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of a member, for the admin endpoint, Actuator and Micrometer. Each log has its own
 * {@link LogReport}, which is built on demand because a node may have thousands of logs.
 *
 * @param cluster the cluster's name, as given to the builder
 * @param isClosing whether {@code close} has been called, even if the node still waits for a
 *     majority
 * @param isCallbackExecutorStalled whether the callback executor has started no task for several
 *     seconds, although tasks are waiting. The node is then not ready
 * @param eventLoopDelay how long the event loop has been in its current iteration; zero while it is
 *     idle. From {@link LogStatus#MAX_STORAGE_DELAY} on, the node is not ready
 * @param starvedShare the share of the last few seconds, from 0 to 1, for which the event loop was
 *     late
 * @param certificates the certificates that the transport, the client port and the admin endpoints
 *     present and trust, each listed once, earliest expiry first. Omits a port that uses the
 *     application's own TLS contexts
 * @param backup the state of the scheduled backup; empty if the builder names no folder
 */
public record NodeReport(
    String cluster,
    boolean isClosing,
    boolean isCallbackExecutorStalled,
    Duration eventLoopDelay,
    double starvedShare,
    List<CertificateStatus> certificates,
    Optional<BackupStatus> backup) {}
