import {
  computeAddedMemberId,
  computeClusterId,
  computeMemberId,
} from '../../../src/etcd/server/ids.ts'

/** Member and cluster IDs computed by real etcd. The fixture file documents its own format. */
export interface IdVectors {
  readonly members: readonly {
    readonly peerURLs: readonly string[]
    readonly token?: string
    readonly addedAtUnixSeconds?: number
    readonly id: string
  }[]
  readonly clusters: readonly { readonly ids: readonly string[]; readonly clusterId: string }[]
}

/** Yields a difference for each ID that the simulator computes differently. */
export function* compareIds({ members, clusters }: IdVectors): Generator<string> {
  for (const { peerURLs, token = '', addedAtUnixSeconds, id } of members) {
    const computed =
      addedAtUnixSeconds === undefined
        ? computeMemberId(peerURLs, token)
        : computeAddedMemberId(peerURLs, addedAtUnixSeconds)
    if (computed !== id) yield `member ${peerURLs.join(',')}: ${computed}, recorded ${id}`
  }
  for (const { ids, clusterId: recorded } of clusters) {
    const computed = computeClusterId(ids)
    if (computed !== recorded) yield `cluster ${ids.join(',')}: ${computed}, recorded ${recorded}`
  }
}
