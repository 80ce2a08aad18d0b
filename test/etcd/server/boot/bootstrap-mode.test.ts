import { describe, expect, test } from 'vitest'
import {
  foundersOf,
  judgeCluster,
  type UrlsMap,
} from '../../../../src/etcd/server/boot/bootstrap-mode.ts'
import type { Member } from '../../../../src/etcd/server/member.ts'

const url = (host: number, port = 2380) => [`http://10.0.0.${host}:${port}`]
const listOf = (urls: UrlsMap) => foundersOf(urls, 'etcd-cluster')

const running = ['a1', 'b2', 'c3'].map(
  (id, position): Member => ({
    id,
    peerUrls: url(position + 1),
    name: `infra${position + 1}`,
    clientUrls: [],
    isLearner: false,
  }),
)
const found = { clusterId: 'cafe', members: running }

// Source: etcd v3.4.23, membership/cluster.go, ValidateClusterAndAssignIDs; recording 08a.
describe('a member that joins a running cluster', () => {
  test('takes over the id that stands beside its URLs, whatever the others are called', () => {
    const urls = new Map([
      ['mine', url(2)],
      ['x', url(3)],
      ['y', url(1)],
    ])

    expect(judgeCluster('mine', listOf(urls), found)).toEqual({ kind: 'fits', id: 'b2' })
  })

  test('must list as many members as there are', () => {
    const verdict = judgeCluster('mine', listOf(new Map([['mine', url(1)]])), found)

    expect(verdict).toMatchObject({ why: expect.stringMatching(/: member count is unequal$/) })
  })

  test('is told which member it does not list, and what stands last by id in its own list', () => {
    const urls = new Map([
      ['mine', url(1)],
      ['x', url(2)],
      ['y', url(4)],
    ])

    const verdict = judgeCluster('mine', listOf(urls), found)

    expect(listOf(urls).at(-1)?.peerUrls).toEqual(url(2))
    expect(verdict).toMatchObject({
      why: expect.stringContaining(
        'RemovedMemberIDs:[]}: PeerURLs: no match found for existing member ' +
          '(c3, [http://10.0.0.3:2380]), last resolver error ' +
          '(resolved urls: "http://10.0.0.3:2380" != "http://10.0.0.2:2380")',
      ),
    })
  })
})
