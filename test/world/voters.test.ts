import { expect, test } from 'vitest'
import { Simulation } from '../../src/index.ts'
import { clusterVoters, formMajority, holdMajority, raftVoters } from '../../src/world/voters.ts'
import { parseText } from '../search/subjects.ts'

function run(steps: string) {
  const simulation = Simulation.start(
    parseText(`etcd-version: "3.5"\ncluster: 3\nduration: 11s\nsteps:${steps}`),
  )
  simulation.runToEnd()
  const { membership } = simulation.world
  const members = simulation.members()
  return {
    members,
    ofCluster: clusterVoters(membership.current),
    ofMembers: members.map(({ view }) => raftVoters(view, membership)),
  }
}

const ADD = 'member add other --peer-urls=http://10.9.9.9:2380'

test('a learner is no voter', () => {
  const { members, ofCluster, ofMembers } = run(`
  - { at: 8s, join: { machine: m4, learner: true } }`)

  expect(members.map(({ machine }) => machine)).toEqual(['m1', 'm2', 'm3', 'm4'])
  for (const voters of [ofCluster, ...ofMembers]) {
    expect(holdMajority(['m1', 'm2'], voters)).toBe(true)
    expect(holdMajority(['m3', 'm4'], voters)).toBe(false)
    expect(formMajority(members.slice(0, 2), voters)).toBe(true)
    expect(formMajority(members.slice(2), voters)).toBe(false)
  }
})

test('a voter without a machine raises the majority', () => {
  const { ofCluster, ofMembers } = run(`
  - { at: 10s, etcdctl: ${ADD} }`)

  for (const voters of [ofCluster, ...ofMembers]) {
    expect(holdMajority(['m1', 'm2'], voters)).toBe(false)
    expect(holdMajority(['m1', 'm2', 'm3'], voters)).toBe(true)
  }
})

test('a member that has not applied a change keeps its old Raft voters', () => {
  const { ofCluster, ofMembers } = run(`
  - { at: 7s, etcdctl: { run: move-leader $m1, to: leader } }
  - { at: 8s, pause: m3 }
  - { at: 8.1s, etcdctl: { run: ${ADD}, to: m1 } }`)

  expect([ofCluster, ...ofMembers].map(({ count }) => count)).toEqual([4, 4, 4, 3])
})

test("the cluster's voters change although the leader lags in applying", () => {
  const { members, ofCluster, ofMembers } = run(`
  - { at: 7s, etcdctl: { run: move-leader $m3, to: leader } }
  - { at: 9s, slow-disk: { machine: m3, by: 30s, file: database } }
  - { at: 9s, etcdctl: { run: put /a 1, to: m1 } }
  - { at: 9.5s, etcdctl: { run: put /a 2, to: m1 } }
  - { at: 10s, etcdctl: { run: ${ADD}, to: m1 } }`)

  expect(members[2]?.view.role).toBe('leader')
  expect([ofCluster, ...ofMembers].map(({ count }) => count)).toEqual([4, 4, 4, 3])
})
