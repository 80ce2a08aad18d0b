#!/bin/bash
# m3 is killed when its WAL has the record of a received snapshot, but not the HardState that commits
# it. It is then forced into a cluster of its own, writes past the index of that snapshot, and restarts.
# Needs lib.sh, strace, and etcd 3.6 or later. With the argument "control", m3 is killed after the HardState.
# m3 should serve after the restart, and read "new".

. "$(dirname "$0")/lib.sh" || exit 2
need strace

create_hosts 1 2 3
# Only m1 and m2 compact their logs early.
for i in 1 2; do start $i --initial-cluster "$(peers 1 2 3)" --snapshot-count 20 --snapshot-catchup-entries 5; done
start 3 --initial-cluster "$(peers 1 2 3)"
await_writable 1 2 3
make_leader 1 2 3
halt TERM 3
ctl 1 put /owner old >/dev/null
write 1 60

# Hold each fsync of the WAL. The first after the snapshot file is that of its record.
isolate 3; start 3; sleep 2
if ! is_control; then
  strace -f -qq -o /dev/null -p ${pid[3]} -P "$PWD"/m3.etcd/member/wal/*.wal \
    -e trace=fdatasync -e inject=fdatasync:delay_exit=4s 2>/dev/null &
fi
sleep 2; reconnect 3
retry 40 '\.snap$' ls m3.etcd/member/snap || give_up 'm3 received no snapshot'
sleep 1
for i in 3 1 2; do halt KILL $i; done
echo 'm3 has' $(ls m3.etcd/member/snap)

start 3 --force-new-cluster
await_writable 3
ctl 3 put /owner new >/dev/null
write 3 80
echo "after the forced start, m3 reads $(ctl 3 get /owner --print-value-only)"

halt TERM 3; start 3
if retry 15 OK ctl 3 put /after 1; then
  echo "after a restart, m3 reads $(ctl 3 get /owner --print-value-only)"
else
  echo "after a restart, m3 does not serve, and asks $(grep -aoP 'request to \K\w+' m3.log | sort -u | wc -l) removed members for their votes"
fi
