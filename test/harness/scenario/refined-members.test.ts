import { expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

const parse = (text: string) => parseScenario(text, { file: 'a.yaml', read: () => undefined })
const HEALTHY = 'expect: [{ at: 40s, healthy: true }]\nduration: 40s'

longTest.each(['static', 'discovery', 'dns'])(
  'a %s cluster in two regions forms, grows and pays the latency',
  (bootstrap) => {
    const scenario = parse(`
cluster: { size: 2, bootstrap: ${bootstrap} }
machines: [{ name: m2, region: us }, { name: m3, region: us }]
network: { inter-region-latency: 40ms }
steps: [{ at: 15s, etcdctl: put a 1 }, { at: 20s, join: m3 }]
${HEALTHY}`)
    const run = runScenario(scenario)
    const written = [...run.trace].find(
      ({ t, event }) => t >= 15e6 && event.kind === 'etcdctl.exited',
    )

    expect(run.failures).toEqual([])
    expect(written?.t).toBeGreaterThan(15.08e6)
    expect(runScenario(parse(serializeScenario(scenario).yaml)).fingerprint).toBe(run.fingerprint)
  },
)

test('a refined member keeps its place and the flags of the cluster, and its peers get its address', () => {
  const { machines } = parse(`
cluster: { size: 3, flags: [--snapshot-count=5] }
machines: [{ name: m1, private-ipv4: 10.0.0.9, boot-at: 3s, etcd: { flags: [--snapshot-count=7] } }]
${HEALTHY}`)

  expect(machines.map(({ name, bootAt }) => [name, bootAt])).toEqual([
    ['m1', 3e6],
    ['m2', 0],
    ['m3', 0],
  ])
  expect(machines[0]?.etcd?.args.slice(-2)).toEqual(['--snapshot-count=5', '--snapshot-count=7'])
  expect(machines[1]?.etcd?.args.join()).toContain('m1=http://10.0.0.9:2380')
})

test.each([
  ['machines: [{ name: m1 }, { name: m1 }]', 'Duplicate machine name'],
  ['machines: [{ name: m1, boot-at: soon }]', 'a.yaml:2:'],
  ['network: { inter-region-latency: 5s }', 'all machines are in one region'],
  ['steps: [{ at: 8s, workload: {}, duration: 10s }]', 'for example `for: 10s`'],
])('rejects %s', (line, message) => {
  expect(() => parse(`cluster: 3\n${line}\n${HEALTHY}`)).toThrow(message)
})
