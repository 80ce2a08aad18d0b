#!/bin/bash
# m3 catches up from a snapshot that skips over 5,000 entries. While the cluster is idle, m3 then
# reports that it is healthy, but refuses writes.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and curl on the PATH.
# Every write should print "OK".

# Run in a new network namespace and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rn bash "$0" "$@"
PATH=$PATH:/usr/sbin
ip link set lo up && dir=$(mktemp -d) && cd "$dir" || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

start() { # member, further flags
  etcd --name m$1 "${@:2}" \
    --initial-cluster "$(for i in 1 2 3; do echo m$i=http://127.0.0.$i:2380; done | paste -sd,)" \
    --{listen,initial-advertise}-peer-urls=http://127.0.0.$1:2380 \
    --{listen,advertise}-client-urls=http://127.0.0.$1:2379 2>m$1.log &
  pid[$1]=$!
}
ctl() { etcdctl --endpoints 127.0.0.$1:2379 --command-timeout 3s "${@:2}" 2>&1; }
id_of() { ctl 1 member list | grep -F ", m$1," | cut -d, -f1; }
retry() { # seconds, expected output, command
  local end=$((SECONDS + $1))
  until "${@:3}" | grep -aE "$2" >/dev/null; do ((SECONDS < end)) && sleep 0.3 || return 1; done
}
give_up() { echo "inconclusive: $1"; exit 2; }
put() { echo "write through m$1: $(ctl $1 put /a 1 | tail -n 1)"; }

# By default, these releases compact their log only every 100,000 entries.
etcd --version | grep -q 'etcd Version: 3\.[45]\.' && flags=--snapshot-count=500
for i in 1 2 3; do start $i $flags; done
for i in 1 2 3; do retry 30 OK ctl $i put /warm 0 || give_up 'no cluster'; done
for i in 2 3; do ctl $i move-leader "$(id_of 1)" >/dev/null; done

kill -STOP ${pid[3]}
# The socket of m3 gets the first of these entries, and the leader keeps the last 5,000.
curl -s --noproxy '*' --parallel --parallel-max 32 -d '{"key":"aw==","value":"dg=="}' \
  'http://127.0.0.1:2379/v3/kv/put?[1-6900]' &>/dev/null
kill -CONT ${pid[3]}
retry 40 'restored snapshot' cat m3.log || give_up 'm3 received no snapshot'
retry 20 /warm ctl 3 get /warm || give_up 'm3 has not caught up'

sleep 15
echo "15 s after the snapshot, m3 reports $(curl -s --noproxy '*' -m 9 http://127.0.0.3:2379/health)"
put 3
put 1; sleep 1
put 3
