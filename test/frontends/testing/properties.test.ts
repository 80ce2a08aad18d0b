import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import {
  always,
  check,
  eventually,
  fuzz,
  simulate,
  sometimes,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import {
  type Invariant,
  type MemberState,
  type Property,
  runScenario,
  Simulation,
  type Step,
  scenario,
} from '../../../src/index.ts'
import { documentFromScenario } from '../../../src/search/document.ts'
import { runGeneratedBaseline } from '../../../src/search/generated.ts'
import { createCases } from '../../../src/search/scenario-cases.ts'
import { describeLong, fullTest, longTest, sampleCases } from '../../support/long-suite.ts'
import { findReplayFile } from '../../support/platform.ts'
import { etcdsim } from '../cli/run-cli.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-properties-'))
const home = process.cwd()
beforeAll(() => process.chdir(folder))
afterEach(() => vi.unstubAllEnvs())
afterAll(() => {
  process.chdir(home)
  rmSync(folder, { recursive: true })
})

const oneLeader = always('there is never more than one leader', ({ leaders }) => leaders.length < 2)
const heals = eventually('the cluster forms', ({ healthy }) => healthy)
const neverTrue = sometimes('nine lead', ({ leaders }) => leaders.length === 9)
const wait = (world: World) => world.advance('10s')
/** A single member leads in term 2, and in term 3 once it has restarted. */
const SINGLE = { cluster: 1, duration: '5s' }
const messageOf = (result: Promise<unknown>): Promise<string> =>
  result.then(
    () => 'passed',
    (error) => error.message,
  )

/** Returns the message of a search that fails, after checking that its printed command repeats it. */
async function failAndReplay(search: () => Promise<unknown>): Promise<string> {
  const message = await messageOf(search())
  vi.stubEnv('ETCDSIM_REPLAY', findReplayFile(message))
  const replayed = await messageOf(search())
  expect(replayed.split('\n')[0]).toBe(message.split('\n')[0])
  expect(replayed).not.toContain('Failed ')
  return message
}

describe('check', () => {
  fullTest('passes three true properties of a cluster that bootstraps by discovery', async () => {
    const { runs } = await check(
      { cluster: { size: 3, bootstrap: 'discovery' }, duration: '30s' },
      {
        seed: 1,
        from: 'power-on',
        properties: [
          always(
            'a term has at most one leader',
            ({ leaders }) => new Set(leaders.map(({ term }) => term)).size === leaders.length,
          ),
          sometimes(
            'a deposed leader still thinks that it leads',
            ({ leaders }) => leaders.length > 1,
          ),
          heals,
        ],
      },
    )

    expect(runs).toBe(100)
  })

  longTest('shrinks two leaders to one fault', async () => {
    const message = await failAndReplay(() => check(3, { seed: 1, properties: [oneLeader] }))

    expect(message).toContain('always("there is never more than one leader") is false at')
    expect(message.match(/-> m\d +leader in term/g)).toHaveLength(2)
    expect(message.match(/- \{ at: (?!.*select)/g), message).toHaveLength(1)
  })

  longTest('shows the fault and both bootstraps of a split cluster', async () => {
    const oneCluster = always(
      'a token has one cluster',
      ({ members }) => new Set(members.flatMap(({ clusterId }) => clusterId ?? [])).size <= 1,
    )
    const message = await failAndReplay(() =>
      check(
        { 'etcd-version': '0.4', cluster: { size: 3, bootstrap: 'discovery' } },
        { seed: 20, from: 'power-on', bugs: ['assume-dead-means-new'], properties: [oneCluster] },
      ),
    )

    expect(message).toMatch(/^The property always\("a token has one cluster"\)/)
    expect(message.match(/m\d +bootstraps cluster/g), message).toHaveLength(2)
    expect(message).toMatch(
      /Events.* fault .*(packets|partition|isolate|crash|pause|stop|kill|firewall).*Failed in/s,
    )
  })

  longTest('starts no fault before the cluster is up, by default', async () => {
    const gaps: number[] = []
    await check(SINGLE, {
      seed: 1,
      runs: 5,
      faults: { within: '1s' },
      onRun({ scenario: { steps }, trace }) {
        const election = [...trace].find(({ event }) => event.kind === 'raft.became-leader')
        gaps.push((steps[0]?.at ?? 0) - (election?.t ?? Infinity))
      },
    })

    expect(Math.min(...gaps)).toBeGreaterThan(0)
  })

  test('tries every step of a resolved scenario', async () => {
    const options = {
      everyStep: true,
      runs: 3,
      seed: 1,
      from: 'power-on',
      faults: { kinds: ['crash'] },
    } as const

    expect(await check(scenario({ cluster: 1, duration: '5s' }), options)).toMatchObject({
      runs: 3,
    })
  })

  describe.each([false, true])('with a body: %s', (hasBody) => {
    let finishedRuns = 0
    const search = (cluster: Parameters<typeof check>[0], properties: Property[], runs = 30) => {
      const faults = { kinds: ['crash'], max: 1, within: '1s', maxDuration: '1s' } as const
      const options = { seed: 1, runs, properties, faults }
      const onRun = () => {
        finishedRuns += 1
      }
      finishedRuns = 0
      return hasBody
        ? check(cluster, options, (world) => world.advance('2s').then(onRun))
        : check(cluster, { ...options, onRun })
    }

    test('decides `sometimes` from all runs', async () => {
      const once = sometimes('in the fourth run', () => finishedRuns === 3)
      const message = await messageOf(search(SINGLE, [once, neverTrue, heals], 5))

      expect(message).toMatch(/^The property sometimes\("nine lead"\) was never true in 5 runs/)
      expect(message).not.toContain('fourth run')
    })

    longTest('fails an `eventually` that a fault makes false', async () => {
      const early = eventually('early', ({ leaders }) => leaders[0]?.term === 2)

      expect(await failAndReplay(() => search(SINGLE, [early]))).toMatch(
        /eventually\("early"\) is false.*power loss on m1.*leader in term 3.*crash/s,
      )
    })

    longTest('shrinks an arbitrary of scenarios with the faults', async () => {
      const scenarios = fc.integer({ min: 1, max: 9 }).map((n) => ({
        cluster: 1,
        steps: [{ at: '10s', etcdctl: `put n ${n}` }],
        duration: '11s',
      }))
      const property = always(
        'p',
        ({ leaders }) => !leaders.some(({ term, keys }) => term === 3 && keys.has('n')),
      )

      expect(await failAndReplay(() => search(scenarios, [property]))).toMatch(
        /always\("p"\) is false.*(`examples`|Scenario of this run): .*put n 1\b/s,
      )
    })

    longTest('shrinks an arbitrary of scenarios that fail without faults', async () => {
      const small = always('small', ({ members }) => members.length < 2)

      expect(await failAndReplay(() => search(fc.integer({ min: 1, max: 7 }), [small]))).toMatch(
        /cluster: 2[,\n]/,
      )
    })
  })
})

describe('a single run', () => {
  const run = (property: Property, steps: Step[] = []) =>
    runScenario(
      scenario({
        cluster: 1,
        steps: steps.map((step) => ({ ...step, at: '9s' })),
        duration: '10s',
      }),
      { properties: [property] },
    )

  test('gives `eventually` the time to recover, without changing the run', () => {
    const steps = [{ crash: 'leader', duration: '5m' }]

    expect(run(heals, steps)).toMatchObject({
      failures: [],
      fingerprint: run(oneLeader, steps).fingerprint,
    })
    expect(run(heals, [{ crash: 'm1' }]).failures[0]?.message).toContain('down or paused on m1')
  })

  test('fails a `sometimes` that is never true', async () => {
    expect(run(neverTrue).verdict.kind).toBe('failed')
    await expect(simulate(1, { properties: [neverTrue] }, wait)).rejects.toThrow('was never true')
  })

  test.each([always, eventually, sometimes])(
    '%o fails at an exception, and needs a boolean',
    (kind) => {
      expect(run(kind('p', () => expect.fail('boom'))).failures[0]?.message).toMatch(/threw.*boom/)
      expect(() => run(kind('p', () => 1 as never))).toThrow('("p") returned 1.')
    },
  )

  test.each(sampleCases(['0.4', '3.6']))(
    'shows the keys, members and registry of etcd %s',
    (version) => {
      const input = {
        'etcd-version': version,
        cluster: { size: 3, bootstrap: 'discovery' },
        steps: [{ at: '20s', put: { key: '/a/b', value: 'é' } }],
        duration: '22s',
      } as const
      const complete = eventually('complete', ({ members, registry }) => {
        expect(members.map(({ keys, members }) => [keys.get('/a/b'), members.length])).toEqual(
          Array(3).fill(['é', 3]),
        )
        expect(new Set(members.map(({ id }) => id)).size).toBe(version === '0.4' ? 1 : 3)
        return registry?.entries.length === 3
      })

      expect(runScenario(scenario(input), { properties: [complete] }).failures).toEqual([])
    },
  )

  longTest('keeps the properties of forks apart', () => {
    const once: Invariant<Set<number>> = {
      name: 'once',
      kinds: ['raft.became-leader'],
      create: () => new Set(),
      onEvent: (seen, { seq }) => (seen.add(seq).size === 2 ? 'Elected again.' : undefined),
    }
    const trunk = Simulation.start(scenario({ cluster: 3, duration: '1m' }), {
      properties: [oneLeader, once],
    })
    trunk.runUntil('10s')
    for (const branch of [trunk.fork({ seed: 2 }), trunk]) {
      expect(branch.violations()).toEqual([])
      branch.apply({ pause: 'leader' })
      branch.runUntil('20s')
      expect(
        branch
          .violations()
          .map(({ invariant }) => invariant)
          .sort(),
      ).toEqual(['once', oneLeader.name])
    }
  })

  longTest.each(['0.4', '3.6'])('still skips an idle week on etcd %s', (version) => {
    const week = scenario({ 'etcd-version': version, cluster: 3, duration: '7d' })
    const { end, failures } = runScenario(week, { properties: [oneLeader, heals], maxEvents: 2e6 })

    expect([failures, end.at, end.events > 2e7]).toEqual([[], week.endsAt, true])
  })

  longTest.each(['0.4', '3.6'])('never shows an outdated state of etcd %s', (version) => {
    const steps = [{ at: '9s', crash: 'leader', duration: '5s' }]
    const format = ({ role, term, commitIndex }: Partial<Omit<MemberState, 'keys'>>) =>
      `${role} ${term} ${commitIndex}`
    const current = always(
      'current',
      ({ members }) =>
        members.map(format).join() ===
        simulation
          .members()
          .map(({ view }) => format(view))
          .join(),
    )
    const simulation: Simulation = Simulation.start(
      scenario({ 'etcd-version': version, cluster: 3, steps, duration: '1h' }),
      { properties: [current] },
    )
    simulation.runToEnd()

    expect(simulation.violations()).toEqual([])
  })

  test('world.always sees the same states as a property', async () => {
    const result = simulate(3, {}, async (world) => {
      world.always(({ members }) => members.every(({ role }) => role !== 'pre-candidate'))
      await world.apply({ isolate: 'follower', duration: '5s' })
      await wait(world)
    })

    await expect(result).rejects.toThrow('The condition of always() returned false')
  })
})

describeLong('generated scenarios', () => {
  test('leave out an `eventually` only if they end unhealthy by themselves', () => {
    const run = (property: Property, steps: { at: string; stop: string }[]) => {
      const given = documentFromScenario(scenario({ cluster: 3, steps, duration: '10s' }))
      const extensions = { properties: [property] }
      return createCases(runGeneratedBaseline(given, extensions), '1', { extensions }).run()
    }

    expect(run(heals, [{ at: '8s', stop: 'm1' }])).toMatchObject({
      exemptions: [],
      failsWithoutFaults: false,
      run: { verdict: { kind: 'passed' } },
    })
    expect(
      run(
        eventually('no', () => false),
        [],
      ).run.verdict.kind,
    ).toBe('failed')
  })

  test('pass `eventually` healthy', async () => {
    expect(await fuzz({ runs: 5, properties: [heals] })).toMatchObject({ runs: 5 })
  })
})

test('the command decides `sometimes` from all shards, and from resumed runs', async () => {
  const inTerm = (n: number) =>
    `{ kind: 'sometimes', name: 'term ${n}', predicate: ({ leaders }) => leaders[0]?.term === ${n} }`
  writeFileSync('own.mjs', `export const properties = [${inTerm(3)}, ${inTerm(9)}]`)
  writeFileSync('one.yaml', 'cluster: 1\nduration: 5s\n')
  // Only seed 6, in the middle of the first shard, crashes the member.
  const faults = '--kind crash pause --max-faults 1 --after 4s --max-duration 1s'
  const search = (args: string) =>
    etcdsim(...`fuzz one.yaml ${faults} --seeds 4..8 --module own.mjs ${args}`.split(' '))
  const listUnmet = ({ code, out, err }: Awaited<ReturnType<typeof etcdsim>>) => [
    code,
    ...((out + err).match(/term \d(?="\) was never)/g) ?? []),
  ]

  for (const shard of [1, 2])
    expect(listUnmet(await search(`--shard ${shard}/2 --resume ${shard}.ndjson`))).toEqual([0])
  expect(listUnmet(await etcdsim('merge-reports', '1.ndjson', '2.ndjson'))).toEqual([1, 'term 9'])
  for (const _ of ['partly resumed', 'wholly resumed'])
    expect(listUnmet(await search('--resume 1.ndjson'))).toEqual([1, 'term 9'])
})

describe('the boot', () => {
  const leaderless = sometimes('no leader', ({ leaders }) => leaders.length === 0)

  test('satisfies `sometimes` only from power-on', async () => {
    const options = {
      seed: 1,
      runs: 2,
      faults: { kinds: ['clock-skew'] },
      properties: [leaderless],
    } as const

    await expect(check(SINGLE, options)).rejects.toThrow('was never true')
    await check(SINGLE, { ...options, from: 'power-on' })
    await expect(simulate(1, { properties: [leaderless] }, wait)).rejects.toThrow('was never true')
    await simulate(1, { properties: [leaderless], from: 'power-on' }, wait)
  })

  test('is judged in the replay of a search from power-on', async () => {
    const properties = [always('led', { leader: 'any' })]
    const search = () => check(SINGLE, { seed: 1, from: 'power-on', properties })

    expect(await failAndReplay(search)).toContain('always("led") is false at 0s')
  })
})

describe('the properties of a scenario', () => {
  const steps = [{ at: '4s', etcdctl: 'put a 1' }]
  const build = (property: object, more = {}) =>
    scenario({ ...SINGLE, steps, properties: [property], ...more })
  const elected = { kind: 'raft.became-leader' }
  const changed = { kind: 'kv.changed' }

  test.each([
    ['always', { healthy: true }, 'passed'],
    ['always', { store: { a: null }, on: ['m1'] }, 'failed'],
    ['always', { event: elected, count: 0 }, 'passed'],
    ['always', { event: changed, count: 0 }, 'failed'],
    ['eventually', { store: { a: '1' }, on: 'leader', event: changed }, 'passed'],
    ['eventually', { leader: 'none' }, 'failed'],
    ['sometimes', { event: changed }, 'passed'],
    ['sometimes', { leader: 'none' }, 'failed'],
  ] as const)('%s %j has %s, as in the library', (kind, assertions, verdict) => {
    const properties = [{ always, eventually, sometimes }[kind]('p', assertions as never)]

    expect(runScenario(build({ [kind]: assertions })).verdict.kind).toBe(verdict)
    expect(runScenario(scenario({ ...SINGLE, steps }), { properties }).verdict.kind).toBe(verdict)
  })

  test.each([
    [{}, 'exactly one of'],
    [{ never: { leader: 'none' } }, 'Use "always"'],
    [{ always: { leader: 'm9' } }, 'Unknown machine'],
    [{ always: { event: elected } }, 'count: 0'],
    [{ sometimes: { event: elected, count: 0 } }, 'Every count is 0'],
    [{ always: { linearizable: true } }, 'Move it to "expect"'],
    [{ eventually: { healthy: true }, tolerance: '1s' }, 'only applies'],
  ])('cannot be %j', (property, message) => {
    expect(() => build(property)).toThrow(message)
  })

  test('the library rejects the same input', () => {
    const properties = [always('p', { leader: 'm9' })]

    expect(() => runScenario(scenario(SINGLE), { properties })).toThrow(
      'properties.p.always.leader',
    )
    expect(() => always('p', () => true, { for: '1s' } as never)).toThrow('tolerance')
    expect(() => eventually('p', () => true, { within: '1s' } as never)).toThrow('no options')
  })

  test.each([
    [{ always: { store: { b: null }, on: 'm1' } }, steps, 'nothing wrote'],
    [{ always: { leader: 'any' } }, [{ at: '1ms', crash: 'm1' }], 'never came up'],
    [{ always: { leader: 'none' }, tolerance: '1m' }, steps, 'too short'],
    [{ always: { leader: 'any' }, tolerance: '5m' }, steps, 'longer than the run'],
  ])('%j gets a warning if it cannot fail', (property, steps, reason) => {
    expect(JSON.stringify(runScenario(build(property, { steps })).warnings)).toContain(reason)
  })

  test('are serialized', () => {
    const claim = { always: { leader: 'any' }, tolerance: '1s' }
    const more = {
      from: 'power-on',
      expect: [claim, { at: '5s', linearizable: true, 'stale-reads': false }],
    }

    expect(documentFromScenario(build(claim, more)).input).toMatchObject({
      properties: [claim],
      ...more,
    })
  })

  longTest('are searched, and shrunk to a file that fails under run', async () => {
    const items = '[{ sometimes: { leader: none } }, { always: { leader: any }, tolerance: 1s }]'
    writeFileSync('led.yaml', `cluster: 1\nproperties: ${items}\nduration: 10s\n`)
    const search = await etcdsim('fuzz', 'led.yaml', '--kind', 'crash', '--runs', '3')
    const [shrunk = ''] = /\.etcdsim\S+\.yaml/.exec(search.out + search.err) ?? []
    const replay = await etcdsim('run', shrunk)

    expect([search.code, replay.code]).toEqual([1, 1])
    expect(replay.out).toContain('{ always: { leader: any }, tolerance: 1s } is false for')
    expect(await etcdsim('run', 'led.yaml')).toMatchObject({
      code: 0,
      err: expect.stringContaining('never true'),
    })
    expect((await etcdsim('run', 'led.yaml', '--strict')).code).toBe(1)
  })

  test.each([
    ['passes', 'any', 'ok     '],
    ['fails', 'none', 'FAILED '],
  ])('an unmet `sometimes` fails its own file if another file %s', async (_, leader, verdict) => {
    const withProperty = (item: string) => `cluster: 1\nproperties: [${item}]\nduration: 9s\n`
    writeFileSync('unmet.yaml', withProperty('{ sometimes: { leader: none } }'))
    writeFileSync('other.yaml', withProperty(`{ always: { leader: ${leader} } }`))
    const part = `${leader}.ndjson`
    const result = await etcdsim('run', 'unmet.yaml', 'other.yaml', '--resume', part)

    for (const { code, out, err } of [result, await etcdsim('merge-reports', part)]) {
      expect([code, out]).toEqual([1, expect.stringContaining(`${verdict} other`)])
      expect(out).toMatch(/^FAILED {2}unmet\S* +1 run, inconclusive$/m)
      expect(out + err).toMatch(/^The property .* of unmet.yaml was never true in 1 run\./m)
    }
  })
})

longTest('`linearizable` allows a stale v2 read unless `stale-reads` is false', () =>
  simulate({ cluster: 3, 'etcd-version': '0.4' }, {}, async (world) => {
    await world.apply({ put: { key: '/a', value: '1', to: 'm1' } })
    await world.advance('1s')
    await world.apply({ partition: [['m1', 'm2'], ['m3']] })
    await world.apply({ put: { key: '/a', value: '2', to: 'm1' } })
    await world.apply({ get: { key: '/a', to: 'm3' } })

    world.assert({ linearizable: true })
    world.assert({ linearizable: false, 'stale-reads': false })
  }),
)

describeLong('the tolerance of world.always', () => {
  const LED = { leader: 'any' } as const
  const crashTwice = async (world: World) => {
    for (const _ of [1, 2]) {
      await world.apply({ crash: 'm1', duration: '3s' })
      await world.advance('20s')
    }
  }

  test.each([
    ['assertions', LED],
    ['a function', ({ leaders }: { leaders: readonly unknown[] }) => leaders.length > 0],
  ])('applies to each outage on its own, with %s', async (_, condition) => {
    const run = (tolerance: '2s' | '8s') =>
      simulate(1, { strict: true }, (world) => {
        world.always(condition, { tolerance })
        return crashTwice(world)
      })

    await run('8s')
    await expect(run('2s')).rejects.toThrow(
      / for at least 2s from [\d.]+s, longer than the tolerance of 2s: /,
    )
  })

  test('runs out when nothing else happens', async () => {
    const result = simulate(1, {}, (world) => {
      world.always(() => false, { tolerance: '10m' })
      return world.advance('1h')
    })

    await expect(result).rejects.toThrow('for at least 10m')
  })

  test('is not exceeded by a state that is wrong in each cycle of an idle cluster', () =>
    simulate({ cluster: 3, 'etcd-version': '0.4' }, {}, (world) => {
      world.always(({ members }) => new Set(members.map((one) => one.commitIndex)).size === 1, {
        tolerance: '5s',
      })
      return world.advance('2m')
    }))

  test('gets a warning if the test is too short to exceed it', async () => {
    const result = simulate(1, { strict: true }, (world) => {
      world.always(() => false, { tolerance: '1m' })
      return world.advance('10s')
    })

    await expect(result).rejects.toThrow('no more than its tolerance passed')
  })

  test('does not cover an asynchronous condition', async () => {
    const result = simulate(1, {}, (world) =>
      world.always((async () => true) as never, { tolerance: '1m' }),
    )

    await expect(result).rejects.toThrow('must be synchronous')
  })
})
