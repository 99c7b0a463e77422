package io.raftlog.testkit;

/** A bug to inject into a {@link PlainTransport}, and the contract test that must detect it. */
enum TransportFault {
  NONE(""),
  SENDS_TO_ITSELF("shouldDropFramesToItself"),
  THROWS_FOR_NON_MEMBERS("shouldDropFramesToUnknownNodes"),
  ACCEPTS_NON_MEMBERS("shouldNotExchangeFramesWithANodeThatIsNoMember"),
  ACCEPTS_WRONG_CLUSTER_ID("shouldNotExchangeFramesWithANodeOfAnotherCluster"),
  NAMES_A_WRONG_SENDER("shouldNameTheSender"),
  LOSES_A_BYTE("shouldKeepEveryByteOfHeaderAndBody"),
  LOSES_FRAMES_WITHOUT_BYTES("shouldDeliverFramesWithoutAnyByte"),
  LOSES_LARGE_FRAMES("shouldDeliverTheLargestFrames"),
  SENDS_AT_MOST_1000_BUFFERS("shouldJoinManyBuffers"),
  REQUIRES_ARRAY_BACKED_BUFFERS("shouldTakeBuffersOfEveryKindAndLeaveThemAsTheyAre"),
  MOVES_BUFFER_POSITIONS("shouldTakeBuffersOfEveryKindAndLeaveThemAsTheyAre"),
  MOVES_BUFFER_POSITIONS_TEMPORARILY("shouldSendOneFrameToSeveralNodesFromSeveralThreads"),
  REUSES_BUFFERS("shouldNotReuseTheBuffersOfReceivedFrames"),
  WRITES_WITHOUT_A_LOCK("shouldDeliverOnlyWholeFramesWhenManyThreadsSend"),
  WAITS_FOR_PEERS("shouldTakeFramesBeforeAPeerIsUpAndReachItThen"),
  THROWS_FOR_DEAD_PEERS("shouldTakeFramesWhenAPeerIsDead"),
  CLEARS_INTERRUPTS("shouldTakeFramesFromAnInterruptedThread"),
  THROWS_AFTER_CLOSE("shouldDropFramesAfterClose"),
  IGNORES_CHECKSUMS("shouldDropWhatWasCorruptedOnTheWay"),
  DELIVERS_TORN_FRAMES("shouldDeliverOnlyWholeFramesWhenConnectionsBreak"),
  QUEUES_WITHOUT_BOUND("shouldBoundMemoryAndNotBlockWhenAPeerDoesNotRead"),
  WAITS_WHEN_THE_QUEUE_IS_FULL("shouldBoundMemoryAndNotBlockWhenAPeerDoesNotRead"),
  HOLDS_A_LOCK_WHILE_IT_WRITES("shouldServeTheOthersWhenAPeerDoesNotRead"),
  ACCEPTS_INVALID_HANDSHAKES("shouldInventNoFramesFromHostileBytes"),
  FAILS_WITHOUT_PEERS("shouldStartWithoutPeers"),
  CONNECTS_BEFORE_IT_HAS_STARTED("shouldStartWhenNoPeerCanBeReached"),
  DOES_NOT_RECONNECT("shouldReachAPeerThatRestarts"),
  REJECTS_NEW_INCARNATIONS("shouldReachAPeerThatComesBackAsAnotherIncarnation"),
  REPORTS_NO_DISCONNECTS("shouldReportALostConnection"),
  DROPS_TASKS("shouldRunTasksOnTheThreadThatItLends"),
  ACCEPTS_INVALID_ADDRESSES("shouldRefuseAnAddressThatCannotBeParsed"),
  MISREPORTS_BIND_FAILURE("shouldRefuseAnAddressThatIsTaken"),
  LEAKS_A_THREAD_AFTER_FAILED_START("shouldRefuseAnAddressThatIsTaken"),
  THROWS_WHEN_CLOSED_BEFORE_START("shouldCloseBeforeStart"),
  THROWS_WHEN_CLOSED_AGAIN("shouldCloseAgain"),
  STAYS_BOUND_AFTER_CLOSE("shouldFreeItsAddressWhenClosed"),
  LEAKS_A_THREAD("shouldLeaveNoThreadsWhenClosed"),
  DOES_NOT_WAIT_FOR_ITS_THREADS("shouldCallNobodyAfterCloseInTheMiddleOfTraffic"),
  THROWS_ON_CONCURRENT_CLOSE("shouldCloseFromSeveralThreadsAtOnce"),
  THROWS_WHEN_INTERRUPTED("shouldCloseWhenTheCallerIsInterrupted"),
  DOES_NOT_REPORT_NON_MEMBERS("shouldReportAStrangerAndConnectOnceItIsAdded"),
  KEEPS_REMOVED_MEMBERS("shouldExchangeNoFramesWithARemovedMember"),
  KEEPS_OLD_ADDRESSES("shouldFollowAMemberToAnotherAddress"),
  TRUNCATES_GOSSIP_MESSAGES("shouldDeliverNotesBetweenStrangers"),
  ACCEPTS_MISADDRESSED_GOSSIP("shouldDropNotesForAnotherClusterOrNode"),
  DELIVERS_ONE_WAY("shouldDeliverBothWays");

  private final String test;

  TransportFault(String test) {
    this.test = test;
  }

  /** The name of the contract test that must fail. */
  String test() {
    return test;
  }
}
