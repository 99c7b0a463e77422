#!/bin/sh
# Makes an authority and an admin token, once, and each time a new certificate for all members.
# DIRECTORY/node goes to every node. DIRECTORY/ca.key goes to none.
set -eu
if [ $# -lt 2 ]; then
  echo "usage: $0 DIRECTORY HOST..." >&2
  exit 2
fi
directory=$1
shift
names=
for host; do
  case $host in
    '' | *[!A-Za-z0-9.*-]*) echo "$0: a HOST must be a DNS name or an IPv4 address" >&2; exit 2 ;;
    *[!0-9.]*) names=$names,DNS:$host ;;
    *) names=$names,IP:$host ;;
  esac
done

mkdir -p -- "$directory/node"
cd -- "$directory"
# This directory keeps other users out. The files must be readable for a container's user.
chmod 700 .
certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc "$@"; }
[ -f node/token ] || openssl rand -hex 32 >node/token
[ -f node/ca.crt ] || certificate -subj '/CN=raftlog authority' -days 3650 -keyout ca.key -out node/ca.crt
certificate -subj '/CN=raftlog member' -days 365 -CA node/ca.crt -CAkey ca.key -keyout node/tls.key -out node/tls.crt \
  -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext "subjectAltName=${names#,}"
chmod -R a+rX node
openssl x509 -in node/tls.crt -noout -enddate
