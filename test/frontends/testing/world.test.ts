import { readFileSync, rmSync } from 'node:fs'
import fc from 'fast-check'
import { afterAll, describe, expect, test } from 'vitest'
import { boots, faults, requests } from '../../../src/frontends/testing/fast-check.ts'
import { simulate, tally } from '../../../src/frontends/testing/testing.ts'
import { type Program, runScenario, type Scenario, scenario, seconds } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'

const FILES = ['.etcdsim/own-claim.yaml', '.etcdsim/broken.yaml', '.etcdsim/own-program.ndjson']

afterAll(() => {
  for (const file of FILES) rmSync(file, { force: true })
})

const CRASH = { kind: 'crash', machine: 'leader', disk: 'kept' } as const

test('a cluster answers, loses its leader, and settles', async () => {
  const answers = await simulate(
    3,
    { seed: 1, faults: [{ at: seconds(1), lasts: seconds(600), does: CRASH }] },
    (world) => {
      const write = world.ask({ put: { key: '/a', value: '1', via: 'leader' } })
      world.pass(seconds(2))
      const off = world.run.machines().filter(({ power }) => power === 'off')
      world.settle()
      const read = world.ask({ get: { key: '/a', via: off[0]?.name ?? '' } })
      return [write.status, off.length, JSON.parse(read.body).node?.value]
    },
  )

  expect(answers).toEqual([201, 1, '1'])
})

test('what cannot settle is told, with who stands how', async () => {
  const told = simulate(3, { seed: 1, name: 'own claim' }, (world) => {
    world.run.plan(world.run.now + seconds(1), {
      kind: 'partition',
      groups: [['m1'], ['m2'], ['m3']],
    })
    world.settle(seconds(8))
  })

  await expect(told).rejects.toThrow(/has not recovered after 8s: m1 .*, m2 .*, m3 /)
})

describe('a failure leaves a story', () => {
  const failure = async (run: Promise<unknown>): Promise<string> =>
    run.then(
      () => 'it passed',
      (error: Error) => error.message,
    )

  test('that repeats the same events without the test', async () => {
    let fingerprint = ''
    const message = await failure(
      simulate(3, { seed: 4, name: 'own claim' }, async (world) => {
        await world.live((me) => fetch(`${world.url(me)}/v2/keys/${me}`), { on: ['m1', 'm3'] })
        world.run.runUntil(world.run.now)
        fingerprint = world.run.fingerprint
        expect(fingerprint).toBe('')
      }),
    )

    expect(message).toMatch(/^expected .*\n +discovery +m1 .1 +m2 .2 +m3 .3\n/)
    expect(message).toContain('· reads /m3: no such key')
    expect(message).toMatch(/See all of it: npx etcdsim walk \.etcdsim\/own-claim\.yaml$/)
    const story = loadScenario('.etcdsim/own-claim.yaml')
    expect(story.story.why).toContain('does not check what the test claims')
    expect(runScenario(story).fingerprint).toBe(fingerprint)
  })

  test('that fails for the same broken invariant', async () => {
    const options = { seed: 3, edition: '0.4', bugs: ['assume-dead-means-new'] } as const
    const broken = simulate(splitBrain(), { ...options, name: 'broken' }, (world) => {
      world.pass(seconds(60))
    })

    expect(await failure(broken)).toMatch(/^one-(cluster|founder)-per-token: /)
    const { verdict } = runScenario(loadScenario('.etcdsim/broken.yaml'))
    expect(JSON.stringify(verdict)).toMatch(/The invariant one-bootstrap-per-token is broken/)
  })

  test('as a trace, when it needs programs that only the test has', async () => {
    const bare = scenario({
      title: 'A machine of my own',
      edition: '3.4',
      seed: '1',
      machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', bare: true }],
      ends: '1h',
    })
    const message = await failure(
      simulate(bare, { programs: [echo], name: 'own program' }, (world) => {
        world.run.apply({ kind: 'start', machine: 'm1', program: 'echo', env: {}, args: [] })
        world.pass(seconds(1))
        const { body } = world.ask({ curl: { url: 'http://10.0.0.1:8000/hello' } })
        expect(body).toBe('/bye')
      }),
    )

    expect(message).toContain("expected '/hello' to be '/bye'")
    expect(readFileSync('.etcdsim/own-program.ndjson', 'utf8')).toContain('/hello')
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
    system.answer(input.exchange, { status: 200, headers: [] }, input.request.path)
  },
  clone: () => null,
}

function splitBrain(): Scenario {
  return { ...loadScenario('scenarios/split-brain.yaml'), bugs: [], expect: [] }
}

test('mistakes are told with a remedy', async () => {
  const all = [
    simulate(0, {}, () => 0),
    simulate(3, { allow: ['one-leader-per-trem'] }, () => 0),
    simulate(1, {}, (world) => world.url('m2')),
    simulate(1, {}, async (world) => {
      await Promise.all([
        world.live(() => new Promise((done) => setTimeout(done, 9))),
        world.pass(1),
      ])
    }),
  ]

  const messages = await Promise.allSettled(all)

  expect(
    messages.map((end) => (end.status === 'rejected' ? end.reason.message.split('\n')[0] : '')),
  ).toMatchInlineSnapshot(`
    [
      "A cluster cannot have 0 members. Give a whole number from 1 to 9, such as 3, or a scenario of your own. [TESTING_BAD_SIZE]",
      "No invariant is called "one-leader-per-trem". Did you mean "election-safety"? Use one of election-safety, log-matching, committed-entries-durable, one-bootstrap-per-token, one-cluster-per-token, discovery-size-respected, membership-agrees, state-machine-safety, indexes-increase, ttl-never-early, v2-watch-reliable, revisions-increase, lease-never-early, lease-revoke-atomic, watch-reliable. [TESTING_UNKNOWN_INVARIANT]",
      "No machine is called "m2". Use one of m1. [TESTING_UNKNOWN_MACHINE]",
      "world.pass() lets time pass, while code runs on the machines. Use fetch and timers in the code, or await live() first. [TESTING_LIVE_CODE]",
    ]
  `)
})

test('a tally fails for what happened too rarely', () => {
  const seen = tally()
  for (const leaders of [1, 3, 1, 1]) seen.mark('the leader changed', leaders > 1)

  seen.atLeast({ 'the leader changed': 0.25 })

  expect(() =>
    seen.atLeast({ 'the leader changed': 0.5, 'a lock was lost': 0.1 }),
  ).toThrowErrorMatchingInlineSnapshot(`
    [Error: "the leader changed" happened in 1 of 4 runs, which is less than 0.5.
    "a lock was lost" happened in 0 of 0 runs, which is less than 0.1.]
  `)
})

describe('faults', () => {
  const sample = <T>(arbitrary: fc.Arbitrary<T>, numRuns = 200) => fc.sample(arbitrary, { numRuns })

  test('print in a few words', () => {
    const kinds = ['partition', 'crash', 'slow', 'member', 'skew', 'lose', 'cut', 'wipe'] as const
    const words = kinds.map((kind) => {
      const [one] = sample(faults(['m3'], { kinds: [kind], max: 1 })).filter(
        ({ length }) => length > 0,
      )
      return fc.stringify(one).replace(/\d+(\.\d+)?/g, '0')
    })

    expect(words).toMatchInlineSnapshot(`
      [
        "[0s for 0s: partition m0 | *]",
        "[0s for 0s: crash m0 kept]",
        "[0s for 0s: slow m0 by 0s]",
        "[0s for 0s: remove member m0]",
        "[0s for 0s: skew m0 by 0s]",
        "[0s for 0s: lose 0 % from m0]",
        "[0s for 0s: cut all from m0]",
        "[0s for 0s: crash m0 wiped]",
      ]
    `)
  })

  test('shrink to the one that matters, in few worlds', () => {
    let worlds = 0
    const property = fc.property(faults(3), (list) => {
      worlds += 1
      const isBad = ({ lasts, does }: (typeof list)[number]) =>
        does.kind === 'pause' && lasts >= seconds(5)
      return !list.some(isBad)
    })
    const { counterexample, numRuns } = fc.check(property, { seed: 1 })

    const [found = []] = counterexample ?? []
    expect(found).toMatchObject([{ at: 0, lasts: seconds(5), does: { kind: 'pause' } }])
    expect(worlds - numRuns).toBeLessThan(25)
  })

  test('leave a majority alone when they are to', () => {
    const at = (time: number, list: readonly { at: number; lasts: number; does: object }[]) =>
      new Set(
        list
          .filter(({ at, lasts }) => at <= time && time < at + lasts)
          .map(({ does }) => ('machine' in does ? does.machine : '')),
      )
    const kinds = ['crash', 'pause'] as const

    for (const list of sample(faults(5, { keepQuorum: true, kinds, max: 9 }))) {
      for (const { at: time } of list) expect(at(time, list).size).toBeLessThanOrEqual(2)
    }
  })

  test('strike nobody who cannot be struck', () => {
    expect(() => faults(['discovery'], { kinds: ['crash'] })).toThrow(/TESTING_NO_FAULT/)
    expect(
      sample(faults(['discovery']))
        .flat()
        .some(({ does }) => does.kind === 'pause'),
    ).toBe(false)
  })
})

test('clients at random are answered as by one key space, whenever machines boot', async () => {
  const property = fc.asyncProperty(
    fc.nat(),
    boots(3),
    faults(3),
    requests(),
    (seed, boots, faults, requests) =>
      simulate(3, { seed, boots, faults }, async (world) => {
        await world.play(requests)
        expect(world.linearizability({ staleReads: true }).kind).toBe('linearizable')
      }),
  )

  await fc.assert(property, { numRuns: 3 })
})
