#!/bin/bash
# A deposed leader's uncommitted entries are overwritten. It takes a snapshot, and restarts. The
# entries above the snapshot come back, so it votes for a member that lacks acknowledged writes.
# Needs lib.sh. With the argument "control", one more write follows the snapshot.
# m3 should read every key.

. "$(dirname "$0")/lib.sh" || exit 2
count_snapshots() { grep -ac 'saved snapshot' m1.log; }

create_hosts 1 2 3
flags=(--initial-cluster "$(peers 1 2 3)" --snapshot-count 30)
for i in 1 2 3; do start $i "${flags[@]}"; done
await_writable 1 2 3
write 1 30 # every member takes a snapshot, as in any older cluster
sleep 1; snapshots=$(count_snapshots)
make_leader 1 2 3

isolate 1
write 1 60 60 # these entries never commit
await_writable 2
make_leader 2 3
sleep 3 # the connections of m1 time out
halt KILL 3
reconnect 1
await_writable 2

keys=0
put_key() {
  ((++keys < 40)) && retry 0 OK ctl 2 put /k$keys v || give_up 'a write failed'
  ctl 1 get /k$keys >/dev/null; sleep 0.2 # m1 applies the write, and may take a snapshot
}
until (($(count_snapshots) > snapshots)); do put_key; done
is_control && put_key
echo "m2 has acknowledged $keys keys, and the log of m1 ends at $(status 1 raftIndex)"
halt KILL 1; halt KILL 2

for i in 1 3; do start $i "${flags[@]}"; done
retry 40 'became leader' cat m1.log m3.log || give_up 'no leader after the restart'
echo "m1 restarts with a log that ends at $(grep -aoP 'newRaft.*lastindex: \K\d+' m1.log)"
retry 20 /warm ctl 3 get /warm || give_up 'm3 serves no read'
echo "m3 reads $(ctl 3 get /k --prefix -w fields | grep -oP '"Count" : \K\d+') of $keys keys"
