#!/bin/bash
# `etcdutl snapshot restore` is killed on m3 before its last step, and etcd starts on that directory.
# Needs lib.sh, strace and etcdutl (3.5 or later). With the argument "control", the restore finishes.
# m3 should fail to start, or read what the others read.

. "$(dirname "$0")/lib.sh" || exit 2
need strace etcdutl
restore() { # member, a command that runs etcdutl
  "${@:2}" etcdutl snapshot restore backup.db --name m$1 --data-dir m$1.etcd \
    --initial-cluster "$(peers 1 2 3)" --initial-advertise-peer-urls http://10.10.10.$1:2380 &>>restore.log
}

create_hosts 1 2 3 9
start 9; await_writable 9
retry 0 OK ctl 9 put /owner old || give_up 'a write failed'
write 9 50
ctl 9 snapshot save backup.db >/dev/null || give_up 'no backup'
halt TERM 9

restore 1; restore 2
if is_control; then restore 3; else
  # The restore locks its database three times, and sets the consistent index after the third.
  restore 3 strace -f -qq -o trace.log -P "$PWD/m3.etcd/member/snap/db" \
    -e trace=flock -e inject=flock:delay_enter=2s &
  retry 40 '^3$' grep -c LOCK_EX trace.log || give_up 'the restore did not reach its last step'
  kill -KILL "$(head -n 1 trace.log | cut -d' ' -f1)"; wait $!
fi 2>/dev/null
echo "$(grep -c 'restored snapshot' restore.log) of 3 restores finished"

for i in 1 2 3; do start $i; done
retry 40 OK ctl 1 put /owner new || give_up 'no cluster'
write 1 60 # the new log passes the index of the backup
retry 30 /owner ctl 3 get /owner
for i in 1 2 3; do
  echo "m$i reads /owner=$(ctl $i get /owner --print-value-only | tail -n 1), and reports $(http $i health)"
done
echo "alarms: $(ctl 1 alarm list | grep . || echo none)"
