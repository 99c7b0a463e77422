# Searches with new seeds, and runs the model with larger bounds and the mutants that need many seeds.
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
        include:
          - {name: seeds, command: .ci/run search 300}
          - {name: model, command: verification/model/run long}
          - name: mutants
            command: >-
              mvn -B verify -pl verification/simulation -am -Deffort=full -Dmutants=true -Dtest.seconds=0 -Dtest.reruns=0
              '-Dtest=MutantsTest#shouldKillEveryMutant' -Dsurefire.failIfNoSpecifiedTests=false -DskipITs
              -Dmaven.test.redirectTestOutputToFile=false
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    defaults:
      run:
        # Naming the shell turns on pipefail, so that tee does not hide a failure.
        shell: bash
    steps:
      - uses: actions/checkout@v6
        with:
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
            verification/model/target/NONE-*/bootstrap.pml*
          if-no-files-found: ignore
          retention-days: 90
