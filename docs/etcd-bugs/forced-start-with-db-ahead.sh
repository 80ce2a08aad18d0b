#!/bin/bash
# A follower is killed while its database is ahead of its WAL. A start with --force-new-cluster
# then panics, and damages the WAL.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and strace on the PATH.
# Both starts should serve all five keys.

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
halt() { kill -$1 ${pid[$2]}; wait ${pid[$2]}; } &>/dev/null
try_start() { # description, flags
  start 3 "${@:2}"
  if retry 10 OK ctl 3 put /after 1; then
    echo "$1: serves $(ctl 3 get /k --prefix --keys-only | grep -c k) of 5 keys"
  else
    echo "$1: fails with $(grep -aoP '"level":"(panic|fatal)".*?"msg":\K"[^"]*"' m3.log | head -n 1)"
  fi
  halt TERM 3
} 2>/dev/null

for i in 1 2 3; do start $i; done
for i in 1 2 3; do retry 30 OK ctl $i put /warm 0 || give_up 'no cluster'; done
for i in 2 3; do ctl $i move-leader "$(id_of 1)" >/dev/null; done
sleep 1

# Each write to the WAL of m3 waits for 4 s. m3 applies committed entries without waiting for it.
strace -f -qq -o /dev/null -p "${pid[3]}" -P "$PWD"/m3.etcd/member/wal/*.wal \
  -e trace=write -e inject=write:delay_enter=4s 2>/dev/null &
sleep 1
for k in 1 2 3 4 5; do retry 0 OK ctl 1 put /k$k v || give_up 'a write failed'; done
retry 20 /k5 ctl 3 get /k5 --consistency s || give_up 'm3 has not applied the writes'
sleep 1 # m3 commits its database
for i in 3 1 2; do halt KILL $i; done

try_start 'forced start' --force-new-cluster
try_start 'next start'
