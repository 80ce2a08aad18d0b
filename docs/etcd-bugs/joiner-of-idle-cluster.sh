#!/bin/bash
# A learner joins an idle cluster whose log has over 5,000 entries, in each of four rounds.
# Needs lib.sh. With the argument "control", the log has about 1,000 entries.
# Every round should print "ready".

. "$(dirname "$0")/lib.sh" || exit 2
await_ready() { retry 20 'ready to serve client' cat m2.log; }

create_hosts 1 2
# By default, these releases compact their log only every 100,000 entries.
etcd --version | grep -q 'etcd Version: 3\.[45]\.' && flags=--snapshot-count=1000
start 1 $flags; await_writable 1
if is_control; then write 1 1000 32; else write 1 5200 32; fi

for round in 1 2 3 4; do
  id=$(ctl 1 member add m2 --learner --peer-urls http://10.10.10.2:2380 | grep -oP 'Member +\K\w+') ||
    give_up 'm2 was not added'
  start 2 --initial-cluster "$(peers 1 2)" --initial-cluster-state existing
  if await_ready; then echo ready; else
    echo "not ready after 20 s, and logged \"too many requests\" $(grep -ac 'too many requests' m2.log) times"
    write 1 1
    await_ready && echo '  ready after one write through m1'
  fi
  halt KILL 2; rm -r m2.etcd m2.log
  ctl 1 member remove $id >/dev/null
  sleep 1 # within the same second, m2 would get the removed ID again
done
