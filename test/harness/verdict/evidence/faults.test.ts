import { describe, expect, test } from 'vitest'
import { Simulation } from '../../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../../src/harness/scenario/build.ts'
import { parseSteps } from '../../../../src/harness/scenario/parse-steps.ts'
import type { ScenarioInput, Step } from '../../../../src/harness/scenario/schema.ts'
import { markGenerated } from '../../../../src/harness/verdict/evidence/faults.ts'
import { decideVerdict } from '../../../../src/harness/verdict/verdict.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'

/** Returns a cluster of three in which the steps happen at 8s, unless they have their own time. */
const build = (steps: readonly Step[], input: Partial<ScenarioInput> = {}) =>
  scenario({
    cluster: 3,
    duration: '14s',
    steps: steps.map((step) => ({ at: '8s', ...step })),
    ...input,
  })

function decide(steps: readonly Step[], input?: Partial<ScenarioInput>) {
  const run = Simulation.start(build(steps, input))
  run.runToEnd()
  return decideVerdict(run)
}

/** Returns the reasons why steps had no effect. */
function reasonsOf(steps: readonly Step[], input?: Partial<ScenarioInput>) {
  const { failures, warnings } = decide(steps, { 'allow-etcd-failure': true, ...input })
  return [
    ...failures.filter(({ expected }) => expected === 'the step to take effect'),
    ...warnings.filter(({ kind }) => kind === 'idle-fault'),
  ].map(({ message }) => message.replace(/.*? because /, ''))
}

const LINK = { from: 'm1', to: 'm2' }
const REBOOT = { at: '9s', reboot: 'm1' }
const CRASH = { at: '7s', crash: 'm2' }
const PUT = { at: '9s', etcdctl: 'put a 1' }
const MOVE = { machine: 'm1', path: 'm1.etcd', 'new-path': 'old' }

describe('a fault is reported unless it touches something', () => {
  test.each<[Step, idle: Step[], effective: Step[], reason: string]>(
    sampleCases([
      [{ isolate: 'm2' }, [CRASH], [], 'no packet crossed it while the fault was active (m2 was'],
      [
        { 'partition-oneway': LINK, duration: '2s' },
        [{ at: '7s', pause: ['m1', 'm2'] }],
        [],
        'was paused',
      ],
      [{ delay: { ...LINK, by: '1ms' } }, [{ at: '7s', isolate: 'm2' }], [], 'no packet got from'],
      [{ 'packet-loss': { ...LINK, rate: '0.0001%' } }, [CRASH], [], 'from m1 to m2'],
      [{ hold: LINK, duration: '1s' }, [CRASH], [], 'from m1 to m2'],
      [{ duplicate: { ...LINK, rate: '0.0001%' } }, [CRASH], [], 'from m1 to m2'],
      [{ reorder: { ...LINK, rate: '0.0001%', by: '1ms' } }, [CRASH], [], 'from m1 to m2'],
      [{ firewall: { port: 2380 } }, [PUT], [REBOOT], 'it matched none'],
      [{ host: { host: 'm2', state: 'silent' } }, [CRASH], [], 'no packet reached m2'],
      [{ host: { host: 'm2', state: 'refusing' } }, [], [REBOOT], 'no new connection reached m2'],
      [{ host: { host: 'm2', state: 'hanging' } }, [], [REBOOT], 'no new request reached m2'],
      [
        { host: { host: 'm2', state: 'refusing' } },
        [],
        [{ at: '9s', etcdctl: { run: 'get a', from: 'm2' } }],
        'no new connection reached m2',
      ],
      [
        { 'reset-connections': 'operator' },
        [],
        [{ at: '7s', etcdctl: 'watch a' }],
        'no connection',
      ],
      [{ 'half-open': 'operator' }, [], [{ at: '7s', etcdctl: 'watch a' }], 'no connection'],
      [{ 'idle-drop': 'operator' }, [], [{ at: '6s', etcdctl: 'watch a' }], 'no idle connection'],
      [
        { 'drop-message': { ...LINK, nth: 1 } },
        [{ at: '7s', crash: 'm1' }],
        [REBOOT],
        'no message',
      ],
      [{ crash: 'm2', duration: '2s' }, [CRASH], [{ ...CRASH, duration: '2s' }], 'already powered'],
      [
        { pause: 'm2', duration: '2s' },
        [{ at: '7s', pause: 'm2', duration: '4s' }],
        [{ at: '7s', pause: 'm2', duration: '2s' }],
        'm2 was already paused',
      ],
      [{ 'clock-skew': { machine: 'm2', by: '1s' } }, [CRASH], [], 'no process ran on m2'],
      [
        { 'clock-skew': { machine: 'm2', drift: 0 } },
        [],
        [{ at: '7s', 'clock-skew': { machine: 'm2', drift: 5 } }],
        'no drift to remove',
      ],
      [{ upgrade: { machine: 'm2', to: '3.7' } }, [CRASH], [], 'no etcd ran on m2'],
      [{ 'slow-disk': { machine: 'm1', by: '1ms' } }, [], [PUT], 'm1 made no fsync'],
      [{ bug: 'read-without-index' }, [], [REBOOT], 'no etcd started afterwards'],
      [{ 'full-disk': 'm1' }, [PUT], [REBOOT], 'while the disk was full'],
      [
        { wipe: 'm1' },
        [{ at: '9s', reboot: 'm2' }],
        [REBOOT],
        'no etcd started on m1 after the wipe',
      ],
      [{ wipe: 'm1' }, [{ at: '7s', wipe: 'm1' }, REBOOT], [REBOOT], 'the disk of m1 was empty'],
      [{ 'corrupt-disk': 'm1' }, [], [REBOOT], 'after the corruption'],
      [{ 'copy-dir': MOVE }, [], [REBOOT], 'after the copy'],
      [
        { 'move-dir': MOVE },
        [{ at: '7s', 'move-dir': MOVE }, REBOOT],
        [REBOOT],
        'no directory m1.',
      ],
    ]),
  )('%j', (fault, idle, effective, reason) => {
    expect(reasonsOf([fault, ...idle])).toEqual([expect.stringContaining(reason)])
    expect(reasonsOf([{ ...fault, 'allow-failure': true }, ...idle])).toEqual([])
    expect(reasonsOf([fault, ...effective])).toEqual([])
  })

  test.each(sampleCases(['refusing', 'silent', 'hanging', 'unknown-host'] as const))(
    'discovery: %s',
    (state) => {
      const input = {
        'etcd-version': '3.5',
        discovery: {},
        cluster: { size: 3, bootstrap: 'discovery' },
      } as const
      const late = { at: '10s', discovery: state }
      const reboot = { at: '11s', reboot: 'm1' }
      const idle = [expect.stringContaining('no machine contacted the discovery service')]
      expect(reasonsOf([late], input)).toEqual(idle)
      expect(reasonsOf([{ ...late, duration: '500ms' }, reboot], input)).toEqual(idle)
      expect(reasonsOf([late, reboot], input)).toEqual([])
      expect(reasonsOf([{ at: '0s', discovery: state }], input)).toEqual([])
    },
  )

  test('does not count what happens after the fault is healed', () => {
    const fault = { firewall: { port: 2380 }, duration: '500ms' }
    expect(reasonsOf([fault, REBOOT])).toHaveLength(1)
  })

  test('needs one link of a step, but each of its machines', () => {
    const loss = { 'packet-loss': { from: 'm1', to: ['m2', 'm3'], rate: '1%' } }
    expect(reasonsOf([CRASH, loss])).toEqual([])
    expect(reasonsOf([{ wipe: ['m1', 'm2'] }, REBOOT])).toEqual([expect.stringContaining('on m2')])
  })

  test('attributes a fault to its step if a trigger or a role is involved', () => {
    const when = { kind: 'raft.became-leader' } as const
    const allowed = { at: '0s', when, wipe: 'event-machine', 'allow-failure': true }
    expect(reasonsOf([allowed, { at: '0s', when, 'corrupt-disk': 'follower' }])).not.toEqual([])
    expect(reasonsOf([allowed, { wipe: 'follower' }])).toHaveLength(1)
  })
})

test('counts generated faults apart, and does not require them to have an effect', () => {
  const run = Simulation.start(build([CRASH]))
  const steps = [
    { at: '8s', isolate: 'm2' },
    { at: '8s', isolate: 'm1', duration: '2s' },
  ]
  run.scheduleSteps(markGenerated(parseSteps(steps, run.stepScope)))
  run.runToEnd()
  const { evidence, failures } = decideVerdict(run)
  expect(failures).toEqual([])
  const generated = { applied: 2, effective: 1 }
  expect(evidence.faults).toEqual({ applied: 3, effective: 2, generated })
})

test.each([
  ['7s', []],
  ['9s', ['m1 was not paused']],
])('a fault that is generated at %s excuses only the idle steps after it', (at, reasons) => {
  const run = Simulation.start(build([{ resume: 'm1' }]))
  run.scheduleSteps(markGenerated(build([{ at, crash: 'm2' }]).steps))
  run.runToEnd()
  const { failures } = decideVerdict(run, { hasGeneratedFaults: true })
  expect(failures.map(({ received }) => received)).toEqual(reasons)
})

test('names the ports of etcd if a firewall blocks only an unused port', () => {
  expect(reasonsOf([{ firewall: { port: 2380 } }], { 'etcd-version': '0.4' })).toEqual([
    expect.stringContaining('etcd 0.4 uses 4001 and 7001'),
  ])
})

test('does not report a reference to an invalid step as a second error', () => {
  const steps = [{ etcdctl: 'get /a | grep 2', as: 'r' }]
  expect(() => build(steps, { expect: [{ at: '9s', response: 'r', output: '2' }] })).toThrow(
    expect.objectContaining({ message: expect.not.stringMatching(/Unknown step|"output"/) }),
  )
})

longTest('has the same counts after a fork and after fast-forwarding', () => {
  const idle = build([{ delay: { ...LINK, by: '1ms' } }], { cluster: 2, duration: '20m' })
  const counts = (run: Simulation) => run.world.effects.all.map(({ touched }) => touched)
  const complete = Simulation.start(idle, { packets: 'all' })
  complete.runUntil('10s')
  const before = counts(complete)
  const fast = Simulation.start(idle)
  fast.runUntil('10s')
  const fork = fast.fork()
  for (const run of [complete, fork]) run.runToEnd()
  expect(fork.parts.packets.length).toBeLessThan(complete.parts.packets.length)
  expect(counts(fork)).toEqual(counts(complete))
  expect(counts(fast)).toEqual(before)
})

test.each<[Step, string]>([
  [{ 'partition-oneway': { from: 'm1', to: 'm1' } }, 'are both m1'],
  [{ firewall: { from: 'leader', to: 'leader' } }, 'are both leader'],
  [{ partition: [['m1', 'm2', 'm3'], []] }, 'no host on the other side'],
  [{ delay: { ...LINK, by: '0s' } }, 'its delay is 0'],
  [{ 'slow-disk': { machine: 'm1', by: '0s' } }, 'its delay is 0'],
  [{ 'delay-response': { from: 'm1', by: '0s' } }, 'its delay is 0'],
  [{ 'packet-loss': { ...LINK, rate: '0%' } }, 'its rate is 0%'],
  [{ 'clock-skew': { machine: 'm1' } }, 'neither "by" nor "drift"'],
  [{ 'clock-skew': { machine: 'm1', drift: 0 }, duration: '1s' }, 'neither "by" nor "drift"'],
  [{ 'copy-dir': { ...MOVE, 'new-path': MOVE.path } }, 'its two paths are the same'],
  [{ etcdctl: 'get /a | grep 2' }, '"|" needs a shell'],
  [{ etcdctl: 'get /a >out' }, '">" needs a shell'],
  [{ etcdctl: 'put a 1 && put b 2' }, '"&&" needs a shell'],
  [{ etcdctl: 'put a 1; put b 2' }, '";" needs a shell'],
  [{ curl: { url: 'http://10.10.10.1:2379/health | jq' } }, '"|" needs a shell'],
])('rejects %j', (step, message) => {
  expect(() => build([step])).toThrow(message)
})

test.each<Step>([
  { delay: { from: 'followers', to: 'followers', by: '1ms' } },
  { etcdctl: `put 'a|b' "1 > 0"` },
  { etcdctl: 'put a\\|b http://x/?a=1&b=2' },
  { etcdctl: ['put', 'a', '|'] },
])('accepts %j', (step) => {
  expect(() => build([step])).not.toThrow()
})

test.each(['crash', 'stop', 'pause', 'reboot', 'replace-member'])(
  '%s has no effect on a machine that has run nothing',
  (type) => {
    const machines = [{ name: 'idle', 'private-ipv4': '10.0.0.9', bare: true }]

    expect(reasonsOf([{ [type]: 'idle' }], { machines })).toEqual([expect.stringContaining('idle')])
  },
)
