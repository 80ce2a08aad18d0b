#!/bin/bash
# The leader is cut off for 4 s, just before some leases expire. As a follower, it goes on revoking
# them, although the new leader renews them every second.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and curl on the PATH.
# The argument is the number of leases (default 40). Every line should count all of them.

# Run in new namespaces and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rnm bash "$0" "$@"
PATH=$PATH:/usr/sbin
dir=$(mktemp -d) && cd "$dir" && mount -t tmpfs none /run || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

# Each member has a network namespace. Moving it to the other bridge partitions the network.
for side in left right; do ip link add $side up type bridge || exit 2; done
for i in 1 2 3; do
  ip netns add m$i && ip link add v$i up master left type veth peer name eth0 netns m$i || exit 2
  ip -n m$i address add 10.10.10.$i/24 dev eth0
  ip -n m$i link set eth0 up; ip -n m$i link set lo up
done
move() { for i in "${@:2}"; do ip link set v$i master $1; done; }

start() { # member, cluster size, cluster state
  ip netns exec m$1 etcd --name m$1 --initial-cluster-state $3 \
    --initial-cluster "$(for i in $(seq $2); do echo m$i=http://10.10.10.$i:2380; done | paste -sd,)" \
    --{listen,initial-advertise}-peer-urls=http://10.10.10.$1:2380 2>m$1.log &
  pid[$1]=$!
}
ctl() { ip netns exec m$1 etcdctl --command-timeout 3s "${@:2}" 2>&1; }
id_of() { ctl 1 member list | grep -F "10.10.10.$1:2380" | cut -d, -f1; }
retry() { # seconds, expected output, command
  local end=$((SECONDS + $1))
  until "${@:3}" | grep -aE "$2" >/dev/null; do ((SECONDS < end)) && sleep 0.3 || return 1; done
}
give_up() { echo "inconclusive: $1"; exit 2; }
leases=${1:-40}
# Sends a request for each lease, all at once, and counts the responses that promise 10 s.
for_each_lease() { # member, request, further fields
  local requests=()
  for id in $(seq $leases); do
    requests+=(--next -s --noproxy '*' -m 2 -d "{\"ID\":$id$3}" http://127.0.0.1:2379/v3/lease/$2)
  done
  ip netns exec m$1 curl --parallel --parallel-immediate "${requests[@]:1}" 2>/dev/null |
    grep -o '"TTL":"10"' | wc -l
}

for i in 1 2 3; do start $i 3 new; done
retry 20 OK ctl 3 put /warm 0 || give_up 'no cluster'
for i in 2 3; do ctl $i move-leader "$(id_of 1)" >/dev/null; done
sleep 1

for_each_lease 1 grant ',"TTL":10' >/dev/null
echo "m1 renews $(for_each_lease 1 keepalive) leases for 10 s"
sleep 9.7
move right 1; SECONDS=0; sleep 4; move left 1
for _ in $(seq 7); do
  echo "$SECONDS s after the partition began, m2 renews $(for_each_lease 2 keepalive)"
  sleep 1
done
