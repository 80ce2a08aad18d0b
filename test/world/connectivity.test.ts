import { expect, test } from 'vitest'
import { runScenario, Simulation } from '../../src/index.ts'
import { parseText as parse } from '../search/subjects.ts'
import { longTest } from '../support/long-suite.ts'

const ALL = ['m1', 'm2', 'm3']

function observe(settings: string) {
  const simulation = Simulation.start(parse(`cluster: 3\n${settings}\nduration: 5s`))
  simulation.runUntil('2s')
  const { connectivity } = simulation.world
  return [connectivity.canHear('m1', 'm2'), connectivity.findLargestGroup(ALL).join()]
}

const step = (text: string) => `steps: [{ at: 1.9s, ${text} }]`

test.each([
  ['', true, 'm1,m2,m3'],
  [step('isolate: m1'), false, 'm2,m3'],
  [step('pause: m2'), false, 'm1,m3'],
  [step('partition-oneway: { from: m2, to: m1 }'), false, 'm1,m2,m3'],
  [step('hold: { from: m1, to: "*" }, duration: 1s'), false, 'm2,m3'],
  [step('packet-loss: { from: m1, to: "*", rate: 100% }'), false, 'm2,m3'],
  [step('packet-loss: { from: m1, to: "*", rate: 50% }'), true, 'm2,m3'],
  [step('slow-disk: { machine: m1, by: 5s }'), true, 'm2,m3'],
  ['network: { latency: 40ms }', true, 'm1,m2,m3'],
  ['network: { latency: 400ms }', true, 'm1'],
  ['etcd-version: "0.4"\nnetwork: { latency: 40ms }', true, 'm1'],
])('with %j, m1 and m2 hear each other: %s, and the largest group is [%s]', (text, ...expected) => {
  expect(observe(text)).toEqual(expected)
})

longTest.each([
  [
    'a discovery request that times out before it is sent',
    'cluster: { size: 3, bootstrap: discovery-v3, flags: [--discovery-request-timeout=1us] }\nallow-etcd-failure: true\nduration: 200s',
  ],
  [
    'members that raise the TTL of a lease to different minimums',
    `cluster: 3
machines: [{ name: m1, etcd: { flags: [--heartbeat-interval=3000, --election-timeout=30000] } }]
steps: [{ at: 10s, etcdctl: lease grant 2 }]
duration: 11s`,
  ],
])('etcd is not blamed for %s', (_, text) => {
  expect(runScenario(parse(text)).violations).toEqual([])
})
