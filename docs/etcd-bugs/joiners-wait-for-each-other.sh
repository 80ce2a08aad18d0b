#!/bin/bash
# Two members join a cluster of three at the same moment, and wait for each other's version.
# Needs Linux with user namespaces, and etcd, etcdctl and ip on the PATH.
# The argument is the number of rounds (default 5), of up to a minute each.
# Every round should print "2 of 2 ready".

# Run in a new network namespace and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rn bash "$0" "$@"
PATH=$PATH:/usr/sbin
ip link set lo up && dir=$(mktemp -d) && cd "$dir" || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

start() { # member, cluster size, cluster state
  etcd --name m$1 --initial-cluster-state $3 \
    --initial-cluster "$(for i in $(seq $2); do echo m$i=http://127.0.0.$i:2380; done | paste -sd,)" \
    --{listen,initial-advertise}-peer-urls=http://127.0.0.$1:2380 \
    --{listen,advertise}-client-urls=http://127.0.0.$1:2379 2>m$1.log &
  pid[$1]=$!
}
add() { etcdctl member add m$1 --peer-urls http://127.0.0.$1:2380 "${@:2}" >/dev/null; }
count_joiners() { grep -l "$1" m4.log m5.log | wc -l; }
count_ready() { count_joiners 'ready to serve client requests'; }

for round in $(seq "${1:-5}"); do
  for i in 1 2 3; do start $i 3 new; done
  sleep 9
  # etcd accepts a second addition only if the member that has not started is a learner.
  add 4 --learner && add 5 || exit 2
  sleep 0.5
  start 4 5 existing
  start 5 5 existing

  SECONDS=0; sleep 1
  while ((SECONDS < 45 && $(count_ready) < 2)); do sleep 1; done
  echo "$(count_ready) of 2 ready after $SECONDS s"
  if (($(count_ready) == 0)); then
    # SIGQUIT makes a Go program print its stacks. Both are stopped first, because the exit of one
    # would release the other.
    kill -STOP "${pid[4]}" "${pid[5]}"; sleep 0.2
    kill -QUIT "${pid[4]}" "${pid[5]}"; kill -CONT "${pid[4]}" "${pid[5]}"; sleep 1
    echo "  $(count_joiners 'etcdserver.getVersion(') of 2 were waiting in getVersion"
  fi
  stop_all; rm -rf m?.etcd
done
