// What satisfies `by`: the steps, and not the boot or a state that only passes by.

import { describe, expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { runText } from '../../search/subjects.ts'

const run = (steps: readonly string[], expectation: string, cluster = '3') =>
  runText(`cluster: ${cluster}\nsteps: [${steps}]\nexpect: [${expectation}]\nduration: 30s`)

const holds = (...args: Parameters<typeof run>) => run(...args).expectations[0]?.holds

describe('a state of the boot that is false at the deadline', () => {
  const ALL = 'members: [m1, m2, m3], healthy: true'
  const REMOVAL = '{ at: 10s, remove-member: m3 }'

  test('does not count, and the failure names the edit', () => {
    expect(run([REMOVAL], `{ by: 20s, ${ALL} }`).failures[0]?.message).toMatch(
      /was last met at .* before the step at 10s ended the boot.*"since: 0s"/,
    )
  })

  test.each([
    [['{ at: 8s, put: { key: a } }', REMOVAL]],
    [['{ at: 0s, delay: { from: "*", to: "*", by: 1ms } }', REMOVAL]],
    [['{ at: 0s, when: { kind: raft.became-leader }, after: 8s, remove-member: m3 }']],
  ])('does not count with the steps %j', (steps) => {
    expect(holds(steps, `{ by: 20s, ${ALL} }`)).toBe(false)
  })

  test.each([`{ by: 20s, since: 0s, ${ALL} }`, `{ by: 9s, ${ALL} }`, `{ by: 10s, ${ALL} }`])(
    'counts for %s',
    (expectation) => expect(holds([REMOVAL], expectation)).toBe(true),
  )

  test('counts if it has become true again since the first step', () => {
    const steps = [REMOVAL, '{ at: 11s, join: m3 }', '{ at: 28s, remove-member: m3 }']

    expect(holds(steps, `{ by: 30s, ${ALL} }`)).toBe(true)
  })

  test.each(['crash: [m1, m2]', 'isolate: leader'])(
    'counts if %s ends it at the deadline',
    (step) => {
      const steps = ['{ at: 8s, put: { key: a } }', `{ at: 20s, ${step} }`]

      expect(holds(steps, '{ by: 20s, leader: any }')).toBe(true)
    },
  )
})

describe('an event of the boot', () => {
  const ELECTION = 'event: { kind: raft.became-leader }'

  test.each([
    'crash: follower, duration: 1s',
    'remove-member: follower',
    'etcdctl: "member add m4 --learner --peer-urls=http://10.10.10.4:2380"',
  ])('does not count after %s', (step) => {
    const { expectations } = run([`{ at: 10s, ${step} }`], `{ by: 20s, ${ELECTION} }`)

    expect(expectations[0]?.actual).toMatch(
      /was last met at .* before the step at 10s ended the boot.*"since: 0s"/,
    )
  })

  test('does not count although the event recurs after the deadline', () => {
    expect(holds(['{ at: 10s, crash: [m1, m2], duration: 11s }'], `{ by: 20s, ${ELECTION} }`)).toBe(
      false,
    )
  })

  test.each([
    `{ by: 20s, since: 0s, ${ELECTION} }`,
    `{ by: 10s, ${ELECTION} }`,
    `{ by: 20s, ${ELECTION}, count: 1 }`,
  ])('counts for %s', (expectation) => {
    expect(holds(['{ at: 10s, crash: follower }'], expectation)).toBe(true)
  })

  test('does not count after the boot of a spare and a fault, unlike an event of that spare', () => {
    const steps = ['{ at: 10s, boot: m4 }', '{ at: 15s, stop: m4 }']
    const cluster = '{ size: 3, spares: 1, bootstrap: discovery }'

    expect(holds(steps, `{ by: 20s, ${ELECTION} }`, cluster)).toBe(false)
    expect(holds(steps, '{ by: 20s, exit-code: 1, on: m4 }', cluster)).toBe(true)
  })

  test('gives way to the match that follows the fault', () => {
    const { expectations } = run(['{ at: 10s, crash: leader }'], `{ by: 20s, ${ELECTION} }`)

    expect(expectations[0]?.holds).toBe(true)
    expect(expectations[0]?.at).toSatisfy((at: number) => at > 10e6 && at < 15e6)
  })
})

describe('the conditions of a wait', () => {
  test('apply at the deadline, and with `since`', () => {
    const { expectations } = run(
      ['{ at: 19.9s, isolate: leader }'],
      '{ by: 20s, since: 0s, leader: any }',
    )

    expect(expectations[0]?.actual).toMatch(/no majority follows the leader/)
  })

  test('leave out the values through which a restarted member replays its log', () => {
    const steps = [
      '{ at: 8s, put: { key: /a, value: old } }',
      '{ at: 9s, put: { key: /a, value: new } }',
      '{ at: 12s, crash: m3, duration: 1s }',
    ]
    const expectation = '{ by: 25s, since: 10s, store: { /a: old }, on: m3 }'

    expect(
      holds(steps, expectation, '{ size: 3, bootstrap: discovery }\netcd-version: "0.4"'),
    ).toBe(false)
  })

  test('make `members` wait for the replacement that the test has begun', () =>
    simulate(3, {}, async (world) => {
      const finished: string[] = []
      world.on('member-change.finished', ({ action }) => void finished.push(action.kind))

      await world.apply({ 'replace-member': 'm3', duration: '2s' })
      await world.eventually({ members: ['m1', 'm2', 'm3'] })

      expect(finished).toEqual(['replace-member'])
    }))
})
