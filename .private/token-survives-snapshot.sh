#!/bin/bash
# A user's password is changed while m3 is paused. m3 catches up from a snapshot, and still accepts
# the token that the user got with the old password.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and curl on the PATH.
# Every member should answer "invalid auth token".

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
post() { # member, request, body, token
  curl -s --noproxy '*' -m 10 --parallel --parallel-max 32 -d "$3" ${4:+-H "Authorization: $4"} \
    "http://127.0.0.$1:2379/v3/$2" 2>/dev/null
}
login() { post 1 auth/authenticate "{\"name\":\"$1\",\"password\":\"$2\"}" | grep -oP '"token":"\K[^"]*'; }
write() { post 1 "kv/put?[1-$1]" '{"key":"eA==","value":"dg=="}' "$root" >/dev/null; }

# By default, these releases compact their log only every 100,000 entries.
etcd --version | grep -q 'etcd Version: 3\.[45]\.' && flags=--snapshot-count=500
for i in 1 2 3; do start $i $flags; done
for i in 1 2 3; do retry 30 OK ctl $i put /warm 0 || give_up 'no cluster'; done
for i in 2 3; do ctl $i move-leader "$(id_of 1)" >/dev/null; done

for command in 'user add root:root' 'user grant-role root root' 'user add app:old' 'role add app' \
  'role grant-permission app readwrite k' 'user grant-role app app' 'auth enable'; do
  ctl 1 $command >/dev/null || give_up "$command failed"
done
root=$(login root root); old=$(login app old)
retry 5 revision post 3 kv/put '{"key":"aw=="}' "$old" || give_up 'm3 does not know the token'

kill -STOP ${pid[3]}
# The leader has at most 512 appends in flight, so the change does not reach the socket of m3.
write 1200
echo new | ctl 1 --user root:root user passwd app --interactive=false || give_up 'no new password'
write 5700 # the leader keeps 5,000 entries
kill -CONT ${pid[3]}
retry 40 '"kvs"' post 3 kv/range '{"key":"eA=="}' "$root" || give_up 'm3 has not caught up'
retry 5 'restored snapshot' cat m3.log || give_up 'm3 received no snapshot'
sleep 2; write 1; sleep 1 # see writes-refused-after-snapshot.sh

for i in 1 2 3; do
  result=$(post $i kv/put '{"key":"aw=="}' "$old")
  [[ $result = *'"revision"'* ]] && result=accepted || result=$(grep -oP '"message":"\K[^"]*' <<<"$result")
  echo "write with the old token through m$i: $result"
done
