import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { loadExtensions } from '../../../src/frontends/cli/run/extensions.ts'
import type { FuzzSearchOptions } from '../../../src/frontends/testing/fuzz.ts'
import { fuzz, simulate } from '../../../src/frontends/testing/testing.ts'
import { CORRECT_HOOKS, type Invariant, scenario } from '../../../src/index.ts'
import { documentFromScenario } from '../../../src/search/document.ts'
import { shrinkScenario } from '../../../src/search/shrink/scenario.ts'
import { describeLong, longTest } from '../../support/long-suite.ts'
import { findReplayFile } from '../../support/platform.ts'
import { etcdsim } from '../cli/run-cli.ts'

const guide = readFileSync('docs/guide/fuzzing.md', 'utf8')
const readBlock = (name: string): string =>
  guide.split(`\`\`\`ts\n// test/${name}\n`)[1]?.split('```')[0] ?? ''

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-fuzz-'))
const home = process.cwd()
beforeAll(() => {
  for (const name of ['removed.ts', 'removed-stays.ts'])
    writeFileSync(join(folder, name), readBlock(name))
  process.chdir(folder)
})
afterEach(() => vi.unstubAllEnvs())
afterAll(() => {
  process.chdir(home)
  rmSync(folder, { recursive: true })
})

const BOOTSTRAPS: FuzzSearchOptions = {
  generate: ['bootstrap'],
  runs: 4,
  faults: { exclude: ['replace-member'] },
}

const forbid = (
  kind: 'raft.became-leader' | 'member.removed' | 'machine.crashed',
): Invariant<null> => ({
  name: 'forbidden',
  description: `There is no ${kind}.`,
  kinds: [kind],
  create: () => null,
  clone: () => null,
  onEvent: (_, { machine, t, seq }) => ({
    invariant: 'forbidden',
    message: `It happened on ${machine}.`,
    at: t,
    seq,
    causes: [seq],
  }),
})

describe('the guide: a removed member is never elected', () => {
  const load = () => loadExtensions({ module: 'removed-stays.ts' })

  test('takes at most 15 lines', () => {
    expect(readBlock('removed.ts').trimEnd().split('\n').length).toBeLessThanOrEqual(15)
  })

  longTest(
    'passes under the fuzzer, which counts the coverage points that it reached',
    async () => {
      const { properties } = load()
      const result = await fuzz({ generate: ['membership'], runs: 5, properties })

      expect(result).toMatchObject({ runs: 5, coverage: { 'discovery.failed': 0 } })
      expect(result.coverage['member.removed']).toBeGreaterThan(0)
    },
  )

  longTest(
    'fails with an injected bug, and so does the saved scenario',
    async () => {
      const { properties, bugs } = load()
      const search = (seed: number) =>
        fuzz({ generate: ['membership'], seed, runs: 1, properties, bugs, shrinkTime: '0s' }).then(
          String,
          String,
        )
      let message = ''
      // With some seeds, only a built-in invariant notices the bug.
      for (let seed = 1; seed <= 60 && !message.includes('never-elected was violated'); seed += 1)
        message = await search(seed)

      const file = /Scenario of this run: (.*shrunk.yaml)/.exec(message)?.[1] ?? ''
      const { code, out } = await etcdsim('run', file, '--module', 'removed-stays.ts', '--verbose')
      expect([code, out]).toEqual([
        1,
        expect.stringContaining('removed-is-never-elected was violated'),
      ])
    },
    120_000,
  )
})

longTest(
  'shrinks a failure, and prints a command that reruns the test on it',
  async () => {
    const search = () => fuzz({ ...BOOTSTRAPS, properties: [forbid('raft.became-leader')] })

    const message = await search().then(String, (error) => error.message)

    // The leader of the discovery service comes first, but is hidden from the invariant.
    expect(message).toMatch(/^Invariant forbidden was violated: It happened on m\d/)
    const shrunk = readFileSync(/Scenario of this run: (\S+)/.exec(message)?.[1] ?? '', 'utf8')
    expect(shrunk).not.toMatch(/crash|isolate|partition/)
    const walked = await etcdsim('walk', /etcdsim playground (\S+)/.exec(message)?.[1] ?? '')
    expect(walked.err).toMatch(/Reproduce: .* --module YOUR_MODULE/)
    vi.stubEnv('ETCDSIM_REPLAY', findReplayFile(message))
    await expect(search()).rejects.toThrow(message.split('\n')[0])
    await expect(fuzz(BOOTSTRAPS)).rejects.toThrow('needs the property "forbidden"')
  },
  120_000,
)

longTest('fails if an invariant received no event', async () => {
  const search = fuzz({ ...BOOTSTRAPS, properties: [forbid('member.removed')] })

  await expect(search).rejects.toThrow('The invariant "forbidden" received no event in any run.')
})

longTest(
  'fails if an invariant received no event, whatever it claims to have checked',
  async () => {
    const properties = [{ ...forbid('member.removed'), countChecked: () => 1 }]

    await expect(fuzz({ ...BOOTSTRAPS, properties })).rejects.toThrow('received no event')
  },
)

longTest('fails if a bug changed no decision', async () => {
  const majority = (voters: number) => Math.floor(voters / 2) + 1
  const same = { name: 'same', hooks: { raft: { majority } } }

  await expect(fuzz({ ...BOOTSTRAPS, bugs: [same] })).rejects.toThrow(
    'The bug "same" changed no decision in any run.',
  )
})

test('names the seed in which an invariant throws, and keeps the error', async () => {
  const cause = new Error('boom')
  const onEvent = () => {
    throw cause
  }
  const search = fuzz({ ...BOOTSTRAPS, properties: [{ ...forbid('raft.became-leader'), onEvent }] })

  await expect(search).rejects.toMatchObject({
    cause,
    message: expect.stringMatching(/boom.*seed: 1/),
  })
})

longTest('shrinking skips a candidate in which a custom bug throws', async () => {
  let hasShrunk = false
  let hasThrown = false
  const majority = (voters: number) => {
    if (!hasShrunk || hasThrown) return CORRECT_HOOKS.raft.majority(voters)
    hasThrown = true
    throw new Error('boom')
  }
  const document = documentFromScenario(
    scenario({ cluster: 3, duration: '30s', steps: [{ at: '9s', kill: 'm1' }] }),
  )
  const { isMinimal } = await shrinkScenario(
    { document },
    {
      extensions: {
        bugs: [{ name: 'throws-once', hooks: { raft: { majority } } }],
        properties: [forbid('raft.became-leader')],
      },
      onProgress() {
        hasShrunk = true
      },
    },
  )

  expect([hasThrown, isMinimal]).toEqual([true, true])
})

test.each([
  [{ generate: [] }, 'at least one item'],
  [{ seeds: 1 }, 'Unknown option "seeds"'],
  [{ runs: 0 }, 'runs'],
  [{ maxTime: '0s' }, 'Raise maxTime'],
  [{ generate: ['members'] }, '"generate" of fuzz: "members"'],
  [{ faults: { kinds: ['bootstrap'] } }, 'TESTING_UNKNOWN_FAULT_KIND'],
  [{ faults: { kinds: ['crash'], exclude: ['crash'] } }, 'both selected and excluded'],
  [{ etcdVersion: '3.3' }, 'Unsupported etcd version'],
  [{ bugs: ['no-such-bug'] }, 'Unknown bug'],
  [{ properties: [{}] }, 'properties'],
  [{ shrinkTime: 'soon' }, 'shrinkTime'],
])('rejects the options %j', async (options, message) => {
  await expect(fuzz(options as FuzzSearchOptions)).rejects.toThrow(message)
})

describe('the command', () => {
  const writeModule = (name: string, kind: string): string => {
    const onEvent = `(_, { t, seq }) => ({ invariant: 'own', message: 'Seen.', at: t, seq, causes: [] })`
    const invariant = `{ name: 'own', kinds: ['${kind}'], create() {}, clone() {}, onEvent: ${onEvent} }`
    writeFileSync(name, `export const properties = [${invariant}]`)
    return name
  }
  const search = (module: string) =>
    etcdsim(
      'fuzz',
      '--generate',
      'bootstrap',
      '--exclude',
      'replace-member',
      '--runs',
      '3',
      '--module',
      module,
    )

  longTest(
    'shrinks the failure of a module, and prints a command that reproduces it',
    async () => {
      const { code, err } = await search(writeModule('leader.mjs', 'raft.became-leader'))
      const command = /Reproduce: etcdsim (.*)/.exec(err)?.[1]?.split(' ') ?? []

      expect([code, command.slice(2)]).toEqual([1, ['--module', 'leader.mjs']])
      expect((await etcdsim(...command)).out).toContain('Invariant own was violated')
    },
    120_000,
  )

  longTest('fails if an invariant of the module received no event', async () => {
    const { code, err } = await search(writeModule('idle.ts', 'member.removed'))

    expect([code, err]).toEqual([1, expect.stringContaining('"own" received no event')])
  })

  longTest('fails if a bug of the module changed no decision, and only then', async () => {
    const acts = `{ name: 'acts', hooks: { raft: { mayCampaign: (hasChange) => Number(!hasChange) } } }`
    const idle = `{ name: 'idle', hooks: { goraft: { quorum: () => 1 } } }`
    writeFileSync('two.mjs', `export const bugs = [${acts}, ${idle}]`)
    const { code, err } = await search('two.mjs')

    expect([code, err.match(/"\w+" changed no decision/g)]).toEqual([
      1,
      ['"idle" changed no decision'],
    ])
  })

  longTest(
    'applies a module to the faults that it adds to a file',
    async () => {
      writeFileSync('one.yaml', 'cluster: 1\nexpect: [{ at: 5s, healthy: true }]\nduration: 5s\n')
      const searchFile = (name: string, kind: string, fault: string) =>
        etcdsim(
          'fuzz',
          'one.yaml',
          '--kind',
          fault,
          '--seeds',
          '1..2',
          '--module',
          writeModule(name, kind),
        )
      const found = await searchFile('crash.mjs', 'machine.crashed', 'crash')
      const command = /Reproduce: etcdsim (run .*)/.exec(found.err)?.[1]?.split(' ') ?? []
      const idle = await searchFile('no-crash.mjs', 'machine.crashed', 'pause')
      writeFileSync('holds.mjs', readFileSync('crash.mjs', 'utf8').replace('=> (', '=> void ('))

      expect([found.code, found.out]).toEqual([
        1,
        expect.stringContaining('own was violated: Seen.'),
      ])
      expect((await etcdsim(...command)).out).toContain('Invariant own was violated')
      expect([idle.code, idle.err]).toEqual([1, expect.stringContaining('"own" received no event')])
      expect(
        await etcdsim(
          'fuzz',
          'one.yaml',
          '--kind',
          'crash',
          '--seeds',
          '1..2',
          '--module',
          'holds.mjs',
        ),
      ).toMatchObject({ code: 0 })
    },
    120_000,
  )

  longTest('leaves the verdict on a whole search to merge-reports', async () => {
    writeFileSync('late.yaml', 'cluster: { size: 1, bootstrap: discovery }\nduration: 22s\n')
    const module = writeModule('unused.mjs', 'member.removed')
    const searchPart = (args: string) =>
      etcdsim(
        ...`fuzz late.yaml --kind delay --exclude workload --after 20s --module ${module} ${args}`.split(
          ' ',
        ),
      )

    expect(await searchPart('--seed 1')).toMatchObject({ code: 0 })
    for (const shard of [1, 2]) {
      const args = `--seeds 1..4 --shard ${shard}/2 --resume ${shard}.ndjson`
      expect(await searchPart(args)).toMatchObject({ code: 0 })
    }
    expect(await etcdsim('merge-reports', '1.ndjson', '2.ndjson')).toMatchObject({
      code: 1,
      out: expect.stringMatching(/none of its faults had an effect.*"own" received no event/s),
    })
  })

  describeLong('run with a bug or an invariant that is never used', () => {
    const IDLE_BUG = '--bug vote-not-persisted'
    const run = (args: string) => etcdsim('run', ...args.split(' '))
    beforeAll(() => {
      writeFileSync('plain.yaml', 'cluster: 1\nduration: 5s\n')
      writeFileSync('strict.yaml', 'cluster: 1\nduration: 5s\nstrict: true\n')
      writeModule('never.mjs', 'member.removed')
    })

    test.each([
      [`plain.yaml ${IDLE_BUG}`, 0],
      [`plain.yaml ${IDLE_BUG} --strict`, 1],
      [`strict.yaml ${IDLE_BUG}`, 1],
      ['plain.yaml --module never.mjs', 0],
      ['plain.yaml --module never.mjs --strict', 1],
    ])('says so once for %s, and exits with %i', async (args, exitCode) => {
      const { code, err } = await run(args)

      expect([code, err.match(/in any run/g)?.length]).toEqual([exitCode, 1])
    })

    test('leaves the verdict on strict shards to merge-reports', async () => {
      for (const shard of [1, 2]) {
        const part = `--seeds 1..2 --shard ${shard}/2 --resume strict-${shard}.ndjson`
        expect(await run(`strict.yaml ${IDLE_BUG} ${part}`)).toMatchObject({ code: 0 })
      }

      expect(await etcdsim('merge-reports', 'strict-1.ndjson', 'strict-2.ndjson')).toMatchObject({
        code: 1,
        out: expect.stringContaining('"vote-not-persisted" changed no decision'),
      })
    })
  })

  const withBug = (hooks: string) => `export const bugs = [{ name: 'b', hooks: ${hooks} }]`

  test.each([
    ['missing.ts', undefined, 'cannot be loaded'],
    ['empty.ts', 'export const invariant = 1', 'exports no property and no bug'],
    ['shape.ts', 'export const bugs = [{}]', 'must export as "bugs"'],
    ['singular.ts', `${withBug('{}')}; export const invariants = []`, 'instead of "properties"'],
    ['typo.ts', withBug('{ raft: { majorty() {} } }'), 'mean "raft.majority"'],
    [
      'constant.ts',
      withBug('{ raft: { majority: 1 } }'),
      '"b" has no function for the hook "raft.majority"',
    ],
    ['nothing.ts', withBug('{ raft: {} }'), '"b" replaces no hook'],
    ['throws.ts', withBug('{ raft: { majority: (n) => n.a.b } }'), 'error in "b"'],
  ])('rejects the module %s', async (name, text, message) => {
    if (text !== undefined) writeFileSync(name, text)
    const { code, err } = await search(name)

    expect([code, err]).toEqual([2, expect.stringContaining(message)])
  })

  longTest.each([
    ['own.mjs', 'state.a.b', 2, /at .*own.mjs/],
    ['assertion.mjs', '({ ...state, commit: -1 })', 1, /the stored commit index is in the log/],
    // The discovery service panics, so the generated scenario never serves.
    ['panic.mjs', '({ ...state, commit: 999 })', 1, /The cluster did not recover/],
  ])(
    'names the seed in which the bug of %s causes an error',
    async (name, result, exitCode, cause) => {
      writeFileSync(name, withBug(`{ member: { restoreHardState: (state) => ${result} } }`))
      const { code, out, err } = await etcdsim(
        'fuzz',
        '--generate',
        'bootstrap',
        '--kind',
        'crash',
        '--runs',
        '1',
        '--shrink-time',
        '0s',
        '--jobs',
        '1',
        '--module',
        name,
      )

      expect([code, out + err]).toEqual([exitCode, expect.stringMatching(cause)])
      expect(out + err).toMatch(new RegExp(`--seed \\d+.*--module ${name}`))
      expect(out + err).not.toMatch(/bug in etcdsim|export const/)
    },
  )

  longTest('lists only coverage points of the version', async () => {
    const { code, out } = await etcdsim('fuzz', '--seeds', '1..2')

    expect(out).toMatch(/never: /)
    expect.soft(out).not.toMatch(/cluster.join-accepted|store.expired|response 201/)
    expect(code).toBe(0)
  })

  longTest('names a known upstream bug, and fails on it if asked to', async () => {
    const text = readFileSync(join(home, 'scenarios/upstream/lock-without-lease.yaml'), 'utf8')
    writeFileSync('lock.yaml', text.replace(/^expected-failure:.*/m, ''))
    const named = expect.stringContaining('known upstream bug lock-without-lease')

    expect(await etcdsim('run', 'lock.yaml')).toMatchObject({ code: 0, out: named })
    expect(await etcdsim('run', 'lock.yaml', '--fail-on-known-bugs')).toMatchObject({
      code: 1,
      out: named,
    })
  })
})

longTest.each([
  [
    'a search',
    () =>
      fuzz({
        ...BOOTSTRAPS,
        runs: 1,
        shrinkTime: '0s',
        properties: [forbid('raft.became-leader')],
      }),
  ],
  ['a body', () => simulate(1, { seed: 1 }, () => Promise.reject(new Error('The body fails.')))],
])('the saved failure of %s keeps its notes when the test fails again', async (_, fail) => {
  const saveScenario = async () =>
    String(findReplayFile(await fail().then(String, String))).replace(/json$/, 'yaml')
  const file = await saveScenario()
  const saved = readFileSync(file, 'utf8')
  appendFileSync(file, '# My notes\n')

  await saveScenario()

  expect(readFileSync(file, 'utf8')).toBe(`${saved}# My notes\n`)
  expect(readFileSync(file.replace(/(.shrunk)?\.yaml$/, '-2$&'), 'utf8')).toBe(saved)
})
