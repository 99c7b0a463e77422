/**
 * The API for applications. Start a node with {@link RaftLogNode#builder}, then call {@link
 * RaftLog#append} and {@link RaftLog#read}.
 *
 * <ul>
 *   <li><b>A node and its logs:</b> {@link RaftLogNode}, {@link NodeId}, {@link RaftLog}, {@link
 *       LogOptions}, {@link Retention}, {@link Compression}
 *   <li><b>Clients:</b> {@link RaftLogClient}, {@link RaftLogs}, {@link Commands}, {@link
 *       NamedQueries}
 *   <li><b>A state machine in the status:</b> {@link StatusLines}, {@link StatusLine}
 *   <li><b>Serving clients:</b> {@link ClientEndpoint}, {@link ClientStatus}, {@link QuotaStatus},
 *       {@link ClientAccess}, {@link ClientRights}, {@link AccessRefusedException}
 *   <li><b>Appending:</b> {@link Producer}, {@link Message}, {@link Header}, {@link AppendResult}
 *   <li><b>Reading:</b> {@link LogRecord}, {@link ReadOptions}, {@link Consistency}, {@link
 *       ReadResult}
 *   <li><b>Event store:</b> {@link Decider}, {@link Events}, {@link KeyIndexStatus}
 *   <li><b>Subscribing:</b> {@link Feed}, {@link StartAt}, {@link SubscribeOptions}, {@link
 *       OnTrimmed}, {@link GapListener}, {@link Subscription}
 *   <li><b>Consuming:</b> {@link ConsumeHandler}, {@link ConsumeOptions}, {@link ConsumerFeed},
 *       {@link ConsumerStatus}, {@link GroupStatus}, {@link StoreTracking}, {@link Batch}, {@link
 *       RetryLaterException}, {@link UnfitInstanceException}, {@link ProblemKind}, {@link
 *       DeadLetter}
 *   <li><b>Blocking calls:</b> {@link BlockingRaftLog}, {@link BlockingProducer}
 *   <li><b>State machines:</b> {@link StateMachine}, {@link StateOptions}, {@link Replicated},
 *       {@link Answer}
 *   <li><b>State machines with types:</b> {@link TypedStateMachine}, {@link Codec}, {@link
 *       TypedReplicated}, {@link TypedCommands}, {@link TypedAnswer}
 *   <li><b>Operating:</b> {@link Members}, {@link ClusterBackup}, {@link LogBackup}, {@link
 *       Backlog}
 *   <li><b>Status:</b> {@link LogStatus}, {@link PeerStatus}, {@link SubscriptionStatus}, {@link
 *       StateStatus}, {@link ClusterStatus}, {@link MemberStatus}, {@link DiskSpace}, {@link
 *       CertificateStatus}, {@link OutboxBacklog}, {@link FailingRecord}
 *   <li><b>Failures, and what to do about each:</b> {@link Failure}, {@link RaftLogException}
 *   <li><b>Failures of any call:</b> {@link NoLeaderException}, {@link BackpressureException},
 *       {@link NodeClosedException}, {@link LogFailedException}, {@link NodeStartException}
 *   <li><b>Failures of appends:</b> {@link AppendOutcomeUnknownException}, {@link
 *       SequenceGapException}, {@link SequenceReusedException}, {@link ProducerFencedException},
 *       {@link UnknownProducerException}
 *   <li><b>Failures of reads and subscriptions:</b> {@link StaleReadException}, {@link
 *       OffsetOutOfRangeException}, {@link OffsetTrimmedException}, {@link CorruptedLogException},
 *       {@link SubscriptionFencedException}, {@link TooManySubscriptionsException}
 *   <li><b>Failures of state machines:</b> {@link CommandSkippedException}, {@link
 *       StateMachineStoppedException}, {@link UnreadableAnswerException}
 *   <li><b>Integrating a database:</b> {@link ExternalStore}, {@link ModuleHook}
 * </ul>
 */
@NullMarked
package io.raftlog;

import org.jspecify.annotations.NullMarked;
