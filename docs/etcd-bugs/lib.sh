# Functions for scripts in this folder. Member N runs in its own network namespace, at 10.10.10.N.
# Needs Linux with user namespaces, and etcd, etcdctl, ip and curl on the PATH.

# Run in new namespaces and a temporary directory, and leave nothing behind.
[ -n "$IN_OWN_NAMESPACE" ] || IN_OWN_NAMESPACE=1 exec unshare -rnm bash "$0" "$@"
PATH=$PATH:/usr/sbin
dir=$(mktemp -d) && cd "$dir" && mount -t tmpfs none /run || exit 2
stop_all() { kill -KILL $(jobs -p); wait; jobs; } &>/dev/null
trap 'stop_all; rm -rf "$dir"' EXIT
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY

give_up() { echo "inconclusive: $1"; exit 2; }
need() { local name; for name; do command -v $name >/dev/null || give_up "$name is not on the PATH"; done; }
need etcd etcdctl ip curl

# With the argument "control", a script leaves out the one condition that triggers its bug.
mode=$*
[[ $mode =~ ^(control)?$ ]] || { echo "Usage: $0 [control]" >&2; exit 2; }
is_control() { [ "$mode" = control ]; }

create_hosts() { # members
  local i
  ip link add hub up type bridge || exit 2
  for i; do
    ip netns add m$i && ip link add v$i up master hub type veth peer name eth0 netns m$i || exit 2
    ip -n m$i address add 10.10.10.$i/24 dev eth0
    ip -n m$i link set eth0 up; ip -n m$i link set lo up
  done
}
isolate() { ip link set v$1 nomaster; }
reconnect() { ip link set v$1 master hub; }

peers() { for i; do echo m$i=http://10.10.10.$i:2380; done | paste -sd,; }
start() { # member, further flags. The array `wrapper` may hold a command that runs etcd.
  ip netns exec m$1 "${wrapper[@]}" etcd --name m$1 \
    --{listen,initial-advertise}-peer-urls=http://10.10.10.$1:2380 \
    --{listen,advertise}-client-urls=http://10.10.10.$1:2379 "${@:2}" 2>m$1.log &
  pid[$1]=$!
}
halt() { kill -$1 ${pid[$2]}; wait ${pid[$2]}; } &>/dev/null # signal, member

ctl() { ip netns exec m$1 etcdctl --endpoints 10.10.10.$1:2379 --command-timeout 4s "${@:2}" 2>&1; }
http() { ip netns exec m$1 curl -s -m 4 "http://10.10.10.$1:2379/$2" "${@:3}"; } # member, path, flags
status() { http $1 v3/maintenance/status -d '{}' | grep -oP "\"$2\":\"\K\d+" | head -n 1; } # member, field
write() { # member, number of writes, number of clients
  http $1 "v3/kv/put?[1-$2]" -d '{"key":"eA==","value":"eA=="}' \
    --parallel --parallel-immediate --parallel-max ${3:-1} &>/dev/null
}
retry() { # seconds, expected output, command
  local end=$((SECONDS + $1))
  until "${@:3}" 2>&1 | grep -aE "$2" >/dev/null; do ((SECONDS < end)) && sleep 0.3 || return 1; done
}
await_writable() { local i; for i; do retry 40 OK ctl $i put /warm 0 || give_up "m$i accepts no write"; done; }
make_leader() { # member, the other members
  local i id=$(status $1 member_id)
  for i in "${@:2}"; do ctl $i move-leader "$(printf %x "$id")" >/dev/null; done
  retry 5 "^$id$" status $1 leader || give_up "m$1 does not lead"
}
