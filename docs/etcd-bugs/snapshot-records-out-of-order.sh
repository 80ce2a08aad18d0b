#!/bin/bash
# m3 is slow to save a snapshot, and meanwhile receives a newer one from the leader. The last
# snapshot record in its WAL is then the older one.
# Needs lib.sh, strace, and etcd 3.6 or later. With the argument "control", nothing is delayed.
# m3 should serve after both restarts.

. "$(dirname "$0")/lib.sh" || exit 2
need strace

create_hosts 1 2 3
flags=(--initial-cluster "$(peers 1 2 3)" --snapshot-count 400 --snapshot-catchup-entries 10)
for i in 1 2 3; do start $i "${flags[@]}"; done
await_writable 1 2 3
make_leader 1 2 3
write 1 $((390 - $(status 1 raftIndex))) 8

# Delay only the fsync of the snapshot file that m3 writes at about index 401.
term=$(status 1 raftTerm)
for index in {401..420}; do
  files+=(-P "$PWD/m3.etcd/member/snap/$(printf %016x-%016x $term $index).snap")
done
if ! is_control; then
  strace -f -qq -o /dev/null -p ${pid[3]} "${files[@]}" -e trace=fsync -e inject=fsync:delay_enter=45s 2>/dev/null &
fi
sleep 2
write 1 15
retry 10 'triggering snapshot' cat m3.log || give_up 'm3 took no snapshot'

# The leader has at most 512 appends in flight, so m3 cannot catch up from the log.
isolate 3; sleep 7; write 1 700; reconnect 3
retry 70 '"applied snapshot"' cat m3.log || give_up 'm3 received no snapshot'
indexes=$(grep -aoP '(saved snapshot to disk|applied incoming Raft snapshot)","snapshot-index":\K\d+' m3.log)
echo 'm3 has recorded snapshots at' $indexes
is_control || ! sort -nC <<<"$indexes" || give_up 'the snapshots did not overlap'
await_writable 3
echo "m3 accepts a write, and reports $(http 3 health)"

for attempt in 1 2; do
  halt TERM 3; start 3 "${flags[@]}"
  if retry 12 OK ctl 3 put /after 1; then echo "restart $attempt: serves"; else
    echo "restart $attempt: fails with $(grep -aoP '"level":"(panic|fatal)".*?"msg":\K"[^"]*"' m3.log)"
  fi
done
