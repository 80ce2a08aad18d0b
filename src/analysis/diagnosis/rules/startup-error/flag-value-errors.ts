import type { ErrorPattern } from './flag-fixes.ts'

/**
 * etcd 3.4 errors about flag values that parse but fail validation.
 *
 * Source: etcd v3.4.23, embed/config.go, etcdmain/config.go.
 */
export const FLAG_VALUE_PATTERNS: readonly ErrorPattern[] = [
  {
    pattern: /--election-timeout\[(\d+)ms\] is too long/,
    describe: ({ machine }, [, election]) => ({
      name: 'invalid-flag-value',
      causeText: `The election timeout on ${machine} is ${election} ms, but etcd allows at most 50000 ms.`,
      fixText:
        'Set the election timeout on every member to ten heartbeat intervals: --election-timeout=1000 for the default interval.',
    }),
  },
  {
    pattern: /unknown auto-compaction-mode "(.*?)"/,
    describe: ({ machine }, [, mode]) => ({
      name: 'invalid-flag-value',
      causeText: `--auto-compaction-mode on ${machine} is "${mode}", but the only valid modes are "periodic" and "revision".`,
      fixText: 'Use --auto-compaction-mode=periodic, in which the retention is a duration.',
    }),
  },
  {
    pattern: /no space left on device/,
    describe: ({ machine }) => ({
      name: 'full-disk',
      causeText: `The disk on ${machine} was full, so etcd could not write its files.`,
      fixText:
        'Free some space (check with "df -h") and restart etcd, preferably on a dedicated disk.',
    }),
  },
  {
    pattern: /unknown level "(.*?)"/,
    describe: ({ machine }, [, level]) => ({
      name: 'invalid-flag-value',
      causeText: `The log level "${level}" on ${machine} is not valid.`,
      fixText: 'Use --log-level=info, or one of debug, warn, error, panic and fatal.',
    }),
  },
  {
    pattern: /['"](.*?)['"] is not a valid flag/,
    describe({ machine, startAction }, [, word = '']) {
      const args = startAction?.args ?? []
      const flag = /^--?([\w-]+)$/.exec(args[args.indexOf(word) - 1] ?? '')?.[1]
      // Removing only "false" from "--flag false" would turn the flag on.
      if (flag !== undefined && word === 'false') {
        return {
          name: 'unexpected-argument',
          causeText: `The etcd command line on ${machine} has "--${flag} false", but a boolean flag takes a value only after "=".`,
          fixText: `Write --${flag}=false, or leave the flag out if that is its default.`,
        }
      }
      return {
        name: 'unexpected-argument',
        causeText: `The etcd command line on ${machine} has the positional argument "${word}", but etcd accepts only flags.`,
        fixText:
          'Remove it, or attach it to the flag that it belongs to, in quotes if the value contains spaces.',
      }
    },
  },
]
