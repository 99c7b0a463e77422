/**
 * The API for applications: a replicated, durable log inside your service. Most services need only
 * six types:
 *
 * <ul>
 *   <li>{@link RaftLogNode} runs this process's member of the cluster. Its Javadoc shows how to
 *       start one.
 *   <li>{@link RaftLog} is one ordered log, which you append to, consume and read.
 *   <li>{@link Producer} appends records exactly once, and retries them by itself.
 *   <li>{@link Message} is what you append: a payload, with an optional key and headers.
 *   <li>{@link LogRecord} is what you receive: a message with its offset and timestamp.
 *   <li>{@link Failure} tells whether a failed call took effect, and whether a retry can succeed.
 * </ul>
 *
 * <pre>{@code
 * RaftLog orders = node.log("orders");
 *
 * // One instance of the consumer group "billing" receives each record.
 * orders.consume("billing", record -> System.out.println("billed " + record.text()));
 *
 * Producer checkout = orders.producer("checkout-1").join(); // a different id for each instance
 * checkout.send(Message.ofText("3 teas")).join(); // returns when a majority has stored the record
 * }</pre>
 *
 * <p>Each {@code send} stores a new record. For a request that its caller may retry, such as an
 * HTTP request, use {@link Events#appendRequest Events.appendRequest} instead.
 *
 * <h2>Other types, by task</h2>
 *
 * <ul>
 *   <li><b>Configuring:</b> {@link LogOptions}, {@link Retention}, {@link Compression}, {@link
 *       NodeId}
 *   <li><b>Appending:</b> {@link Header}, {@link AppendResult}
 *   <li><b>Consuming:</b> {@link ConsumeHandler}, {@link ConsumeOptions}, {@link ConsumerFeed},
 *       {@link ConsumerStatus}, {@link GroupStatus}, {@link Batch}, {@link RetryLaterException},
 *       {@link UnfitInstanceException}, {@link ProblemKind}, {@link DeadLetter}
 *   <li><b>Reading:</b> {@link ReadOptions}, {@link Consistency}, {@link ReadResult}
 *   <li><b>Event store:</b> {@link Decider}, {@link Events}
 *   <li><b>Subscribing:</b> {@link Feed}, {@link StartAt}, {@link SubscribeOptions}, {@link
 *       OnTrimmed}, {@link GapListener}, {@link Subscription}
 *   <li><b>Blocking calls:</b> {@link BlockingRaftLog}, {@link BlockingProducer}
 *   <li><b>State machines:</b> {@link StateMachine}, {@link StateOptions}, {@link Replicated},
 *       {@link Answer}
 *   <li><b>State machines with types:</b> {@link TypedStateMachine}, {@link Codec}, {@link
 *       TypedReplicated}, {@link TypedCommands}, {@link TypedAnswer}
 *   <li><b>Clients:</b> {@link RaftLogClient}, {@link RaftLogs}, {@link Commands}, {@link
 *       NamedQueries}
 *   <li><b>Serving clients:</b> {@link ClientEndpoint}, {@link ClientAccess}, {@link ClientRights},
 *       {@link AccessRefusedException}
 *   <li><b>Operating:</b> {@link Members}, {@link ClusterBackup}, {@link LogBackup}, {@link
 *       BackupRun}, {@link BackupOptions}
 *   <li><b>Status:</b> {@link LogStatus}, {@link PeerStatus}, {@link SubscriptionStatus}, {@link
 *       StateStatus}, {@link ClusterStatus}, {@link MemberStatus}, {@link DiskSpace}, {@link
 *       StatusLines}, {@link StatusLine}
 *   <li><b>Failures of any call:</b> {@link RaftLogException}, {@link NoLeaderException}, {@link
 *       BackpressureException}, {@link NodeClosedException}, {@link LogFailedException}, {@link
 *       NodeStartException}
 *   <li><b>Failures of appends:</b> {@link AppendOutcomeUnknownException}, {@link
 *       SequenceGapException}, {@link SequenceReusedException}, {@link ProducerFencedException},
 *       {@link SequenceTrimmedException}, {@link UnknownProducerException}
 *   <li><b>Failures of reads and subscriptions:</b> {@link StaleReadException}, {@link
 *       OffsetOutOfRangeException}, {@link OffsetTrimmedException}, {@link CorruptedLogException},
 *       {@link SubscriptionFencedException}, {@link TooManySubscriptionsException}
 *   <li><b>Failures of state machines:</b> {@link CommandSkippedException}, {@link
 *       StateMachineStoppedException}, {@link UnreadableAnswerException}
 * </ul>
 */
@NullMarked
package io.raftlog;

import org.jspecify.annotations.NullMarked;
