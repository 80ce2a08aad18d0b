import { inTurn } from '../../../fixes/fix.ts'
import { type ErrorPattern, given } from './flag-fixes.ts'

/**
 * What etcd 3.4 says of values that it understands and does not take. Source: etcd v3.4.23, embed/config.go,
 * etcdmain/config.go.
 */
export const FLAG_VALUE_PATTERNS: readonly ErrorPattern[] = [
  {
    words: /--election-timeout\[(\d+)ms\] is too long/,
    describe: ({ machine }, [, election]) => ({
      name: 'wrong-value',
      sentence: `${machine} is to wait ${election} ms for a leader, and etcd takes 50000 at most.`,
      remedy:
        'Start every member with ten heartbeats: --election-timeout=1000 where nothing else is said.',
      flags: { 'election-timeout': null },
    }),
  },
  {
    words: /--(heartbeat-interval|election-timeout) must be >0/,
    describe: ({ machine }, [, flag = '']) => ({
      name: 'wrong-value',
      sentence: `--${flag} of ${machine} is nothing at all, and every member needs one.`,
      remedy: 'Leave it out: 100 ms between heartbeats and 1000 ms until an election are usual.',
      flags: { [flag]: null },
    }),
  },
  {
    words: /unknown auto-compaction-mode "(.*?)"/,
    describe: ({ machine }, [, mode]) => ({
      name: 'wrong-value',
      sentence: `${machine} is to compact by the mode "${mode}", and there are "periodic" and "revision" only.`,
      remedy: 'Write --auto-compaction-mode=periodic: then the retention is a time.',
      flags: { 'auto-compaction-mode': 'periodic' },
    }),
  },
  {
    words: /no space left on device/,
    describe: ({ machine }) => ({
      name: 'full-disk',
      sentence: `The disk of ${machine} is full: etcd can write no new file, and does not start without one.`,
      remedy: 'Make room ("df -h" shows where), and start it again. Give etcd a disk of its own.',
    }),
  },
  {
    words: /unknown level "(.*?)"/,
    describe: ({ machine }, [, level]) => ({
      name: 'wrong-value',
      sentence: `${machine} is to log at the level "${level}", which etcd does not know.`,
      remedy: 'Write --log-level=info, or debug, warn, error, panic or fatal.',
      flags: { 'log-level': 'info' },
    }),
  },
  {
    words: /'(.*?)' is not a valid flag/,
    describe({ machine, byHand }, [, word = '']) {
      const args = byHand?.args.filter((arg) => arg !== word) ?? []
      return {
        name: 'unexpected-argument',
        sentence: `The word "${word}" stands alone on the command line of the etcd of ${machine}, which takes nothing but options.`,
        remedy: `Leave it out, or write it behind the option that it belongs to, in quotes if it has blanks.`,
        fixes: byHand === null ? [] : [inTurn([[{ ...byHand, args }]])],
      }
    },
  },
  {
    words: /error querying DNS SRV records for (\S+)/,
    describe(refused, [, service]) {
      const name = given(refused, 'name') || 'default'
      const list = `${name}=${given(refused, 'initial-advertise-peer-urls')}`
      return {
        name: 'no-srv-record',
        sentence: `${refused.machine} is to find its cluster by --discovery-srv, and the name service has no record ${service}.`,
        remedyParams: [list],
        remedy: `Write the records of all members, or name the members yourself: --initial-cluster=${list}.`,
        flags: { 'discovery-srv': null, 'initial-cluster': list },
      }
    },
  },
  {
    words:
      /error verifying flags, (?!conflicting|expected IP|--election-timeout\[\d+ms\] should)(.*?)\. See 'etcd --help'/,
    describe({ machine }, [, why = '']) {
      // Others know these words better.
      if (
        /invalid (?:boolean )?value|advertise-client-urls is required|multiple discovery/.test(why)
      )
        return undefined
      return {
        name: 'wrong-value',
        sentence: `The etcd of ${machine} refuses its settings: ${why}.`,
        remedy: 'Correct that one; "etcd --help" says what each takes.',
      }
    },
  },
]
