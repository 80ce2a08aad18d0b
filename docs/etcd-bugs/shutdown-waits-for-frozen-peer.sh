#!/bin/bash
# A follower is frozen with SIGSTOP, and the leader then receives SIGTERM.
# Needs Linux with user namespaces, and etcd, etcdctl and ip on the PATH.
# The argument is the number of rounds (default 3), of up to 45 s each.
# Every round should print "exited".

# Run in a new network namespace and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rn bash "$0" "$@"
PATH=$PATH:/usr/sbin
ip link set lo up && dir=$(mktemp -d) && cd "$dir" || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

start() {
  etcd --name m$1 \
    --initial-cluster m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380 \
    --{listen,initial-advertise}-peer-urls=http://127.0.0.$1:2380 \
    --{listen,advertise}-client-urls=http://127.0.0.$1:2379 2>m$1.log &
  pid[$1]=$!
}
is_leader() {
  etcdctl --endpoints 127.0.0.$1:2379 endpoint status -w fields 2>/dev/null |
    awk '/"MemberID"/ { id = $3 "" } /"Leader"/ { leader = $3 "" } END { exit !(id && id == leader) }'
}
is_running() { kill -0 "${pid[$1]}" 2>/dev/null; }

for round in $(seq "${1:-3}"); do
  for i in 1 2 3; do start $i; done
  etcdctl --command-timeout 20s put k v &>/dev/null || exit 2
  leader=$(for i in 1 2 3; do is_leader $i && echo $i; done)
  [ -n "$leader" ] || exit 2
  sleep 1
  kill -STOP "${pid[leader % 3 + 1]}"
  # The leader asks its peers for their version every 4 s.
  sleep 6
  kill -TERM "${pid[leader]}"

  SECONDS=0
  while ((SECONDS < 30)) && is_running $leader; do sleep 0.5; done
  if is_running $leader; then
    echo "still running after $SECONDS s"
    # SIGQUIT makes a Go program print its stacks.
    kill -QUIT "${pid[leader]}"; sleep 1
    grep -o 'etcdserver\.getVersion(' m$leader.log | sed 's/.*/  it was waiting in getVersion/;q'
  else
    echo "exited after $SECONDS s"
  fi
  stop_all; rm -rf m?.etcd
done
