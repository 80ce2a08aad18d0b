#!/bin/bash
# Two of three members wait at the v3 discovery service, which is compacted and restarted. Then the
# third registers.
# Needs lib.sh, and etcd 3.6 or later. With the argument "control", there is no compaction.
# Every member should accept a write.

. "$(dirname "$0")/lib.sh" || exit 2
register() {
  start $1 --discovery-token token --discovery-endpoints http://10.10.10.9:2379
  retry 30 'register member itself successfully' cat m$1.log || give_up "m$1 has not registered"
}
try_write() { retry $2 OK ctl $1 put /a 1 && echo 'accepts a write' || echo 'accepts no write'; } # member, seconds

create_hosts 1 2 3 9
start 9; await_writable 9
ctl 9 put /_etcd/registry/token/_config/size 3 >/dev/null
for i in 1 2; do
  register $i
  retry 10 'waiting for peers' cat m$i.log || give_up "m$i does not wait"
done

write 9 2
is_control || ctl 9 compaction "$(status 9 revision)" >/dev/null || give_up 'no compaction'
halt KILL 9; start 9; await_writable 9
sleep 5 # the members reconnect
register 3
sleep 8
for i in 1 2 3; do echo "m$i $(try_write $i 0); watches: $(grep -ac 'waiting for peers from' m$i.log)"; done

is_control && exit
for i in 1 2; do halt KILL $i; register $i; done
echo "after a restart of m1 and m2, m1 $(try_write 1 20)"
