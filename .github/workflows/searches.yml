# Runs the searches and tests that are too long for a pull request. The searches use new seeds each time.
# A failed job lists its failing seeds in its summary, and keeps its output as an artifact.
name: searches

on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: searches

jobs:
  search:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        # Without -Dstart, the simulator takes its first seed from the clock.
        include:
          - {name: replicas-and-nodes, command: mvn -B -q -Psimulate -Dseeds=3000 -Dseconds=20}
          - {name: forgetting, command: mvn -B -q -Psimulate -Dforgetting=true -Dseeds=1000 -Dseconds=20}
          - {name: restoring, command: mvn -B -q -Psimulate -Drestoring=true -Dseeds=1000 -Dseconds=20}
          - {name: disks, command: mvn -B -q -Psimulate -Ddisks=true -Dseeds=3000}
          - {name: machines, command: mvn -B -q -Psimulate -Dmachines=true -Dseeds=1000 -Dseconds=20}
          - {name: queues, command: mvn -B -q -Psimulate -Dqueues=true -Dseeds=1000 -Dseconds=15}
          - {name: progress, command: mvn -B -q -Psimulate -Dprogress=true -Dseeds=1000}
          - {name: clients, command: mvn -B -q -Psimulate -Dclients=true -Dseeds=1000}
          - {name: readiness, command: mvn -B -q -Psimulate -Dreadiness=true -Dseeds=300}
          - {name: shutdown, command: mvn -B -q -Psimulate -Dshutdown=true -Dseeds=300}
          - {name: tables, command: mvn -B -q -Psimulate -Dtables=true -Dseeds=1000 -Dseconds=20}
          - {name: events, command: mvn -B -q -Psimulate -Devents=true -Dseeds=1000 -Dseconds=10}
          - {name: deciders, command: mvn -B -q -Psimulate -Ddeciders=true -Dseeds=1000 -Dseconds=10}
          - {name: deadLetters, command: mvn -B -q -Psimulate -DdeadLetters=true -Dseeds=1000 -Dseconds=10}
          - {name: threads, command: verification/threads/run search 30}
          - {name: planted-races, command: verification/threads/run planted}
          - {name: model, command: verification/model/run long}
          - name: mutants
            command: >-
              mvn -B verify -pl verification/simulation -am -Deffort=full -Dmutants=true -Dtest.seconds=0 -Dtest.reruns=0
              '-Dtest=MutantsTest#shouldKillEveryMutant' -Dsurefire.failIfNoSpecifiedTests=false -DskipITs
              -Dmaven.test.redirectTestOutputToFile=false
          - {name: broker, command: mvn -B -q -Pbroker}
          - {name: updates, command: .ci/run updates}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    defaults:
      run:
        # Naming the shell turns on pipefail, so that tee does not hide a failure.
        shell: bash
    steps:
      - uses: actions/checkout@v6
        with:
          # The job "updates" builds earlier commits.
          fetch-depth: 0
          persist-credentials: false
      # The last version becomes the default JDK.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            25
            17
          cache: maven
      - name: Install Spin
        if: matrix.name == 'model'
        run: |
          sudo apt-get update -qq
          sudo apt-get install -qq --no-install-recommends spin
      - name: Search
        run: ${{ matrix.command }} 2>&1 | tee search.log
      - name: List the failing seeds
        if: failure() || cancelled()
        run: grep -A 3 '^FAILED' search.log | sed 's/^/    /' >> "$GITHUB_STEP_SUMMARY" || true
      - name: Keep the output
        if: failure() || cancelled()
        uses: actions/upload-artifact@v6
        with:
          name: failures-${{ matrix.name }}
          path: |
            search.log
            verification/threads/target/failures
            verification/trials/target/failsafe-reports
            verification/model/target/NONE-*/bootstrap.pml*
          if-no-files-found: ignore
          retention-days: 90
