package io.raftlog.testkit;

/** A bug to inject into a {@link PlainStorage}, and the contract test that must detect it. */
enum StorageFault {
  NONE(""),
  IGNORES_MISSING_LOG_FILES("shouldNoticeThatAFileIsGone"),
  SAME_INCARNATION("shouldMakeAnotherIncarnationForEachPlace"),
  NEW_INCARNATION_EACH_TIME("shouldKeepItsIncarnation"),
  ACCEPTS_WRONG_NODE_ID("shouldRefuseAnotherNode"),
  ACCEPTS_WRONG_CLUSTER_ID("shouldRefuseAnotherCluster"),
  LEAKS_LOCK_AFTER_FAILED_OPEN("shouldRefuseAnotherNode"),
  SUPPORTS_ONLY_ASCII_NAMES("shouldTakeNamesOfEveryKind"),
  DOES_NOT_LOCK("shouldRefuseToBeOpenedByTwo"),
  RELEASES_LOCK_OF_ANOTHER_INSTANCE("shouldRefuseToBeOpenedByTwo"),
  STARTS_AT_INDEX_ZERO("shouldOpenALogThatIsNew"),
  MIXES_UP_LOGS("shouldKeepLogsApart"),
  DROPS_WRITES_WHEN_A_LOG_IS_OPENED("shouldOpenALogWhileOthersAreWritten"),
  KEEPS_DELETED_LOGS("shouldDeleteLogsWhetherTheyAreOpenOrNot"),
  LEAKS_A_THREAD("shouldOpenManyTimes"),
  REPORTS_UNSUBMITTED_WRITES("shouldReportEveryWriteAsDurable"),
  FORGETS_TO_REPORT_EMPTY_WRITES("shouldReportWritesWithoutAnything"),
  TRUNCATES_AFTER_APPENDING("shouldStoreAllPartsOfAWrite"),
  CLEARS_THE_HARD_STATE("shouldKeepHardStateAndCheckpointWhenAWriteHasNone"),
  TREATS_EMPTY_BUFFER_AS_ABSENT("shouldTellAnEmptyHardStateAndCheckpointFromNone"),
  CUTS_LARGE_CHECKPOINTS("shouldStoreTheLargestHardStateAndCheckpoint"),
  KEEPS_TRUNCATED_OFFSETS("shouldReplaceEntries"),
  KEEPS_TRUNCATED_TERMS("shouldRemoveEntriesWithoutReplacingThem"),
  FORGETS_TO_TRUNCATE_ALL("shouldRemoveAllEntries"),
  TRUNCATES_BEYOND_THE_END("shouldRemoveNothingBeyondTheEnd"),
  TRUNCATES_AT_MOST_1000_ENTRIES("shouldRemoveThousandsOfEntries"),
  TRUNCATES_ONLY_WHAT_IS_DURABLE("shouldRemoveEntriesThatAreStillOnTheirWay"),
  READS_TRIMMED_ENTRIES("shouldTrim"),
  RESETS_INDEX_WHEN_FULLY_TRIMMED("shouldKeepItsPlaceWhenAllIsTrimmed"),
  TRIMS_BEFORE_APPENDING("shouldTrimEntriesOfTheSameWrite"),
  KEEPS_TRUNCATED_OFFSETS_WHEN_IT_TRIMS("shouldRemoveAndTrimInOneWrite"),
  TRUNCATES_BELOW_FIRST_INDEX("shouldRemoveEntriesAfterTrimming"),
  REQUIRES_ARRAY_BACKED_BUFFERS("shouldTakeBuffersOfEveryKindAndLeaveThemAsTheyAre"),
  MOVES_BUFFER_POSITIONS("shouldTakeBuffersOfEveryKindAndLeaveThemAsTheyAre"),
  LOSES_LARGE_ENTRIES("shouldStoreLargeEntries"),
  STORES_AT_MOST_10000_ENTRIES("shouldStoreManyEntriesInOneWrite"),
  LOSES_WRITES_OF_INTERRUPTED_THREADS("shouldWriteForAnInterruptedThread"),
  READS_TOO_MUCH("shouldReadNoMoreThanAskedForButOneEntryAtLeast"),
  READS_NOTHING_WHEN_TOO_LARGE("shouldReadNoMoreThanAskedForButOneEntryAtLeast"),
  READS_FROM_THE_BEGINNING("shouldReadFromTheMiddle"),
  READS_NEXT_ENTRY_IF_INDEX_IS_ABSENT("shouldReadNothingWhereNoEntryIs"),
  TREATS_CONTROL_ENTRIES_AS_RECORDS("shouldFindTheEntryOfEachRecord"),
  COUNTS_RECORDS_IN_32_BITS("shouldFindRecordsOfHugeEntries"),
  REUSES_BUFFERS("shouldLetTheReaderKeepItsBuffers"),
  REPORTS_DURABLE_BEFORE_READABLE("shouldFindWhatIsDurable"),
  BREAKS_WHEN_A_READER_IS_INTERRUPTED("shouldReadForAnInterruptedThread"),
  EXPOSES_PARTIAL_TRUNCATION("shouldBeReadWhileItIsWritten"),
  FORGETS_TERMS("shouldHaveStoredWhatTheModelSays"),
  REPORTS_TO_ONE_LOG_ONLY("shouldHaveStoredWhatTheModelsOfSeveralLogsSay"),
  REPORTS_DURABLE_BEFORE_WRITING("shouldHaveWhatWasDurableWhenTheProcessIsKilled"),
  REPORTS_DURABLE_BEFORE_SYNCING("shouldHaveWhatWasDurableWhenThePowerFails"),
  IGNORES_CHECKSUMS("shouldNoticeDamage"),
  TREATS_CORRUPTION_AS_END_OF_LOG("shouldNoticeDamage"),
  KEEPS_WRITING_AFTER_DISK_FAILURE("shouldFailForGoodWhenTheDiskFails"),
  FINDS_THE_ROW_AT_THE_LIMIT("shouldFindTheOffsetsOfEachLabel"),
  IGNORES_BATCHES_WITHOUT_ROWS("shouldAdvanceAKeyIndexWithoutRows"),
  TRIMS_ONE_ROW_TOO_MANY("shouldTrimOnlyTheRowsBeforeTheStartOffset"),
  LOSES_ROWS_BUT_KEEPS_END_OFFSET("shouldReopenAKeyIndexWithAllRowsBeforeItsEndOffset"),
  IGNORES_FORMATION("shouldReplaceTheKeyIndexOfAnotherFormation"),
  KEEPS_DROPPED_KEY_INDEXES("shouldDropOneKeyIndexWhetherItIsOpenOrNot"),
  USES_KEY_INDEX_AFTER_CLOSE("shouldThrowFromAKeyIndexThatIsDroppedOrClosedDuringItsUse"),
  THROWS_WHEN_CLOSED_BEFORE_OPEN("shouldCloseBeforeOpen"),
  UNLOCKS_WHEN_CLOSED_AGAIN("shouldCloseAgain"),
  CONFIRMS_ERASURE_WITHOUT_ERASING("shouldEraseRemovedEntriesAndKeepTheOthers"),
  DROPS_WRITES_WHEN_CLOSED("shouldWriteWhatWasHandedOverBeforeItCloses"),
  DROPS_WRITES_WHEN_INTERRUPTED("shouldWriteWhatWasHandedOverWhenTheCallerOfCloseIsInterrupted"),
  DOES_NOT_WAIT_FOR_CONCURRENT_CLOSE("shouldCloseFromSeveralThreadsAtOnce"),
  READS_AFTER_CLOSE("shouldNotReadAfterClose"),
  THROWS_WRONG_EXCEPTION_AFTER_CLOSE("shouldCloseWhileItIsRead"),
  REPORTS_AFTER_CLOSE("shouldCallNobodyAfterCloseThoughWritesAreHandedOver");

  private final String test;

  StorageFault(String test) {
    this.test = test;
  }

  /** The name of the contract test that must fail. */
  String test() {
    return test;
  }

  /** Whether the fault shows only while writes are queued, so that writes must be slowed down. */
  boolean needsSlowWrites() {
    return switch (this) {
      case TRUNCATES_ONLY_WHAT_IS_DURABLE,
          DROPS_WRITES_WHEN_CLOSED,
          DROPS_WRITES_WHEN_INTERRUPTED,
          DOES_NOT_WAIT_FOR_CONCURRENT_CLOSE ->
          true;
      default -> false;
    };
  }
}
