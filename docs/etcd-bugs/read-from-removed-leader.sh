#!/bin/bash
# The leader of two members removes itself, and then serves a stale linearizable read.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and nft on the PATH.
# The last line is "old" if the bug occurs. It should be "new", or an error.

# Run in a new network namespace and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rn bash "$0" "$@"
PATH=$PATH:/usr/sbin
ip link set lo up && dir=$(mktemp -d) && cd "$dir" || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

start() { # member, election timeout
  etcd --name m$1 --election-timeout $2 --heartbeat-interval 30 --pre-vote \
    --initial-cluster m1=http://127.0.0.1:12380,m2=http://127.0.0.1:22380 \
    --{listen,initial-advertise}-peer-urls=http://127.0.0.1:${1}2380 \
    --{listen,advertise}-client-urls=http://127.0.0.1:${1}2379 2>m$1.log &
}
ctl() { etcdctl --endpoints 127.0.0.1:${1}2379 "${@:2}"; }
pause() { kill -STOP $1; sleep 0.1; }            # threads take a moment to stop
start 1 3000; m1=$!
start 2 150; m2=$!
sleep 8
id=$(ctl 1 member list | grep m1 | cut -d, -f1)
ctl 2 move-leader $id; sleep 1
ctl 1 put k old

pause $m2; ctl 1 member remove $id & sleep 0.8   # m1 proposes
pause $m1; kill -CONT $m2; sleep 0.5             # m2 acknowledges
pause $m2; kill -CONT $m1; sleep 0.05            # m1 commits
nft 'table ip t { chain c { type filter hook input priority 0; tcp sport 22380 drop; tcp dport 12380 drop; }; }'
kill -CONT $m2; sleep 0.4                        # m2, unable to reach m1, elects itself
ctl 2 put k new && ctl 1 get k                   # prints "old"
