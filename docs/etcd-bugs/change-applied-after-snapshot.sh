#!/bin/bash
# A follower with a slow disk falls behind while learners are added and promoted. Its Raft restores
# a snapshot, is then given the older additions, and takes those voters for learners again.
# Needs Linux with user namespaces, and etcd, etcdctl, ip, strace and curl on the PATH.
# The argument is the number of learners: 1 (the default), or 2, which needs etcd 3.6 or later and
# ends with a partition. m3 should count as many voters as it lists, and only m2 should acknowledge.

# Run in new namespaces and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rnm bash "$0" "$@"
PATH=$PATH:/usr/sbin
dir=$(mktemp -d) && cd "$dir" && mount -t tmpfs none /run || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT

# Each member has a network namespace. Moving it to the other bridge partitions the network.
for side in left right; do ip link add $side up type bridge || exit 2; done
for i in 1 2 3 4 5; do
  ip netns add m$i && ip link add v$i up master left type veth peer name eth0 netns m$i || exit 2
  ip -n m$i address add 10.10.10.$i/24 dev eth0
  ip -n m$i link set eth0 up; ip -n m$i link set lo up
done
move() { for i in "${@:2}"; do ip link set v$i master $1; done; }

size=$((3 + ${1:-1}))
((size == 4)) || flags=--max-learners=2
# By default, these releases compact their log only every 100,000 entries.
etcd --version | grep -q 'etcd Version: 3\.[45]\.' && flags=--snapshot-count=500

start() { # member, cluster size, cluster state
  ip netns exec m$1 etcd --name m$1 --initial-cluster-state $3 $flags \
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
write() {
  ip netns exec m1 curl -s --noproxy '*' --parallel --parallel-max 32 \
    -d '{"key":"aw==","value":"dg=="}' "http://127.0.0.1:2379/v3/kv/put?[1-$1]" &>/dev/null
}

for i in 1 2 3; do start $i 3 new; done
retry 20 OK ctl 3 put /warm 0 || give_up 'no cluster'
for i in 2 3; do ctl $i move-leader "$(id_of 1)" >/dev/null; done
sleep 6 # etcd adds a member only if the others have been connected for 5 s

# Each fdatasync on m3 takes 65 s. An append to the WAL needs one, and the defragmentation two.
strace -f -qq -o /dev/null -p "${pid[3]}" -P "$PWD/m3.etcd/member/snap/db" \
  -P "$PWD"/m3.etcd/member/wal/*.wal -e trace=fdatasync -e inject=fdatasync:delay_enter=65s &
tracer=$!; sleep 1
ctl 3 defrag --command-timeout 200s >/dev/null &
sleep 1; SECONDS=0
for i in 1 2; do ctl 1 put /warm $i >/dev/null; done

for i in $(seq 4 $size); do
  retry 10 added ctl 1 member add m$i --learner --peer-urls http://10.10.10.$i:2380 ||
    give_up "m$i was not added"
done
for i in $(seq 4 $size); do start $i $size existing; done
# The leader has at most 512 appends in flight, so m3 receives the additions but not the promotions.
write 600
for i in $(seq 4 $size); do
  retry 30 promoted ctl 1 member promote "$(id_of $i)" || give_up "m$i was not promoted"
done
# The leader keeps 5,000 entries, and its whole log for 30 s after it has sent a snapshot.
write 5100 & sleep 31; wait $!; write 600
((SECONDS < 65)) || give_up 'the writes took too long'
retry 65 '(restored|ignored) snapshot' cat m3.log || give_up 'm3 received no snapshot'

kill $tracer
retry 30 /warm ctl 3 get /warm || give_up 'm3 has not caught up'
listed=$(ctl 3 member list | grep -c 'false$')
counted=$(grep -aoP 'switched to configuration voters=\(\K[^)]*' m3.log | tail -n 1 | wc -w)
echo "m3 lists $listed voters, and its Raft counts $counted"
((size == 5)) || exit 0

retry 10 transferred ctl 1 move-leader "$(id_of 3)" || give_up 'm3 does not lead'
sleep 2
move right 2 4 5
echo 'partition m1, m3 | m2, m4, m5'
retry 30 OK ctl 2 put /owner right && echo 'm2 acknowledges /owner=right'
retry 0 OK ctl 3 put /owner left && echo 'm3 acknowledges /owner=left'
exit 0
