import { readFileSync } from 'node:fs'
import { runInThisContext } from 'node:vm'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseDuration } from '../../../src/base/text/duration.ts'
import { faults, passes, simulate } from '../../../src/frontends/testing/testing.ts'
import { parseSavedRun } from '../../../src/harness/run/saved-run.ts'
import {
  type Program,
  runScenario,
  type Scenario,
  type Step,
  scenario,
} from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { longTest } from '../../support/long-suite.ts'

const V2_CLUSTER = { cluster: { size: 3, flags: ['--enable-v2'] }, 'etcd-version': '3.4' }

describe('a failed test saves', () => {
  const failure = async (run: Promise<unknown>): Promise<string> =>
    run.then(
      () => 'it passed',
      (error: Error) => error.message,
    )

  longTest('a scenario that replays with the same fingerprint', async () => {
    let fingerprint = ''
    const message = await failure(
      simulate(V2_CLUSTER, { seed: 4, name: 'assertion' }, async (world) => {
        await world.runApp((machine) => fetch(`${world.url(machine)}/v2/keys/${machine}`), {
          on: ['m1', 'm3'],
        })
        world.simulation.runUntil(world.simulation.now)
        fingerprint = world.simulation.fingerprint
        expect(fingerprint).toBe('')
      }),
    )

    expect(message).toMatch(
      /^expected .*\n {2}Expected: ''\n {2}Received: '\w+'\n {2}Source: +test.*world.test.ts:\d+:\d+\n( .*\n)+Events.*\n(.*\n)+Scenario of this run: \{ seed: '4' \}\n/,
    )
    expect(message).toMatch(/m3 +FAILED +m3 GET \/v2\/keys\/m3: 404 .*Key not found/)
    const saved = loadScenario('.etcdsim/assertion.yaml')
    expect(saved.narration.description).toContain("does not include the test's assertions")
    expect(() => runScenario(saved)).toThrow('needs the code of "assertion"')
    expect(runScenario({ ...saved, needs: undefined }).fingerprint).toBe(fingerprint)
    expect(message).toContain('npx etcdsim playground .etcdsim/assertion.ndjson')
    const trace = parseSavedRun(readFileSync('.etcdsim/assertion.ndjson', 'utf8'), 'trace')
    expect(trace.failures).toMatchObject([
      { kind: 'test', expected: "''", received: `'${fingerprint}'` },
    ])
    expect(trace.failures[0]?.location?.excerpt).toMatch(/expect\(fingerprint\)\.toBe\(''\)\n.*\^$/)
    expect(trace.applicationLog).toContainEqual(
      expect.objectContaining({ host: 'm3', kind: 'failed' }),
    )
  })

  longTest('a scenario that violates the same invariant', async () => {
    const options = { seed: 3, bugs: ['assume-dead-means-new'] } as const
    const broken = simulate(splitBrain(), { ...options, name: 'broken' }, async (world) => {
      await world.advance('60s')
    })

    expect(await failure(broken)).toMatch(/^one-(cluster|bootstrap)-per-token: /)
    const { verdict } = runScenario(loadScenario('.etcdsim/broken.yaml'))
    expect(JSON.stringify(verdict)).toMatch(/Invariant one-bootstrap-per-token was violated/)
  })

  test('a trace if the run uses custom programs', async () => {
    const bare = scenario({
      title: 'A bare machine',
      'etcd-version': '3.4',
      seed: '1',
      machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
      duration: '1h',
    })
    const message = await failure(
      simulate(bare, { programs: [echo], name: 'custom program' }, async (world) => {
        await world.apply({ start: { machine: 'm1', program: 'echo' } })
        await world.advance('1s')
        const { output } = await world.apply({ curl: { url: 'http://10.0.0.1:8000/hello' } })
        expect(output).toBe('/bye')
      }),
    )

    expect(message).toContain("expected '/hello' to be '/bye'")
    expect(readFileSync('.etcdsim/custom-program.ndjson', 'utf8')).toContain('/hello')
  })

  longTest('a report shows what expires, and JSON responses without their header', async () => {
    const message = await failure(
      simulate(V2_CLUSTER, { name: 'assertion' }, async (world) => {
        const send = (method: string, path: string, body: string | null = null) =>
          fetch(world.url('m1') + path, { method, body })
        await world.runApp(
          async () => {
            await send('POST', '/v3/lease/grant', '{"ID": 26, "TTL": 5}')
            await send('POST', '/v3/kv/put', '{"key": "YQ==", "lease": 26}')
            await send('PUT', '/v2/keys/b?value=1&ttl=5')
          },
          { on: ['m1'] },
        )
        await world.advance('10s')
        throw new Error('The end.')
      }),
    )

    expect(message).toContain(': 200 {id: "26", ttl: 5}')
    expect(message.match(/(key|lease) \S+ expire.*/g)?.sort(), message).toEqual([
      expect.stringMatching(/^key \/b\b/),
      'lease 26 expires, with the key a',
    ])
  })
})

const echo: Program<null> = {
  name: 'echo',
  timers: [],
  start(system) {
    system.listen(8000)
    return null
  },
  handle(_, input, system) {
    if (input.kind !== 'request') return
    system.sendResponse(input.exchange, { status: 200, headers: [] }, input.request.path)
  },
  clone: () => null,
}

function splitBrain(): Scenario {
  return { ...loadScenario('scenarios/split-brain.yaml'), bugs: [], expect: [] }
}

test('reports API misuse with a hint', async () => {
  const all = [
    simulate(0, {}, () => 0),
    simulate(3, { allowViolations: ['election-safty'] }, () => 0),
    simulate(1, {}, (world) => world.url('m2')),
  ]

  const messages = await Promise.allSettled(all)

  expect(
    messages.map((end) =>
      end.status === 'rejected'
        ? end.reason.message.split('\n')[0].replace(/(?<=of election-safety, )[^[]+/, '... ')
        : '',
    ),
  ).toMatchInlineSnapshot(`
    [
      "cluster: Expected at least 1, but found the number 0. Write \`cluster: 3\`. [SCENARIO_WRONG_TYPE]",
      "Unknown invariant "election-safty". Did you mean "election-safety"? Use one of election-safety, ... [INVARIANT_UNKNOWN]",
      "Unknown machine "m2". Use one of m1, or add it to the hosts option. [TESTING_UNKNOWN_MACHINE]",
    ]
  `)
})

test("passes the cluster's view to every function that it evaluates", () =>
  simulate(1, {}, async (world) => {
    await world.apply({ crash: 'm1', duration: '1s' })
    world.assert(({ leaders }) => leaders.length === 0)
    world.assert(passes(({ healthy }) => expect(healthy).toBe(false)))

    await world.eventually(({ leaders }) => leaders.length === 1)
    await world.eventually(passes(async ({ healthy }) => expect(healthy).toBe(true)))

    expect(world.leader).toBe('m1')
  }))

test('lists spares apart from machines and hosts', () =>
  simulate({ cluster: { size: 1, spares: 2 } }, { hosts: ['app'] }, ({ machines, spares }) => {
    expect({ machines, spares }).toEqual({ machines: ['m1'], spares: ['m2', 'm3'] })
  }))

longTest.each([
  ['0.4', 'discovery'],
  ['3.4', 'discovery-v2'],
  ['3.6', 'discovery-v3'],
] as const)('the registry of etcd %s with %s is in order of registration', (version, bootstrap) => {
  const cluster = { size: 3, bootstrap, 'boot-at': ['6s', '12s', '0s'] }
  return simulate({ 'etcd-version': version, cluster }, {}, (world) =>
    world.assert(
      passes(({ registry }) => {
        const hosts = registry?.entries.map(({ url }) => new URL(url).hostname)
        expect(hosts).toEqual(['10.10.10.3', '10.10.10.1', '10.10.10.2'])
      }),
    ),
  )
})

describe('faults', () => {
  const toUs = (duration: Step['at'] = '0s') => parseDuration(String(duration)) ?? Number.NaN
  const sample = <T>(arbitrary: fc.Arbitrary<T>, numRuns = 200) => fc.sample(arbitrary, { numRuns })

  test('print as JavaScript that evaluates to the same faults', () => {
    for (const list of sample(faults(3), 30)) {
      expect(runInThisContext(fc.stringify(list))).toEqual([...list])
    }
  })

  test('shrink to the one relevant fault in fewer than 35 runs', () => {
    let runs = 0
    const property = fc.property(faults(3), (list) => {
      runs += 1
      const isBad = ({ duration, pause }: Step) =>
        typeof pause === 'string' && toUs(duration) >= toUs('5s')
      return !list.some(isBad)
    })
    const { counterexample, numRuns } = fc.check(property, { seed: 1 })

    const [shrunk = []] = counterexample ?? []
    expect([...shrunk]).toEqual([{ at: '0s', pause: expect.any(String), duration: '5s' }])
    expect(runs - numRuns).toBeLessThan(35)
  })

  longTest('leave a majority unaffected with keepQuorum', () => {
    const affectedAt = (time: number, list: readonly Step[]) =>
      new Set(
        list
          .filter(({ at, duration }) => toUs(at) <= time && time < toUs(at) + toUs(duration))
          .map(({ crash, pause }) => /m\d/.exec(JSON.stringify(crash ?? pause))?.[0]),
      )
    const kinds = ['crash', 'pause'] as const

    for (const all of sample(faults(5, { keepQuorum: true, kinds, max: 9 }))) {
      // A pause of the applications leaves the member running.
      const list = all.filter(({ pause }) => typeof pause !== 'object')
      expect(list.filter(({ when }) => when !== undefined)).toEqual([])
      for (const { at } of list) expect(affectedAt(toUs(at), list).size).toBeLessThanOrEqual(2)
    }
  })

  test('never apply machine faults to the discovery service', () => {
    expect(() => faults(['discovery'], { kinds: ['crash'] })).toThrow(/TESTING_NO_APPLICABLE_FAULT/)
    expect(
      sample(faults(['discovery']))
        .flat()
        .some(({ pause }) => pause !== undefined),
    ).toBe(false)
  })
})

test('a crash of the leader hits the new leader, not a paused one that was deposed', async () => {
  const { leaders, off } = await simulate(3, { seed: 7 }, async (world) => {
    await world.apply({ pause: 'leader' })
    await world.advance('10s')
    const leaders = world.simulation
      .members()
      .filter(({ view }) => view.role === 'leader')
      .toSorted((a, b) => a.view.term - b.view.term)
    await world.apply({ crash: 'leader' })
    const off = world.simulation.machines().filter(({ power }) => power === 'off')
    return { leaders: leaders.map(({ machine }) => machine), off: off.map(({ name }) => name) }
  })

  expect({ leaders, off }).toEqual({ leaders: ['m1', 'm3'], off: ['m3'] })
})
