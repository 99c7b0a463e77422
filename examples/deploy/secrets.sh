#!/bin/sh
# The first run creates a certificate authority (CA), an admin token, and the clients' token and ACL.
# Every run issues a new certificate, which all members share.
# The HOSTs are the names that members and clients use to connect to a member.
# Copy DIRECTORY/node to every member, and DIRECTORY/client to every client. Do not distribute DIRECTORY/ca.key.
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
# Restrict access to the directory, because the files themselves must be readable by a container's user.
chmod 700 .
refuse() {
  echo "$0: $1; nothing was changed" >&2
  exit 1
}
anew="or delete $directory/ca.key and $directory/node/ca.crt for a new authority, which running nodes do not trust"
[ -f ca.key ] || [ ! -f node/ca.crt ] || refuse "$directory/ca.key is missing: bring it back, $anew"
[ -f node/ca.crt ] || [ ! -f ca.key ] || refuse "$directory/node/ca.crt is missing: bring it back, $anew"

# Running nodes may be using the files, so create and verify the new files in a temporary directory.
new=$(mktemp -d new.XXXXXX)
trap 'rm -rf -- "$new"' EXIT
trap 'exit 1' HUP INT TERM
mkdir "$new/node" "$new/client"
certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc "$@"; }
[ -f node/token ] || openssl rand -hex 32 >"$new/node/token"
if [ ! -f node/rules ]; then
  if [ -f client/token ]; then cp client/token "$new/client"; else openssl rand -hex 32 >"$new/client/token"; fi
  cat >"$new/node/rules" <<END
principal orders
  token $(cat "$new/client/token")
  allow read orders
  allow append orders *
END
fi
authority=.
if [ ! -f ca.key ]; then
  authority=$new
  certificate -subj '/CN=raftlog authority' -days 3650 -keyout "$new/ca.key" -out "$new/node/ca.crt"
fi
certificate -subj '/CN=raftlog member' -days 365 -CA "$authority/node/ca.crt" -CAkey "$authority/ca.key" \
  -keyout "$new/node/tls.key" -out "$new/node/tls.crt" \
  -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext "subjectAltName=${names#,}" ||
  refuse "OpenSSL 3 could not sign; ca.key must be the key of the first certificate in node/ca.crt"
openssl verify -CAfile "$authority/node/ca.crt" "$new/node/tls.crt" >/dev/null ||
  refuse "the authority has expired or does not fit ca.key: correct that, $anew"

cp "$authority/node/ca.crt" "$new/client"
mkdir -p client
chmod a+rX node client "$new"/node/* "$new"/client/*
[ "$authority" = . ] || mv "$new/ca.key" .
mv -f "$new"/client/* client
mv -f "$new"/node/* node
openssl x509 -in node/tls.crt -noout -enddate
