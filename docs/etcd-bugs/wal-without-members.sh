#!/bin/bash
# A first start fails on an invalid flag. The next start, with valid flags, never elects a leader.
# Needs Linux with user namespaces, and etcd, etcdctl and ip on the PATH.
# Prints "lastindex: 0" and a timeout if the bug occurs. The put should print "OK".

# Run in a new network namespace and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rn bash "$0" "$@"
PATH=$PATH:/usr/sbin
ip link set lo up && dir=$(mktemp -d) && cd "$dir" || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

etcd --auth-token=bogus 2>first.log
echo "first start: exit code $?"

etcd 2>second.log &
sleep 8
etcdctl put k v 2>&1 | tail -1
grep -o 'newRaft [^"]*' second.log
echo "elections won: $(grep -c 'became leader' second.log)"
