import { describe, expect, test } from 'vitest'
import {
  createInitialMembers,
  matchExistingCluster,
  type UrlsMap,
} from '../../../../src/etcd/server/boot/bootstrap-mode.ts'
import type { Member } from '../../../../src/etcd/server/member.ts'

const NO_NAMES = { lookUpAddress: (answer: string) => ({ answer }) }

const url = (host: number, port = 2380) => [`http://10.0.0.${host}:${port}`]
const listOf = (urls: UrlsMap) => createInitialMembers(urls, 'etcd-cluster')

const running = ['a1', 'b2', 'c3'].map(
  (id, position): Member => ({
    id,
    peerUrls: url(position + 1),
    name: `infra${position + 1}`,
    clientUrls: [],
    isLearner: false,
  }),
)
const existing = { clusterId: 'cafe', members: running }

// Source: etcd v3.4.23, membership/cluster.go, ValidateClusterAndAssignIDs; recording 08a.
describe('joining an existing cluster', () => {
  test('takes the ID of the member with the same peer URLs, regardless of names', () => {
    const urls = new Map([
      ['mine', url(2)],
      ['x', url(3)],
      ['y', url(1)],
    ])

    expect(matchExistingCluster('mine', listOf(urls), existing, NO_NAMES)).toEqual({
      kind: 'match',
      id: 'b2',
    })
  })

  test('fails if the member count differs', () => {
    const result = matchExistingCluster(
      'mine',
      listOf(new Map([['mine', url(1)]])),
      existing,
      NO_NAMES,
    )

    expect(result).toMatchObject({ reason: expect.stringMatching(/: member count is unequal$/) })
  })

  test('names the unmatched member and compares it with the last local member by ID', () => {
    const urls = new Map([
      ['mine', url(1)],
      ['x', url(2)],
      ['y', url(4)],
    ])

    const result = matchExistingCluster('mine', listOf(urls), existing, NO_NAMES)

    expect(listOf(urls).at(-1)?.peerUrls).toEqual(url(2))
    expect(result).toMatchObject({
      reason: expect.stringContaining(
        'RemovedMemberIDs:[]}: PeerURLs: no match found for existing member ' +
          '(c3, [http://10.0.0.3:2380]), last resolver error ' +
          '(resolved urls: "http://10.0.0.3:2380" != "http://10.0.0.2:2380")',
      ),
    })
  })
})
