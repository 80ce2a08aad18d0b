// An etcd that stays down after an exit fails a written scenario, unless the scenario intends that.

import { describe, expect, test } from 'vitest'
import { runScenario } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'

const run = (steps: readonly string[], more = '', cluster = '3') =>
  runScenario(parseText(`cluster: ${cluster}\nsteps: [${steps.join()}]\nduration: 40s\n${more}`))

const listMessages = (...args: Parameters<typeof run>) =>
  run(...args).failures.map(({ message }) => message)

const staysDown = (machine: string, error = '') => [
  expect.stringMatching(`^etcd stays down on ${machine}: .*${error}`),
]

const REMOVE = '{ at: 10s, remove-member: m3 }'
const WIPE = '{ at: 15s, crash: { machine: m3, disk: wiped } }'
const BOOT = '{ at: 20s, boot: { machine: m3, flags: [--initial-cluster-state=existing] } }'
const add = (at: string) =>
  `{ at: ${at}, etcdctl: { run: "member add m3 --peer-urls=http://10.10.10.3:2380", to: m1 } }`

describe('a replacement without member add', () => {
  test('fails, and says how to declare the exit', () => {
    const { failures } = run([REMOVE, WIPE, BOOT], 'expect: [{ at: 40s, healthy: true }]')

    expect(failures.map(({ message }) => message)).toEqual([
      expect.stringMatching(/^etcd is not running on m3: .*member count is unequal/),
    ])
    expect(failures[0]?.hint).toMatch(/exit-code: 1.*allow-etcd-failure/)
  })

  test.each([
    ['the member is added in time', [add('17s')], ''],
    ['the exit is asserted', [], 'expect: [{ by: 40s, since: 20s, exit-code: 1, on: m3 }]'],
    ['etcd may fail', [], 'allow-etcd-failure: true'],
  ])('passes if %s', (_, steps, more) => {
    expect(listMessages([REMOVE, WIPE, BOOT, ...steps], more)).toEqual([])
  })
})

test('a diagnosis of an outage that has ended does not excuse a later exit', () => {
  const steps = ['{ at: 4s, crash: [m2, m3], duration: 1s }', REMOVE, WIPE, BOOT]

  expect(listMessages(steps, 'expect: [{ by: 40s, diagnosis: quorum-lost }]')).toEqual(
    staysDown('m3'),
  )
})

test('a machine that is wiped, removed and then booted has to serve', () => {
  const steps = [WIPE.replace('15s', '8s'), REMOVE, '{ at: 20s, boot: m3 }']

  expect(listMessages(steps)).toEqual(staysDown('m3'))
})

test('a removed member may stay down after a copy of its data', () => {
  const copy = '{ at: 20s, copy-dir: { machine: m3, path: m3.etcd, new-path: backup } }'

  expect(listMessages([REMOVE, copy])).toEqual([])
})

describe('a member that has lost its disk', () => {
  const steps = [WIPE, '{ at: 20s, boot: m3 }']

  test('may stay down if its machine is stopped, as the hint says', () => {
    expect(run(steps).failures[0]?.hint).toContain('stop the machine')
    expect(listMessages([...steps, '{ at: 30s, stop: m3 }'])).toEqual([])
  })

  test('may stay down if an outage is asserted after its exit', () => {
    expect(listMessages(steps, 'expect: [{ at: 30s, healthy: false }]')).toEqual([])
  })

  test.each(['at: 16s', 'by: 40s'])(
    'fails if the outage that is asserted with "%s" came before',
    (time) => {
      expect(listMessages(steps, `expect: [{ ${time}, healthy: false }]`)).toEqual(staysDown('m3'))
    },
  )

  test('fails if only its exit before an attempted repair is asserted', () => {
    const repair = [
      '{ at: 25s, remove-member: m3 }',
      '{ at: 26s, crash: { machine: m3, disk: wiped } }',
      BOOT.replace('20s', '27s'),
    ]

    expect(
      listMessages([...steps, ...repair], 'expect: [{ by: 24s, exit-code: 1, on: m3 }]'),
    ).toEqual(staysDown('m3'))
  })
})

describe.each(['3.4', '3.6'])('a removed member of %s', (version) => {
  const on = `etcd-version: "${version}"\n`
  const RECONFIGURE = BOOT.replace('boot', 'reboot')

  test('may stay down, also after a reboot', () => {
    expect(listMessages([REMOVE, '{ at: 20s, reboot: m3 }'], on)).toEqual([])
  })

  test.each([
    ['reconfigured', RECONFIGURE],
    ['added again', add('17s')],
    ['wiped', `${WIPE}, { at: 20s, boot: m3 }`],
  ])('fails once it is %s', (_, step) => {
    expect(listMessages([REMOVE, step], on)).toEqual(staysDown('m3', 'permanently removed'))
  })

  test('may stay down if its error is asserted', () => {
    const asserted = 'expect: [{ by: 40s, since: 20s, journal: permanently removed, on: m3 }]'

    expect(listMessages([REMOVE, RECONFIGURE], on + asserted)).toEqual([])
  })
})

describe('an asserted outage', () => {
  const RETURN = [REMOVE, WIPE, '{ at: 16s, boot: m3 }']
  const BRIEF = '{ at: 25s, crash: [m1, m2], duration: 2s }'
  const LASTING = '{ at: 25s, crash: [m1, m2] }'

  describe.each([
    'at: 26s, healthy: false',
    'at: 26s, leader: none',
    'at: 40s, diagnosis: quorum-lost',
  ])('{ %s }', (outage) => {
    const more = `expect: [{ ${outage} }]`

    test('excuses a member that stays down while it lasts', () => {
      expect(
        listMessages([...RETURN, LASTING, '{ at: 30s, pause: m3, duration: 1s }'], more),
      ).toEqual([])
    })

    test('excuses nothing once it has ended', () => {
      expect(listMessages([...RETURN, BRIEF], more)).toEqual(staysDown('m3'))
    })
  })

  test.each(['healthy: false', 'leader: none'])(
    '{ %s } is not prolonged by another outage',
    (outage) => {
      const steps = [...RETURN, BRIEF, '{ at: 39s, crash: [m1, m2] }']

      expect(listMessages(steps, `expect: [{ at: 26s, ${outage} }]`)).toEqual(staysDown('m3'))
    },
  )

  test('has ended if it is the diagnosis of an event, and the cluster has been healthy since', () => {
    const steps = [
      ...RETURN,
      '{ at: 25s, firewall: { from: m1, to: m2, port: 2380 }, duration: 3s }',
      '{ at: 25s, reset-connections: m2 }',
    ]

    expect(listMessages(steps, 'expect: [{ at: 40s, diagnosis: firewall }]')).toEqual(
      staysDown('m3'),
    )
  })
})

describe('an asserted exit', () => {
  const listWarnings = (...args: Parameters<typeof run>) => {
    const { failures, warnings } = run(...args)
    expect(failures).toEqual([])
    return warnings.map(({ subject }) => subject)
  }
  const LOST = [WIPE, '{ at: 20s, boot: m3 }']
  const ASSERTED =
    'expect: [{ by: 40s, since: 20s, journal: has already been bootstrapped, on: m3 }]'

  test('needs no `healthy: false`', () => {
    expect(listWarnings(LOST, ASSERTED)).toEqual([])
  })

  test('covers the members that lack a majority without it', () => {
    const steps = ['{ at: 10s, reboot: { machine: m2, flags: [--heartbeat-interval=900] } }']

    expect(listWarnings(steps, 'expect: [{ by: 40s, exit-code: 1, on: m2 }]', '2')).toEqual([])
  })

  test.each(['crash', 'pause'])('does not cover a later %s of its machine', (fault) => {
    expect(listWarnings([...LOST, `{ at: 30s, ${fault}: m3 }`], ASSERTED)).toEqual([
      'ends unhealthy',
    ])
  })

  test.each(['crash', 'isolate'])('does not cover the %s of another member', (fault) => {
    expect(listWarnings([...LOST, `{ at: 30s, ${fault}: m2 }`], ASSERTED, '5')).toEqual([
      'ends unhealthy',
    ])
  })
})

test('a known bug that keeps etcd down must be named', () => {
  const steps = ['{ at: 0s, when: { kind: discovery.registered, machine: m1 }, kill: m1 }']
  const decide = (more: string) =>
    run(steps, `etcd-version: "3.5"\n${more}`, '{ size: 3, bootstrap: discovery }').verdict.kind

  expect(decide('')).toBe('failed')
  expect(decide('expected-failure: registered-but-never-started')).toBe('expected-failure')
})
