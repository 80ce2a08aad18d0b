#!/bin/bash
# A member update is rejected, because it gives m2 the peer URL of m3. A restart applies it anyway.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and curl on the PATH.
# Every member should list m2 at 127.0.0.2, and every keep-alive should return a TTL.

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
post() { curl -s --noproxy '*' -m 10 -d "$3" http://127.0.0.$1:2379/v3/$2; }
url_of_m2() { ctl $1 member list | grep -F ', m2,' | cut -d' ' -f4 | tr -d ,; }

for i in 1 2 3; do start $i; done
for i in 1 2 3; do retry 30 OK ctl $i put /warm 0 || give_up 'no cluster'; done
for i in 2 3; do ctl $i move-leader "$(id_of 1)" >/dev/null; done

ctl 1 member update "$(id_of 2)" --peer-urls http://127.0.0.3:2380 | tail -n 1
ctl 1 put /warm 1 >/dev/null
echo "before the restart, m1 lists m2 at $(url_of_m2 1)"

for member in 1 3 2; do
  { kill ${pid[member]}; wait ${pid[member]}; } &>/dev/null
  start $member
  retry 30 OK ctl $member put /warm 2 || give_up "m$member is not back"
done
for i in 1 2 3; do echo "after the restart, m$i lists m2 at $(url_of_m2 $i)"; done

# A follower forwards a keep-alive to the peer URL of the leader.
for i in 1 3; do ctl $i move-leader "$(id_of 2)" >/dev/null; done
sleep 1
post 1 lease/grant '{"ID":7,"TTL":60}' >/dev/null
for i in 1 2 3; do
  result=$(post $i lease/keepalive '{"ID":7}' | grep -oP '"TTL":"\d+"|"message":"\K[^"]*')
  echo "m2 leads, keep-alive through m$i: $result"
done
