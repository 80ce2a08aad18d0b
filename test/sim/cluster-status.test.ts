import { describe, expect, test } from 'vitest'
import { clusterStatus, findLeader } from '../../src/sim/host/cluster-status.ts'
import { type MemberView, NO_MEMBER } from '../../src/sim/host/member-view.ts'

const listOf = (...names: string[]) => names.map((name) => ({ name, peerUrl: '', clientUrl: '' }))

/** Creates a member of the cluster m1, m2, m3, which m1 leads in term 2. */
const member = (name: string, changes: Partial<MemberView> = {}) => {
  const role = name === 'm1' ? 'leader' : 'follower'
  const members = listOf('m1', 'm2', 'm3')
  const view: MemberView = {
    ...NO_MEMBER,
    name,
    role,
    term: 2,
    leader: 'm1',
    clusterId: 'a',
    members,
  }
  return { view: { ...view, ...changes } }
}

const [m1, m2, m3] = [member('m1'), member('m2'), member('m3')]

describe('findLeader', () => {
  test('prefers the higher term', () => {
    const successor = member('m3', { role: 'leader', term: 3 })

    expect(findLeader([m1, m2, successor])).toBe(successor)
  })

  test('finds none if the highest term has two', () => {
    expect(findLeader([m1, member('m2', { role: 'leader' })])).toBeUndefined()
  })
})

describe('clusterStatus', () => {
  test('lists the members that follow the leader, whatever a proxy does', () => {
    const status = clusterStatus([m1, m2, m3, member('m4', { role: 'proxy', leader: '' })])

    expect(status).toMatchObject({ leader: m1, following: [m1, m2, m3] })
  })

  test('has no leader without members', () => {
    expect(clusterStatus([]).leader).toBeUndefined()
  })

  test('reports a listed member that is not running', () => {
    expect(clusterStatus([m1, m2])).toMatchObject({ missing: listOf('m3') })
  })

  test('reports a member that is still starting', () => {
    const m4 = member('m4', { role: 'joining' })

    expect(clusterStatus([m1, m2, m3, m4])).toMatchObject({ starting: [m4] })
  })

  test.each([
    ['has no leader', member('m3', { leader: '' })],
    ['is in an earlier term', member('m3', { term: 1 })],
    ['is a deposed leader', member('m3', { role: 'leader', leader: 'm3', term: 1 })],
    ['has another cluster ID', member('m3', { clusterId: 'b' })],
    ['was removed', member('m4')],
    [
      'leads a smaller cluster in a higher term',
      member('m3', { role: 'leader', leader: 'm3', term: 9, clusterId: 'b' }),
    ],
    [
      'was restarted with --force-new-cluster',
      member('m3', { role: 'leader', leader: 'm3', term: 9, members: listOf('m3') }),
    ],
  ])('does not count a member that %s', (_, other) => {
    expect(clusterStatus([other, m1, m2])).toMatchObject({
      leader: m1,
      following: [m1, m2],
      notFollowing: [other],
    })
  })

  test('takes identically configured single members for separate clusters', () => {
    const first = member('m1', { members: listOf('m1') })
    const second = { view: { ...first.view } }

    expect(clusterStatus([first, second])).toMatchObject({
      leader: first,
      notFollowing: [second],
    })
  })

  test('does not take a deposed leader for the leader, even if it has more followers', () => {
    const successor = member('m3', { role: 'leader', leader: 'm3', term: 3 })

    expect(clusterStatus([m1, m2, successor]).leader).toBe(successor)
  })
})
