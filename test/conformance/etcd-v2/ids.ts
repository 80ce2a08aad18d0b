import { addedMemberId, clusterId, foundingMemberId } from '../../../src/etcd/server/ids.ts'

/** Ids as the real server computes them; the schema stands in the file itself. */
export interface IdVectors {
  readonly members: readonly {
    readonly peerURLs: readonly string[]
    readonly token?: string
    readonly addedAtUnixSeconds?: number
    readonly id: string
  }[]
  readonly clusters: readonly { readonly ids: readonly string[]; readonly clusterId: string }[]
}

/** The ids that come out otherwise. */
export function* compareIds({ members, clusters }: IdVectors): Generator<string> {
  for (const { peerURLs, token = '', addedAtUnixSeconds, id } of members) {
    const computed =
      addedAtUnixSeconds === undefined
        ? foundingMemberId(peerURLs, token)
        : addedMemberId(peerURLs, addedAtUnixSeconds)
    if (computed !== id) yield `member ${peerURLs.join(',')}: ${computed}, recorded ${id}`
  }
  for (const { ids, clusterId: recorded } of clusters) {
    const computed = clusterId(ids)
    if (computed !== recorded) yield `cluster ${ids.join(',')}: ${computed}, recorded ${recorded}`
  }
}
