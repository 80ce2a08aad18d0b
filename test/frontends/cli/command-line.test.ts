import { readFileSync } from 'node:fs'
import { join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { runCommandLine } from '../../../src/frontends/cli/command-line.ts'
import { etcdsim, getTempFolder } from './run-cli.ts'

describe('without a command', () => {
  test('narrates the three-machine bootstrap', async () => {
    const { code, out, err } = await etcdsim()

    expect({ code, err }).toEqual({ code: 0, err: '' })
    expect(out.split('\n')[0]).toBe('Three machines bootstrap a cluster through a discovery URL')
    expect(out).toMatch(/^ 7 {2}/m)
  })

  test.each([
    ['run', '--seeds', 'Many runs:', '--shard'],
    ['fuzz', '--runs', 'Faults:', '--keep-quorum'],
    ['serve', '--speed', 'TLS:', '--auto-tls'],
  ])('%s --help lists %s before the group "%s"', async (command, common, heading, other) => {
    const { out } = await etcdsim(command, '--help')

    expect(out).toMatch(new RegExp(`^Options:.*^  ${common} .*^${heading}.*^  ${other} `, 'ms'))
  })

  test('--version prints the version and --help lists the commands', async () => {
    const version = await etcdsim('--version')
    const help = await etcdsim('--help')

    expect(version).toEqual({
      code: 0,
      out: expect.stringMatching(/^\d+\.\d+\.\d+(-dev)?\n$/),
      err: '',
    })
    expect(help.code).toBe(0)
    expect(help.out).toMatchInlineSnapshot(`
      "Usage: etcdsim [options] [command]

      A deterministic etcd cluster simulator. Without a command, prints a walkthrough
      in which three machines boot, discover each other and bootstrap a cluster.

      Options:
        --version                    print the version and exit
        -h, --help                   display help for command

      Start here:
        new <FILE>                   create a short scenario, or copy one with its
                                     user-data
        run [FILE|DIR...]            run scenarios and check their expectations
        walk <FILE>                  narrate a scenario step by step, with a lane for
                                     each machine
        list [TEXT]                  list the built-in scenarios and injected bugs

      Find and understand failures:
        fuzz [FILE|DIR]              search for failures under generated faults, and
                                     shrink them
        playground [FILE]            open a scenario, a trace or a sandbox in the
                                     browser
        inspect <VIEW> <FILE>        show the state, reachability, journal, key
                                     history or trace of a run
        validate <FILE...>           check user-data and scenario files for errors

      Connect real programs:
        serve [FILE]                 serve a simulated cluster to real clients on
                                     loopback addresses
        exec <COMMAND...>            search for faults under which a program in any
                                     language fails
        confirm <FILE...>            run scenarios on real etcd too, and compare the
                                     results (Linux only)

      Other commands:
        merge-reports <DIR|FILE...>  merge the files written by --resume into one
                                     report
        help [command]               display help for command

      FILE is a path or the name of a built-in scenario, such as new-cluster.
      walk, inspect journal and inspect trace also accept a file from run --trace.
      Exit codes: 0 success, 1 failed or interrupted, 2 invalid input,
      3 internal error or out of memory.
      "
    `)
  })
})

test('prints the walkthrough title before running the scenario', async () => {
  const written: string[] = []
  await runCommandLine([], {
    name: 'npm start --',
    out: (text) => written.push(text),
    err: () => undefined,
    env: {},
    isTerminal: false,
    isErrTerminal: false,
    columns: undefined,
  })

  expect(written[0]).toMatch(/^Three machines bootstrap a cluster [^│]* 9 steps\n[^│]*\n$/)
  expect(written.join('')).toMatch(/ try next {5}lesson 2 of \d+: npm start -- walk stale-token\n/)
})

test.each([
  [
    'run new-cluster --etcd-version 3.4 --etcd-version 3.6',
    "'--etcd-version <VERSION>' is given twice",
  ],
  ['run new-cluster --seeds=1..2 --seeds=3..4', "'--seeds <A..B>' is given twice"],
  [
    'inspect trace one-member --format ndjson --format mermaid',
    "'--format <FORMAT>' is given twice",
  ],
  [
    'fuzz --runs 1 --permanent --no-permanent',
    "'--no-permanent' cannot be used with option '--permanent'",
  ],
])('rejects an option that would discard an earlier one: %s', async (line, message) => {
  const { code, err } = await etcdsim(...line.split(' '))

  expect([code, err]).toEqual([2, expect.stringContaining(message)])
})

test('accepts a repeated switch, and a repeated option that collects its values', async () => {
  const only = ['--only', 'raft.*', '--only', 'unit.*']

  expect((await etcdsim('inspect', 'trace', 'one-member', ...only)).code).toBe(0)
  expect((await etcdsim('walk', 'one-member', '--ascii', '--ascii')).code).toBe(0)
})

test('--etcd-version takes a patch release and says what is simulated', async () => {
  const file = join(getTempFolder(), 'patch.yaml')

  const { code, err } = await etcdsim('new', file, '--etcd-version', 'v3.5.21')

  expect(code).toBe(0)
  expect(err).toContain('etcd 3.5.21 is simulated as 3.5.30.')
  expect(readFileSync(file, 'utf8')).toContain('etcd-version: "3.5"')
})
