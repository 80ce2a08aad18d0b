#!/bin/bash
# The first member is killed when its database lists it, but its WAL has no entry yet. It restarts
# with a log that never adds it, and m2 joins.
# Needs lib.sh and strace. With the argument "control", the WAL is not delayed before the kill.
# m2 should count two voters, and acknowledge nothing while it is cut off.

. "$(dirname "$0")/lib.sh" || exit 2
need strace

create_hosts 1 2
is_control || wrapper=(strace -D -f -qq -o /dev/null -e trace=write -e inject=write:delay_enter=5s
  -P "$PWD/m1.etcd/member/wal/0000000000000000-0000000000000000.wal")
start 1; wrapper=()
retry 40 'added member' cat m1.log || give_up 'm1 has applied nothing'
sleep 1 # m1 commits its database
halt KILL 1

start 1
retry 30 newRaft cat m1.log || give_up 'm1 has not restarted'
echo "m1 restarts with a log that ends at $(grep -aoP 'newRaft.*lastindex: \K\d+' m1.log)"
retry 20 OK ctl 1 put /warm 0 || { echo 'm1 does not serve'; exit; }
retry 20 added ctl 1 member add m2 --peer-urls http://10.10.10.2:2380 || give_up 'm2 was not added'
start 2 --initial-cluster "$(peers 1 2)" --initial-cluster-state existing
retry 30 /warm ctl 2 get /warm --consistency s || give_up 'm2 does not serve'
sleep 2
voters=$(grep -aoP 'switched to configuration voters=\(\K[^)]*' m2.log | tail -n 1 | wc -w)
echo "voters in the Raft of m2: $voters"

isolate 2
retry 10 OK ctl 2 put /owner m2 && echo 'cut off, m2 acknowledges a write' || echo 'cut off, m2 acknowledges nothing'
