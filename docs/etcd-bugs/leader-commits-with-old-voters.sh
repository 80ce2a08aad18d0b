#!/bin/bash
# The leader of three members stops applying, and two members are added. It still counts two of
# three as a majority, so both sides of a partition acknowledge a write.
# Needs Linux with user namespaces, and etcd, etcdctl, ip, strace and curl on the PATH.
# The argument says what blocks the leader's database: "fsync" (the default), "nothing", or
# "defrag", which builds a database of 750 MB on each member, and needs several GB of memory.
# Only m2 should acknowledge its write.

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
add() { retry $2 'added|already exists' ctl 1 member add m$1 --peer-urls http://10.10.10.$1:2380; }
join() { start $1 $2 existing; retry 60 'became follower' grep -s . m$1.log; }
fill() { # 3,000 transactions of 128 values of 1.2 kB
  local put="{\"requestPut\":{\"key\":\"KEY\",\"value\":\"$(head -c 1200 /dev/zero | base64 -w0)\"}}"
  echo "{\"success\":[$(for i in {1000..1127}; do echo "${put/KEY/$i}"; done | paste -sd,)]}" >txn
  ip netns exec m1 curl -s --noproxy '*' -d @txn 'http://127.0.0.1:2379/v3/kv/txn?[1-3000]' >/dev/null
}

for i in 1 2 3; do start $i 3 new; done
retry 20 OK ctl 3 put /warm 0 || give_up 'no cluster'
[ "$1" != defrag ] || fill
# A joining member asks the lowest address for the member list, so the leader has the highest.
for i in 1 2; do ctl $i move-leader "$(id_of 3)" >/dev/null; done
sleep 6 # etcd adds a member only if the others have been connected for 5 s
retry 0 ', true, false,' ctl 3 endpoint status || give_up 'm3 does not lead'

case ${1:-fsync} in
  fsync)
    strace -f -qq -o /dev/null -p "${pid[3]}" -P "$PWD/m3.etcd/member/snap/db" \
      -e trace=fdatasync -e inject=fdatasync:delay_enter=180s &
    tracer=$!; sleep 1 ;;
  defrag)
    TIMEFORMAT="m3 defragmented $(du -m m3.etcd/member/snap/db | cut -f1) MB in %1R s"
    { time ctl 3 defrag --command-timeout 180s >/dev/null; } & ;;
esac
# The first write starts a commit of the database, and the second waits for it.
SECONDS=0
for i in 1 2; do sleep 0.3; ctl 1 put /warm $i >/dev/null; done

add 4 10 || give_up 'm4 was not added'
if ! add 5 0; then # 3.4 accepts a second addition only once m4 runs
  join 4 4 && add 5 40 || give_up 'm5 was not added'
fi
retry 5 10.10.10.5 ip netns exec m2 curl -s --noproxy '*' http://10.10.10.2:2380/members ||
  give_up 'm2 does not list m5'
move right 2 4 5
echo "partition m1, m3 | m2, m4, m5 after $SECONDS s"
retry 0 OK ctl 1 put /left 1 && echo 'm1 acknowledges /left'
for i in 4 5; do [ -n "${pid[i]}" ] || join $i 5 || give_up "m$i has not joined"; done
retry 60 OK ctl 2 put /right 1 && echo 'm2 acknowledges /right'

[ -z "$tracer" ] || kill $tracer
move left 2 4 5; sleep 20
for i in 1 2 3 4 5; do
  keys=$(ctl $i get /left /s --keys-only) || keys='no answer'
  echo "m$i reads:" $keys
done
