import { setTimeout as sleep } from 'node:timers/promises'
import { runInThisContext } from 'node:vm'
import fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import {
  always,
  check,
  faults,
  passes,
  RunFailedError,
  simulate,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import { loadScenarioArgument } from '../../../src/harness/files/load-scenario.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import type { Step } from '../../../src/index.ts'
import { FAULT_KINDS } from '../../../src/search/faults/catalogue.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { IS_WINDOWS } from '../../support/platform.ts'

const printed: string[] = []

beforeEach(() => {
  printed.length = 0
  vi.spyOn(console, 'error').mockImplementation((line) => void printed.push(line))
})

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

const OPTIONS = { seed: 1, hosts: ['app'], name: 'retry' }

const messageOf = (result: Promise<unknown>): Promise<string> =>
  result.then(
    () => 'it passed',
    (error: Error) => error.message,
  )

/** Writes a key until a write succeeds, and expects one version. Only a conditional write is safe. */
const writesOnce = (isConditional: boolean) => async (world: World) => {
  const write = async () => {
    const compare = isConditional ? [{ key: 'a', version: 0 }] : []
    const txn = { compare, success: [{ put: { key: 'a', value: '1' } }] }
    while (
      !(await world
        .v3('m1')
        .txn(txn)
        .catch(() => undefined))
    ) {
      console.log('retrying')
      await sleep(1000)
    }
  }
  await world.runApp(write, { on: ['app'] })
  await world.apply({ 'stop-faults': true })
  let version: number | undefined
  await world.eventually(async () => {
    version = (await world.v3('m1').get('a')).kvs[0]?.version
    return true
  })
  expect(version, 'written twice').toBe(1)
}

describe('check', () => {
  longTest('reports the number of runs of a property that holds', async () => {
    expect(await check(1, { ...OPTIONS, runs: 3 }, writesOnce(true))).toMatchObject({
      runs: 3,
      seed: 1,
      evidence: { applications: [{ host: 'app', etcdCalls: 1 }] },
    })
    expect(printed.join('\n')).toMatch(
      /^etcdsim: "retry" passed 3 runs with faults: [1-9] of \d faults took effect \(seed 1\)\.\n {2}Reached: a response was lost in \d of 3 runs, a new leader was elected in \d\.$/,
    )
  })

  longTest(
    'shrinks a failure to one fault, shows one timeline and can rerun the test',
    async () => {
      const faults = { kinds: ['drop-response', 'expire history'] } as const

      const message = await messageOf(check(1, { ...OPTIONS, faults }, writesOnce(false)))

      expect(message).toMatch(/^written twice/)
      expect(message).toMatch(/faults: \[\{ at: '[\w.]+', 'drop-response': \{ from: 'app'[^{]*\]/)
      expect(message).toMatch(
        /fault +response 1 to .* from app is lost[\s\S]*FAILED +m1 KV\/Txn .*lost\)[\s\S]*app +logs: retrying/,
      )
      const assignment = IS_WINDOWS
        ? "$env:ETCDSIM_REPLAY='.etcdsim/retry.json';"
        : 'ETCDSIM_REPLAY=.etcdsim/retry.json'
      expect(message).toContain(
        `${assignment} npx vitest run test/frontends/testing/check.test.ts -t 'check (> )?shrinks a failure`,
      )
      vi.stubEnv('ETCDSIM_REPLAY', '.etcdsim/retry.json')
      const body = vi.fn(writesOnce(false))
      expect(await messageOf(check(1, { ...OPTIONS, seed: 2 }, body))).toMatch(/^written twice/)
      expect(body).toHaveBeenCalledOnce()
    },
  )

  longTest('finds a bug that needs a crash at an event of the cluster', async () => {
    const scenario = { 'etcd-version': '3.4', cluster: 1, bugs: ['single-node-early-ack'] }
    const result = check(scenario, { ...OPTIONS, seed: 4, shrinkTime: '0s' }, async (world) => {
      for (const command of ['put a 1', 'put a 2', 'get a']) {
        await world.apply({ etcdctl: command, 'allow-failure': true })
        await world.advance('15s')
      }
    })

    expect(await messageOf(result)).toMatch(/^Add to `examples`: .*when: .*crash: /m)
  })

  longTest('fails if the cluster does not recover, and so does the replay', async () => {
    const scenario = { 'etcd-version': '3.4', cluster: 3, bugs: ['stale-term-ignored'] }
    const faults = fc.constant([{ at: '0s', isolate: 'follower', duration: '5s' }])
    const search = () =>
      messageOf(check(scenario, { ...OPTIONS, runs: 5, faults }, (world) => world.advance('6s')))

    expect(await search()).toMatch(/^Invariant member-catches-up .*did not recover/s)
    vi.stubEnv('ETCDSIM_REPLAY', '.etcdsim/retry.json')
    expect(await search()).toMatch(/^Invariant member-catches-up .*did not recover/s)
  })

  longTest('counts the runs in which a lasting step waives that', async () => {
    const faults = fc.constant([{ at: '0s', isolate: 'm2' }])

    const { exemptions } = await check(3, { ...OPTIONS, runs: 1, faults }, (world) =>
      world.advance('1s'),
    )

    expect(exemptions).toMatchObject([
      { kind: 'waiver', state: 'cut-off', runs: 1, seed: expect.any(Number) },
    ])
  })

  longTest('removes a fault that is needed only with the seed of the first failure', async () => {
    const slow = { at: '0s', delay: { from: 'app', to: 'm1', by: '1us' } }
    const faults = fc.array(fc.constant(slow), { maxLength: 2 })
    let firstSeed: string | undefined

    const result = check(1, { ...OPTIONS, faults }, ({ simulation: { actions, seed } }) => {
      if (actions.length === 2) firstSeed ??= seed
      const needed = firstSeed === undefined || seed === firstSeed ? 2 : 1
      expect(actions.length).toBeLessThan(needed)
    })

    expect((await messageOf(result)).match(/delay: \{/g)).toHaveLength(1)
  })

  longTest('with everyStep, tries each kind of fault at each call', async () => {
    const options = {
      ...OPTIONS,
      everyStep: true,
      faults: { kinds: ['drop-response', 'pause'] },
    } as const

    expect((await check(1, options, writesOnce(true))).runs).toBe(4)
    const pairs = { ...options, faults: { max: 2, kinds: ['drop-response'] } } as const
    // One run for each of the two calls, and one for each call that follows a lost write.
    expect((await check(1, pairs, writesOnce(true))).runs).toBe(4)
    expect(await messageOf(check(1, options, writesOnce(false)))).toContain(
      "'drop-response': { from: 'app', path: '/etcdserverpb.KV/Txn' }",
    )
  })

  describe('prints steps that reproduce the failure in a scenario', () => {
    const readsAfterWrite = async (world: World) => {
      await world.apply({ put: { key: '/a', value: '1' }, 'allow-failure': true })
      await world.advance('1s')
      const states = world.simulation.machines().map(({ power }) => power)
      expect(states, 'a machine is off').not.toContain('off')
    }
    const timelineOf = (message: string) =>
      /^ {2}Received: .*\n([\s\S]*?)^ {2}Source:/m.exec(message)?.[1]

    longTest.each([
      ['at a time', { faults: { kinds: ['drop-response'] } }, writesOnce(false), /'drop-response'/],
      [
        'on a call',
        { everyStep: true, faults: { kinds: ['kill'] } },
        writesOnce(false),
        /when: .*program: 'app'/,
      ],
      [
        'at a step of the cluster',
        { everyStep: true, faults: { kinds: ['crash'] } },
        readsAfterWrite,
        /crash: 'm1'/,
      ],
    ] as const)('%s', async (_, options, body, expected) => {
      const message = await messageOf(check(1, { ...OPTIONS, ...options }, body))
      const example = runInThisContext(`(${/^Add to `examples`: (.*)/m.exec(message)?.[1]})`)
      const alone = await messageOf(simulate(1, { ...OPTIONS, ...example, echo: false }, body))
      const [, printed = ''] = /^Scenario of this run: (.*)/m.exec(alone) ?? []
      const pasted = { cluster: 1, ...runInThisContext(`(${printed})`) }
      const { seed: _seed, ...unseeded } = OPTIONS

      const again = await messageOf(simulate(pasted, { ...unseeded, echo: false }, body))

      expect(printed).toMatch(expected)
      expect(again).toMatch(
        /^Scenario of this run: \{ seed: '\d+' \}, with the scenario's own steps$/m,
      )
      expect(again.split('\n')[0]).toBe(message.split('\n')[0])
      expect(timelineOf(again)).toBe(timelineOf(message) ?? 'no timeline')
      const yaml = `cluster: 1
machines: [{ name: app, private-ipv4: 10.10.20.1, bare: true }]
steps: ${/steps: (.*) \}$/.exec(printed)?.[1]}
duration: 1m
`
      expect(
        parseScenario(yaml, { file: 'pasted.yaml', read: () => undefined }).steps,
      ).toHaveLength(pasted.steps.length)
    })

    test('and that pass once the application is fixed', async () => {
      const steps = [
        { at: '0s', 'drop-response': { from: 'app' } },
        {
          at: '0s',
          when: { kind: 'app.responded' },
          kill: { machine: 'event-machine', program: 'app' },
        },
      ]

      await simulate({ cluster: 1, steps }, { ...OPTIONS, echo: false }, writesOnce(true))
    })
  })

  longTest('generates only steps that run without a violation', async () => {
    const options = {
      ...OPTIONS,
      runs: 4,
      faults: { max: 12, maxDuration: '5s' },
    } as const
    const scope = { scenario: loadScenarioArgument(3, ['app']) }
    const lists = fc.sample(faults(3, { kinds: FAULT_KINDS, appHosts: ['app'] }), {
      numRuns: 300,
      seed: 1,
    })

    for (const list of lists) parseSteps(list, scope)

    await check(3, options, writesOnce(true))
  })

  test('starts no generated fault after `stop-faults`', () =>
    simulate(
      1,
      {
        faults: [
          { at: '2s', crash: 'm1', 'allow-failure': true },
          { when: { kind: 'app.requested' }, crash: 'm1', 'allow-failure': true },
        ],
      },
      async (world) => {
        await world.apply({ 'stop-faults': true })
        await world.advance('3s')
        await world.runApp(() => world.v3('m1').put('a', '1'), { on: ['operator'] })

        expect(world.simulation.machine('m1')?.power).toBe('on')
      },
    ))

  test("a step that waits for a call spares the operator's host", () =>
    simulate(
      1,
      { faults: [{ when: { kind: 'app.requested' }, crash: 'event-machine' }] },
      (world) => world.runApp(() => world.v3('m1').put('a', '1'), { on: ['operator'] }),
    ))

  test('reports a test that is not deterministic, and does not shrink it', async () => {
    let runs = 0
    const body = async (world: World) => {
      runs += 1
      await world.runApp(() => console.log(`run ${runs}`), { allow: ['no-etcd'] })
      expect(runs).toBeLessThan(3)
    }

    const message = await messageOf(check(1, OPTIONS, body))

    expect(message).toMatch(/not deterministic.*\n.*run 3\n.*run 4\n/)
    expect(runs).toBe(4)
  })
})

describe('with `faults: false`', () => {
  const options = { seed: 1, runs: 3, name: 'retry', faults: false } as const
  const SUMMARY = 'etcdsim: "retry" passed 3 runs without generated faults (seed 1).'

  longTest('generates clusters and inputs, and applies no step', async () => {
    const runs: { seed: string; size: number; input: number; actions: number }[] = []
    const inputs = fc.nat()

    await check(fc.integer({ min: 1, max: 3 }), { ...options, inputs }, (world, input) => {
      const { seed, actions } = world.simulation
      runs.push({ seed, size: world.machines.length, input, actions: actions.length })
    })

    const count = (key: 'seed' | 'size' | 'input') => new Set(runs.map((run) => run[key])).size
    expect(runs.filter(({ actions }) => actions > 0)).toEqual([])
    expect(count('seed')).toBe(4)
    expect(Math.min(count('size'), count('input'))).toBeGreaterThan(1)
    expect(printed).toEqual([SUMMARY])
  })

  longTest('gives each run of one cluster its own seed', async () => {
    const seeds = new Set<string>()

    await check(1, options, (world) => void seeds.add(world.simulation.seed))

    // The seed of the search comes first, to show that the test is deterministic.
    expect([seeds.size, printed]).toEqual([4, [SUMMARY]])
  })

  longTest('gives each run its own seed without a body too', async () => {
    const seeds = new Set<unknown>()

    const result = await check(1, { ...options, onRun: ({ seed }) => void seeds.add(seed) })

    expect([seeds.size, result.faults.applied]).toEqual([3, 0])
    expect(printed).toEqual([expect.stringContaining(`${SUMMARY}\n  No run had clients`)])
  })

  longTest('shrinks the input of a failure', async () => {
    const result = check(1, { ...options, inputs: fc.nat() }, (_, input) => input < 5)

    expect(await messageOf(result)).toMatch(/^Add to `examples`: \{ input: 5, seed: \d+ \}$/m)
  })

  test('rejects everyStep', () =>
    expect(check(1, { ...options, everyStep: true })).rejects.toThrow('exclude each other'))
})

describe('allowViolations', () => {
  const options = { seed: 1, runs: 1, name: 'retry', shrinkTime: '0s' } as const
  const bugs = ['half-is-a-majority']
  const wait = (world: World) => world.advance('5s')

  longTest('leaves a bug to the property that should catch it', async () => {
    const name = 'a minority never elects'
    const property = always(name, ({ leaders, members }) =>
      leaders.every((leader) => members.filter(({ term }) => term >= leader.term).length >= 2),
    )
    const faults = { kinds: ['isolate'] } as const
    const search = {
      ...options,
      runs: 3,
      faults,
      properties: [property],
      allowViolations: true,
    } as const

    await check(3, search)
    await expect(check(3, { ...search, bugs })).rejects.toMatchObject({
      failures: [{ kind: 'property', name }],
    })
  })

  longTest.each([
    ['with a body', (more: object) => check(3, { ...options, bugs, ...more }, wait)],
    ['without a body', (more: object) => check(3, { ...options, bugs, ...more })],
  ])('allows the built-in invariants %s, and the summary says so', async (_, search) => {
    const faults = { kinds: ['delay'] }
    const error = await search({ faults }).catch((thrown) => thrown)
    expect(error.failures).toContainEqual(expect.objectContaining({ kind: 'invariant' }))

    await search({ faults, allowViolations: true })

    expect(printed.at(-1)).toContain('All built-in invariants were allowed to be violated.')
  })

  test('rejects an unknown name without a body', () =>
    expect(check(1, { allowViolations: ['election-safty'] })).rejects.toThrow('INVARIANT_UNKNOWN'))
})

describe('a failed run', () => {
  test('throws a RunFailedError whose cause is the error of the body', async () => {
    const cause = new TypeError('Wrong value.')

    const error = await simulate(1, { name: 'retry' }, () => Promise.reject(cause)).catch((e) => e)

    expect(error).toBeInstanceOf(RunFailedError)
    expect(error.cause).toBe(cause)
    expect(error.failures).toMatchObject([{ kind: 'test', message: 'Wrong value.' }])
    expect(error.message).toMatch(/^Wrong value\.\n.*Rerun the test/s)
    expect(cause.message).toBe('Wrong value.')
  })

  test('has no cause if a property has failed', async () => {
    const properties = [always('down', ({ healthy }) => !healthy)]

    const error = await simulate(1, { name: 'retry', properties }, (world) =>
      world.advance('1s'),
    ).catch((e) => e)

    expect(error).toMatchObject({ failures: [{ kind: 'property', name: 'down' }] })
    expect(error).not.toHaveProperty('cause')
  })
})

describe('a fault', () => {
  const withFault = <T>(fault: Step, body: (world: World) => T | Promise<T>) =>
    simulate(3, { seed: 1, echo: false, faults: [fault] }, body)
  const memberCounts = (world: World) =>
    world.simulation.members().map(({ view }) => view.members.length)

  longTest(
    'a pause of the program app freezes the application but not the member on its machine',
    async () => {
      const fault: Step = {
        when: { kind: 'app.responded', path: { contains: 'Put' } },
        pause: { machine: 'event-machine', program: 'app' },
        duration: '7s',
      }

      await withFault(fault, async (world) => {
        const writer = world.start('m1', () =>
          world
            .v3('m1')
            .put('a', '1')
            .then(() => sleep(60_000)),
        )
        const slow = world.start(
          'm1',
          () => sleep(1000).then(() => console.log(Math.floor(process.uptime()))),
          { allow: ['no-etcd'] },
        )
        await world.eventually(async () => (await world.v3('m1').get('a')).count === 1, {
          within: '1s',
        })
        await world.advance('8s')

        expect([writer.isRunning, slow.output]).toEqual([true, ['7']])
      })
    },
  )

  test.each(sampleCases(['operator', 'm1', 'm2']))(
    'drop-response applies to the calls of an application on %s',
    async (from) => {
      const results: unknown[] = []

      await withFault(
        { 'drop-response': { from, method: 'POST', path: '*/Put', nth: 2 } },
        (world) =>
          world.runApp(
            async () => {
              const etcd = world.v3('m1')
              for (const value of '123')
                results.push(
                  await etcd.put('a', value).then(
                    () => 'ok',
                    ({ code }) => code,
                  ),
                )
              results.push((await etcd.get('a')).kvs[0]?.version)
            },
            { on: [from] },
          ),
      )

      expect(results).toEqual(['ok', 14, 'ok', 3])
    },
  )

  test('a compaction at $revision discards old revisions', async () => {
    const { output } = await withFault(
      { at: '5s', etcdctl: 'compaction $revision' },
      async (world) => {
        for (const value of '12') await world.apply({ etcdctl: `put a ${value}` })
        await world.advance('6s')
        return world.apply({ etcdctl: 'get a --rev=2', 'allow-failure': true })
      },
    )

    expect(output).toContain('required revision has been compacted')
  })

  test('a member that is cut off from its peers still serves stale reads', async () => {
    await withFault({ at: '1s', partition: [['m2'], ['m1', 'm3']] }, async (world) => {
      await world.advance('6s')
      const etcdctl = (run: string, to: string) =>
        world.apply({ etcdctl: { run, from: 'operator', to } })

      expect((await etcdctl('put a 1', 'm1')).output).toBe('OK\n')
      expect(await etcdctl('get a --consistency=s', 'm2')).toMatchObject({
        exitCode: 0,
        output: '',
      })
    })
  })

  test.each([
    ['raft.snapshot-sent', '"mine" received no event in any run'],
    ['raft.became-leader', 'passed'],
  ] as const)('fails if an invariant on %s receives no event', async (kind, message) => {
    const ignore = () => undefined
    const mine = {
      name: 'mine',
      description: '',
      kinds: [kind],
      create: ignore,
      clone: ignore,
      onEvent: ignore,
    }

    const result = check(1, { seed: 1, runs: 1, properties: [mine] }, (world) =>
      world.advance('1s'),
    )

    expect(await result.then(() => 'passed', String)).toContain(message)
  })

  test('partition does not apply to a cluster of one', async () => {
    const result = check(1, { faults: { kinds: ['partition'] } }, (world) => world.advance('1m'))

    await expect(result).rejects.toThrow('TESTING_NO_APPLICABLE_FAULT')
  })

  longTest('replace-member ends with a new member that has the data', () =>
    withFault({ at: '6s', 'replace-member': 'leader', duration: '1m' }, async (world) => {
      await world.apply({ etcdctl: 'put a 1' })
      const before = await world.apply({ etcdctl: 'member list' })
      await world.advance('20s')
      expect(memberCounts(world)).toEqual([2, 2])

      await world.apply({ 'stop-faults': true })

      const counts = () => world.simulation.members().map(({ view }) => view.keys().v3?.count)
      await world.eventually(passes(() => expect(counts()).toEqual([1, 1, 1])))
      expect(await world.apply({ etcdctl: 'member list' })).not.toEqual(before)
    }),
  )

  test.each([
    { pause: { machine: 'm1', program: 'app' } },
    { kill: { machine: 'm1', program: 'app' } },
  ] as const)('%j has no effect without an application', async (step) => {
    const result = simulate(1, { name: 'retry' }, (world) => world.apply(step))

    await expect(result).rejects.toThrow('app was not running on m1')
  })

  longTest('etcdctl member remove removes a member', async () => {
    const kinds = ['etcdctl member remove'] as const
    const [[step = {}] = []] = fc.sample(faults(['follower'], { kinds, keepQuorum: true }), 1)

    const counts = await withFault({ ...step, at: '6s' }, async (world) => {
      await world.advance('20s')
      return memberCounts(world)
    })

    expect(counts).toEqual([2, 2])
  })
})

test('always fails as soon as its assertion does, and eventually rethrows the last error', async () => {
  let count = 0
  const counting = (assert: (world: World) => unknown) =>
    messageOf(
      simulate(1, { name: 'retry' }, async (world) => {
        count = 0
        world.start('m1', () => setInterval(() => count++, 1000))
        await assert(world)
        await world.advance('10s')
      }),
    )

  expect(await counting((world) => world.always(passes(() => expect(count).not.toBe(2))))).toMatch(
    /^expected 2 not to be 2/,
  )
  expect(
    await counting((world) =>
      world.eventually(
        passes(() => expect(count).toBe(9)),
        { within: '3.5s' },
      ),
    ),
  ).toMatch(/^eventually\(\) timed out after 3.5s: expected 3 to be 9/)
})

longTest(
  'the report shows that a write to the JSON gateway was applied despite its error',
  async () => {
    const faults: Step[] = [{ at: '1s', pause: ['m2', 'm3'], duration: '8s' }]
    const run = simulate(3, { ...OPTIONS, faults }, async (world) => {
      const post = (path: string, body: object) =>
        fetch(`${world.url('m1')}/v3/${path}`, {
          method: 'POST',
          body: JSON.stringify(body),
        })
      const put = { key: btoa('k') }
      const write = async () => {
        await sleep(1100)
        expect((await post('kv/put', put)).status).toBe(503)
        await sleep(5000)
        await post('kv/put', put)
        await post('kv/txn', { success: [{ request_put: put }] })
        await post('kv/deleterange', put)
        // The end of a lease deletes the key, which the failed put cannot have done.
        await post('lease/grant', { ID: 1, TTL: 2 })
        await post('kv/put', { ...put, lease: 1 })
        await sleep(5000)
      }
      await world.runApp(write, { on: ['app'] })
      throw new Error('Wrong value.')
    })

    const message = await messageOf(run)

    expect(message.match(/commits .*/g), message).toEqual([
      expect.stringMatching(/unknown to its client.*key k: put at revision 2/),
    ])
  },
)
