#!/usr/bin/env bash
# Runs kube-apiserver on `etcdsim serve`, and writes to it during a partition and a leader loss.
set -euo pipefail
endpoints=${ETCD_ENDPOINTS:-http://127.0.0.1:2379,http://127.0.0.1:2389,http://127.0.0.1:2399}
control=${ETCDSIM_CONTROL:-http://127.0.0.1:7379}
address=${ADDRESS:-127.0.0.1}

dir=$(mktemp -d)
trap 'kill -KILL $(jobs -p) || true; wait 2>/dev/null; rm -rf "$dir"' EXIT
cd "$dir"

api() { curl -sSk -m 30 -H 'Authorization: Bearer secret' "https://$address:6443$1" "${@:2}"; }
fault() { curl -sSf -o /dev/null "$control/_sim/faults" -d "$1"; }
retry() {
  local deadline=$((SECONDS + 240))
  until "$@" 2>/dev/null; do
    ((SECONDS < deadline)) || { echo "Timed out: $*" >&2; tail -n 20 log >&2; exit 1; }
    sleep 0.5
  done
}

maps=/api/v1/namespaces/default/configmaps
# A request that timed out may have succeeded, so a conflict counts as success.
create() {
  api "$maps?timeout=2s" -o /dev/null -w '%{http_code}' -H 'Content-Type: application/json' \
    -d "{\"metadata\": {\"name\": \"$1\"}}" | grep -qE '201|409'
}
names() { grep -oE '"name": ?"[a-z-]+"' | cut -d '"' -f 4 | sort | xargs; }
streaming_list() {
  api "$maps?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&timeoutSeconds=3" -o events &&
    grep -q initial-events-end events
}

openssl genrsa -out sa.key 2048 2>/dev/null
echo 'secret,admin,1,system:masters' >tokens.csv
kube-apiserver --etcd-servers="$endpoints" --cert-dir=certs --token-auth-file=tokens.csv \
  --bind-address="$address" --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
  --service-account-key-file=sa.key --service-account-signing-key-file=sa.key \
  --service-account-issuer=https://localhost --service-cluster-ip-range=192.0.2.0/24 >log 2>&1 &
retry api /readyz -f -o /dev/null
retry create at-start

fault '{"isolate": "leader"}'
retry create during-partition
fault '{"heal": true}'

fault '{"kill": "leader"}'
retry create without-old-leader

retry api "$maps?timeout=5s" -f -o list
echo "list: $(names <list)"
retry streaming_list
echo "streaming list: $(names <events)"
