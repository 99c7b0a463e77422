# Runs README's first command, and the tests of what differs between operating systems.
# The full build needs Linux, and is in ci.yml. ".ci/run scripts" checks this file.
name: systems

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Quickstart
        run: mvn -B -q -Pquickstart
      # PowerShell splits an unquoted option at its first dot.
      - name: Storage
        run: >-
          mvn -B test -pl raftlog-storage-rocksdb -am "-Dsurefire.failIfNoSpecifiedTests=false"
          "-Dtest=PortabilityTest,NativeLibraryTest,BatchWriterTest,ConcurrentUseTest,RocksDbStorageContractTest"
