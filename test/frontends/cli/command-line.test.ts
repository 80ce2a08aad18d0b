import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { runCommandLine } from '../../../src/frontends/cli/command-line.ts'
import { toPortablePath } from '../../../src/harness/files/platform.ts'
import { longTest } from '../../support/long-suite.ts'
import { IS_WINDOWS } from '../../support/platform.ts'

interface Outcome {
  readonly code: number
  readonly out: string
  readonly err: string
}

/** Runs the CLI in this process and captures its output and exit code. */
async function etcdsim(...args: readonly string[]): Promise<Outcome> {
  let out = ''
  let err = ''
  const code = await runCommandLine(args, {
    out: (text) => {
      out += text
    },
    err: (text) => {
      err += text
    },
    name: 'etcdsim',
    env: {},
    isTerminal: false,
    isErrTerminal: false,
    columns: undefined,
  })
  return { code, out, err }
}

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))

/** Writes a temporary file and returns its path. */
function writeTempFile(name: string, content: string | Uint8Array): string {
  const path = join(folder, name)
  writeFileSync(path, content)
  return path
}

const VALID_SCENARIO = `title: One machine
etcd-version: "0.4"
allow-etcd-failure: true
machines: [{ name: m1, private-ipv4: 10.10.10.1, boot-at: 0s }]
duration: 5s
`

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

describe('run', () => {
  test('prints the result of each file and the totals', async () => {
    const path = writeTempFile('good.yaml', VALID_SCENARIO)

    expect(await etcdsim('run', path, path)).toEqual({
      code: 0,
      out: expect.stringMatching(
        /^(ok {6}good .* seed 1 {2}5s .*\n){2}2 passed, 0 failed \(etcdsim .*\)\n$/,
      ),
      err: '',
    })
  })

  test('exits with 1 and prints the reasons and the reproduce command when a scenario fails', async () => {
    const path = writeTempFile(
      'bad-end.yaml',
      `${VALID_SCENARIO}expect: [{ by: 3s, leader: m1 }]\n`,
    )
    const { code, out } = await etcdsim('run', path, '--seed', '7')

    expect(code).toBe(1)
    expect(out.split('\n').slice(1)).toEqual([
      '  No etcd is running.',
      '    Expected: leader: "m1"',
      '    Received: leader: "none"',
      `    Source:   ${path}:6:10`,
      '       6 | expect: [{ by: 3s, leader: m1 }]',
      expect.stringMatching(/^ {2}At 3\.000s, no machine /),
      '  Troubleshooting: docs/troubleshooting/README.md#etcd-never-starts-after-a-boot',
      `  Reproduce: etcdsim run '${path}' --seed 7`,
      '',
    ])
  })

  test('runs a seed range', async () => {
    const { code, out } = await etcdsim(
      'run',
      writeTempFile('good.yaml', VALID_SCENARIO),
      '--seeds',
      '1..20',
    )

    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(
        /^ok {6}good {19}seeds 1\.\.20 {2}20 of 20 as expected {2}0 assertions, .*\n$/,
      ),
    })
  })

  test('runs the scenarios of a directory in name order, and skips user-data', async () => {
    const inner = mkdtempSync(join(folder, 'inner-'))
    writeFileSync(join(inner, 'b.yaml'), VALID_SCENARIO)
    writeFileSync(join(inner, 'a.yaml'), VALID_SCENARIO)
    writeFileSync(join(inner, 'cloud.yaml'), '#cloud-config\nhostname: m1\n')
    writeFileSync(join(inner, 'butane.yaml'), 'variant: flatcar\nversion: 1.0.0\n')
    const { code, out } = await etcdsim('run', inner)

    expect(code).toBe(0)
    expect(out.match(/^\w+ +\w+/gm)).toEqual(['ok      a', 'ok      b', '2 passed'])
  })

  longTest('--bug injects a bug that violates an invariant', async () => {
    const { code, out } = await etcdsim('run', 'stale-token', '--bug', 'assume-dead-means-new')

    expect(code).toBe(1)
    expect(out).toContain('Invariant one-bootstrap-per-token was violated')
    expect(out).toContain('Reproduce: etcdsim run stale-token --seed 1 --bug assume-dead-means-new')
  })

  test('--trace writes the trace of each run', async () => {
    const traces = join(folder, 'traces', 'deep')
    await etcdsim(
      'run',
      writeTempFile('good.yaml', VALID_SCENARIO),
      '--seeds',
      '1..2',
      '--trace',
      traces,
    )

    expect(readdirSync(traces)).toEqual(['good-1.ndjson', 'good-2.ndjson'])
    const lines = readFileSync(join(traces, 'good-2.ndjson'), 'utf8').trim().split('\n')
    expect(JSON.parse(lines[0] ?? '')).toMatchObject({ kind: 'etcdsim-trace', seed: '2' })
    expect(JSON.parse(lines.at(-1) ?? '')).toMatchObject({ kind: 'end', events: lines.length - 2 })
  })
})

describe('walk', () => {
  test('respects --width and --ascii, and prints no colors to a pipe', async () => {
    const { code, out } = await etcdsim('walk', 'new-cluster', '--width', '60', '--ascii')

    expect(code).toBe(0)
    // A command is never wrapped.
    const isTooWide = (line: string) => line.length > 60 && !line.includes(' etcdsim ')
    expect(out.split('\n').filter((line) => isTooWide(line) || /[^ -~]/.test(line))).toEqual([])
  })

  longTest('--color always adds colors without changing the text', async () => {
    const plain = await etcdsim('walk', 'new-cluster')
    const colored = await etcdsim('walk', 'new-cluster', '--color', 'always')

    expect(colored.out).not.toBe(plain.out)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the escapes are what is looked for
    expect(colored.out.replace(/\x1b\[[0-9;]*m/g, '')).toBe(plain.out)
  })

  longTest('--explain adds explanations to the walkthrough', async () => {
    const plain = await etcdsim('walk', 'new-cluster')
    const explained = await etcdsim('walk', 'new-cluster', '--explain')

    expect(explained.out.length).toBeGreaterThan(plain.out.length)
  })
})

describe('trace', () => {
  test('prints a header, every event and a footer', async () => {
    const { code, out } = await etcdsim(
      'inspect',
      'trace',
      writeTempFile('good.yaml', VALID_SCENARIO),
    )
    const kinds = out
      .trim()
      .split('\n')
      .map((line) => (JSON.parse(line) as { readonly kind: string }).kind)

    expect(code).toBe(0)
    expect([kinds[0], kinds.at(-1)]).toEqual(['etcdsim-trace', 'end'])
    expect(kinds).toContain('machine.powered-on')
  })

  test('--only filters event kinds by prefix', async () => {
    const { out } = await etcdsim('inspect', 'trace', 'new-cluster', '--only', 'cluster.*')
    const kinds = new Set(out.match(/"kind":"[^"]+"/g))

    expect([...kinds].sort()).toEqual([
      '"kind":"cluster.created"',
      '"kind":"cluster.id-learned"',
      '"kind":"cluster.join-accepted"',
    ])
  })
})

describe('trace with a time range', () => {
  test('prints only the events between --from and --to, inclusive', async () => {
    const { code, out } = await etcdsim(
      'inspect',
      'trace',
      'new-cluster',
      '--from',
      '4s',
      '--to',
      '5s',
    )
    const times = [...out.matchAll(/^\{"seq":\d+,"t":(\d+),/gm)].map((match) => Number(match[1]))

    expect(code).toBe(0)
    expect(times.length).toBe(out.trim().split('\n').length)
    expect(times[0]).toBe(4_000_000)
    expect(times.every((time) => time >= 4_000_000 && time <= 5_000_000)).toBe(true)
  })

  test('prints nothing for a range without events', async () => {
    const good = writeTempFile('good.yaml', VALID_SCENARIO)

    expect(await etcdsim('inspect', 'trace', good, '--from', '4s')).toEqual({
      code: 0,
      out: '',
      err: '',
    })
  })
})

describe('run --trace', () => {
  test('writes separate traces for same-named files and leaves no partial files', async () => {
    const traces = join(folder, 'twins')
    const others = mkdtempSync(join(folder, 'others-'))
    writeFileSync(join(others, 'good.yaml'), VALID_SCENARIO)
    await etcdsim(
      'run',
      writeTempFile('good.yaml', VALID_SCENARIO),
      others,
      '--trace',
      traces,
      '--seed',
      'a/b c',
    )

    expect(readdirSync(traces)).toEqual(['good-a_b_c-2.ndjson', 'good-a_b_c.ndjson'])
  })
})

describe('a failing run', () => {
  const failing = `${VALID_SCENARIO}expect: [{ by: 3s, leader: m1 }]\n`

  test('is reported in full for only the first of the seeds that fail in the same way', async () => {
    const { code, out } = await etcdsim(
      'run',
      writeTempFile('many.yaml', failing),
      '--seeds',
      '1..13',
    )

    expect(code).toBe(1)
    expect(out.match(/^ {2}Reproduce: .* --seed \d+$/gm)?.length).toBe(1)
    expect(out.split('\n').slice(-3)).toEqual([
      'failed with 13 of 13 seeds: 1-13',
      'FAILED  many                   seeds 1..13  0 of 13 as expected',
      '',
    ])
  })

  test.skipIf(IS_WINDOWS)(
    'prints a reproduce command that is correctly quoted for sh',
    async () => {
      const { out } = await etcdsim(
        'run',
        writeTempFile("it's my.yaml", failing),
        '--seed',
        '$HOME',
      )
      const command = /Reproduce: etcdsim (.*)$/m.exec(out)?.[1] ?? ''
      const args = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })

      expect(args.trim().split('\n')).toEqual([
        'run',
        join(folder, "it's my.yaml"),
        '--seed',
        '$HOME',
      ])
    },
  )
})

test('shows progress only in a terminal, and clears it afterwards', async () => {
  const args = ['run', writeTempFile('good.yaml', VALID_SCENARIO), '--seeds', '1..3']
  const piped = await etcdsim(...args)
  let err = ''
  await runCommandLine(args, {
    name: 'etcdsim',
    out: () => undefined,
    err: (text) => {
      err += text
    },
    env: {},
    isTerminal: true,
    isErrTerminal: true,
    columns: 80,
  })

  expect(piped.err).toBe('')
  const shown = err.replace(/, [\d.]+ per second, \S+ left/g, '').split('\r\x1b[K')
  expect(shown).toEqual(['', ...[1, 2, 3].map((done) => `good: ${done} of 3 seeds`), ''])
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

test('reports the errors of all files together, up to 50', async () => {
  const steps = '  - { at: 1, heal: true }\n'.repeat(60)
  const bad = writeTempFile('bad.yaml', `${VALID_SCENARIO}steps:\n${steps}`)
  const { code, err } = await etcdsim('run', 'nobody', writeTempFile('worse.yaml', '42'), bad)

  expect(code).toBe(2)
  expect(err.match(/\[\w+\]$/gm)?.length).toBe(50)
  expect(err).toContain('No file or built-in scenario is named "nobody"')
  expect(err).toContain('worse.yaml:1:1: Expected a mapping, but found the number 42')
  expect(err).toMatch(/\.\.\. and 12 more errors\.\n$/)
})

describe('invalid input exits with 2 and prints a hint but no stack trace', () => {
  const cases: readonly (readonly [string, () => readonly string[]])[] = [
    ['an unknown command', () => ['wlak', 'new-cluster']],
    ['a view without inspect', () => ['journal', 'new-cluster', '--machine', 'm1']],
    ['inspect without a view', () => ['inspect', 'new-cluster']],
    ['walk without a scenario', () => ['walk']],
    ['a scenario without a command', () => ['new-cluster']],
    ['an unknown option', () => ['run', 'new-cluster', '--sed', '1']],
    ['no file', () => ['run']],
    ['bad seeds', () => ['run', 'new-cluster', '--seeds', '9..1']],
    ['seed and seeds', () => ['run', 'new-cluster', '--seed', '1', '--seeds', '1..2']],
    ['bad width', () => ['walk', 'new-cluster', '--width', '5']],
    ['bad format', () => ['inspect', 'trace', 'new-cluster', '--format', 'xml']],
    ['an unknown kind', () => ['inspect', 'trace', 'new-cluster', '--only', 'raft.became-laeder']],
    ['an unknown bug', () => ['run', 'new-cluster', '--bug', 'assume-dead']],
    ['an empty seed', () => ['run', 'new-cluster', '--seed', '']],
    ['a missing file', () => ['run', 'new-clutser']],
    ['a path that is too long', () => ['run', 'x'.repeat(5000)]],
    [
      'a path through a file',
      () => ['inspect', 'trace', join(writeTempFile('good.yaml', VALID_SCENARIO), 'x')],
    ],
    ['an empty argument', () => ['run', '']],
    ['a directory without scenarios', () => ['run', mkdtempSync(join(folder, 'empty-'))]],
    ['two files to walk', () => ['walk', 'new-cluster', 'ttl-expiry']],
    ['a time without unit', () => ['inspect', 'trace', 'new-cluster', '--from', '3']],
    [
      'a reversed time range',
      () => ['inspect', 'trace', 'new-cluster', '--from', '5s', '--to', '1s'],
    ],
    ['too many seeds', () => ['run', 'new-cluster', '--seeds', '1..2000000']],
    ['an unknown color mode', () => ['walk', 'new-cluster', '--color', 'red']],
    ['a missing path', () => ['walk', 'nowhere/at/all.yaml']],
    ['a directory to walk', () => ['walk', '/']],
    ['an empty file', () => ['run', writeTempFile('empty.yaml', '')]],
    ['a tab', () => ['run', writeTempFile('tab.yaml', 'title: A\nmachines:\n\t- a\n')]],
    [
      'a binary file',
      () => ['run', writeTempFile('binary.yaml', new Uint8Array([127, 69, 76, 70, 0, 255]))],
    ],
    ['a large file', () => ['run', writeTempFile('large.yaml', 'a: b\n'.repeat(2_000_000))]],
    ['an unknown key', () => ['run', writeTempFile('key.yaml', `${VALID_SCENARIO}stpes: []\n`)]],
    [
      'an unknown machine',
      () => [
        'run',
        writeTempFile('machine.yaml', `${VALID_SCENARIO}steps: [{ at: 1s, stop: m2 }]\n`),
      ],
    ],
    [
      'a trace directory that is a file',
      () => ['run', 'new-cluster', '--trace', writeTempFile('file', '')],
    ],
  ]

  test.each(cases)('%s', async (_, args) => {
    const { code, out, err } = await etcdsim(...args())

    expect({ code, out }).toEqual({ code: 2, out: '' })
    expect(err).not.toMatch(/^ +at /m)
    expect(
      err
        .replace(/(?<=mkdir ').*(?=')/, toPortablePath)
        .replaceAll(folder, 'FOLDER')
        .replace(/tmp\/etcdsim-\w+/g, 'FOLDER')
        .replace(/FOLDER\/empty-\w+/g, 'FOLDER/empty'),
    ).toMatchSnapshot()
  })
})

test.skipIf(IS_WINDOWS)('stops reading an endless device file', async () => {
  expect(await etcdsim('run', '/dev/zero')).toEqual({
    code: 2,
    out: '',
    err: '/dev/zero: The file is larger than the limit of 4 MiB. Pass a scenario or user-data, which may have at most 1 MiB of text. [FILE_TOO_LARGE]\n',
  })
})

test('--etcd-version takes a patch release and says what is simulated', async () => {
  const file = join(folder, 'patch.yaml')

  const { code, err } = await etcdsim('new', file, '--etcd-version', 'v3.5.21')

  expect(code).toBe(0)
  expect(err).toContain('etcd 3.5.21 is simulated as 3.5.30.')
  expect(readFileSync(file, 'utf8')).toContain('etcd-version: "3.5"')
})
