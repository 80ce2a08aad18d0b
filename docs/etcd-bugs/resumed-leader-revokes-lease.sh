#!/bin/bash
# A leader is paused for longer than a lease's TTL. The lease is renewed on the new leader, and the
# old one revokes it when it resumes.
# Needs Linux with user namespaces, and etcd, etcdctl and ip on the PATH.
# The argument is the number of rounds (default 30), of 8 s each. Every round should print "kept".

# Run in a new network namespace and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rn bash "$0" "$@"
PATH=$PATH:/usr/sbin
ip link set lo up && dir=$(mktemp -d) && cd "$dir" || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

for i in 1 2 3; do
  etcd --name m$i \
    --initial-cluster m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380 \
    --{listen,initial-advertise}-peer-urls=http://127.0.0.$i:2380 \
    --{listen,advertise}-client-urls=http://127.0.0.$i:2379 2>m$i.log &
  pid[i]=$!
done
ctl() { etcdctl --endpoints "127.0.0.$1:2379" "${@:2}"; }
sleep 4

for round in $(seq "${1:-30}"); do
  for i in 1 2 3; do ctl $i endpoint status | grep -q ', true, false,' && leader=$i; done
  other=$((leader % 3 + 1))
  lease=$(ctl $other lease grant 5 | cut -d' ' -f2)
  ctl $other put "key$round" 1 --lease "$lease" >/dev/null || exit 2
  sleep 0.3; kill -STOP "${pid[leader]}"; sleep 5.5
  SECONDS=0
  renewal=$(ctl $other lease keep-alive --once "$lease")
  sleep 0.5; kill -CONT "${pid[leader]}"; sleep 1.5

  # A read that ends 5 s after the renewal began proves nothing, because the lease may have expired.
  if [[ $renewal != *'TTL(5)'* ]] || ! value=$(ctl $other get "key$round") || ((SECONDS >= 5)); then
    echo inconclusive
  elif [ -z "$value" ]; then
    echo 'lost within its TTL'
  else
    echo kept
  fi
  ctl $other lease revoke "$lease" >/dev/null 2>&1 || true
done
