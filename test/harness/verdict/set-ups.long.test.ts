import { expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { drawSetUp } from '../../laws/verdict/setups.ts'
import { createSubject, listSeeds, parseText, runText } from '../../search/subjects.ts'

const REGIONS = `
cluster: { size: 2, spares: 1 }
machines:
  - { name: m1, region: eu, private-ipv4: 10.0.1.1 }
  - { name: m2, region: us, private-ipv4: 10.0.2.1 }
  - { name: m3, region: ap, private-ipv4: 10.0.3.1 }
duration: 30s
`

test.each(listSeeds(60))('a saved set-up has the same machines: %s', (seed) => {
  const original = scenario({ ...drawSetUp(seed), duration: '1m' } as ScenarioInput)
  const { yaml, files } = serializeScenario(original, () => null)

  expect(parseText(yaml, files).machines).toEqual(original.machines)
})

test('a report names the member that a request has reached at its other address', () => {
  const run = runText(
    `${REGIONS}steps: [{ at: 10s, etcdctl: { run: lease revoke 1, from: m1, to: m2 } }]`,
  )

  expect(JSON.stringify(run.report())).toContain('etcdctl lease revoke 1 on m1 through m2')
})

test('a URL that the user has written is dialled as it is', () => {
  const step = '{ at: 10s, etcdctl: "--endpoints=http://10.0.2.1:2379 put a b" }'

  expect(runText(`${REGIONS}steps: [${step}]`).verdict.kind).toBe('failed')
})

test('a workload adds its joiner with the address that the other regions reach', () => {
  const workload = '{ for: 15s, clients: 1, mix: { membership: 1 }, joiners: [{ machine: m3 }] }'
  const { actions } =
    parseText(`${REGIONS}steps: [{ at: 8s, workload: ${workload} }]`).steps[0] ?? {}

  expect(actions).toMatchObject([{ joiners: [{ peerUrl: 'http://203.0.113.3:2380' }] }])
})

test('an always on a region that never has a member gets a warning', () => {
  const { verdict, warnings } = runText(
    `${REGIONS}properties: [{ always: { store: { /a: b }, on: ap } }]`,
  )

  expect(verdict.kind).toBe('passed')
  expect(warnings.map(({ message }) => message)).toEqual([
    expect.stringContaining('no machine in ap became a member'),
  ])
})

test('a spare that an always names itself counts from the start', () => {
  const property = '{ always: { store: { /a: null }, on: [ap, m3] } }'

  expect(runText(`${REGIONS}properties: [${property}]`).verdict.kind).toBe('failed')
})

test.each([
  [{ crash: 'm3', duration: 'forever' }, 'First boot or remove m3,'],
  [{ isolate: 'm3' }, 'First end the fault'],
  [{ crash: 'm3', duration: '40s' }, 'a longer `timeout`'],
])('the hint for a join that %o blocks says "%s"', (fault, hint) => {
  const { failures } = runScenario(
    scenario({
      'etcd-version': '3.4',
      cluster: 3,
      steps: [
        { at: '6s', ...fault },
        { at: '20s', join: { machine: 'm4', timeout: '5s' } },
      ],
      duration: '26s',
    } as ScenarioInput),
  )

  expect(failures[0]?.hint).toContain(hint)
})

test('apply waits for the last request of a repeated step', async () => {
  await simulate(3, {}, async (world) => {
    await world.apply({ put: { key: '/a', value: 'b' }, repeat: 3, every: '1s' })

    world.assert({ event: { kind: 'etcdctl.exited', code: 0 }, count: 3 })
  })
})

test.each([
  ['discovery', ['boot', 'select']],
  ['m3', ['select']],
])(
  'with %s down for ever, a search draws sequences with %j',
  (host, kinds) => {
    const text = `
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 10s, crash: ${host}, duration: forever, allow-failure: true }
  - { at: 10s, workload: { for: 5s, clients: 1, pause: 1s } }
duration: 20s`
    const faults = listSeeds(40).flatMap((seed) => createSubject(text, {}, seed).run().faults)

    expect(['boot', 'select'].filter((kind) => faults.some((step) => kind in step))).toEqual(kinds)
  },
  300_000,
)

test('an always on a region counts events, also if its first machine is a spare', () => {
  const { failures } = runText(`
machines:
  - { name: standby, region: eu, private-ipv4: 10.0.0.9, boot-at: never }
  - name: m1
    region: eu
    private-ipv4: 10.0.0.1
    etcd: { flags: [--listen-client-urls=http://10.0.0.1:2379, --advertise-client-urls=http://10.0.0.1:2379] }
steps: [{ at: 6s, etcdctl: lease grant 60 }]
properties: [{ always: { on: eu, members: [m1], event: { kind: lease.granted }, count: 0 } }]
duration: 10s
`)

  expect(failures).toMatchObject([{ kind: 'property' }])
})

test.each([true, false])(
  'a client in another region (bare: %s) does not give a joiner its public address',
  (bare) => {
    const { verdict } = runText(`
cluster: 1
machines:
  - { name: m2, private-ipv4: 10.0.0.2, public-ipv4: 198.51.100.2, boot-at: never }
  - { name: laptop, region: office, bare: ${bare}, private-ipv4: 10.1.0.1 }
steps:
  - { at: 8s, join: m2 }
  - { after: 2s, curl: { url: "http://10.0.0.2:2379/health", from: m1 } }
duration: 25s
`)

    expect(verdict.kind).toBe('passed')
  },
)
