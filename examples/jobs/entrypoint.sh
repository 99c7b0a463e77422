#!/bin/sh
# Starts a node in its container. The first start generates the token for the node's admin endpoint.
set -eu
if [ ! -s "$RAFTLOG_TOKEN_FILE" ]; then
  (umask 077; head -c 32 /dev/urandom | od -An -v -tx1 | tr -d ' \n' > "$RAFTLOG_TOKEN_FILE")
fi
app=$(dirname "$0")
exec java -Xmx1g -XX:+ExitOnOutOfMemoryError -cp "$app/*" io.raftlog.examples.jobs.JobsService "$app/compose.properties" "$@"
