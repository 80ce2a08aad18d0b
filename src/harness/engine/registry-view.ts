import { days, type SimTime, seconds } from '../../base/time.ts'
import type { TokenView } from '../../etcd/discovery/service/token-view.ts'
import { V3_REGISTRY_ROOT, v3MembersPrefix, v3SizeKey } from '../../etcd/discovery/v3/registry.ts'
import type { MemberView } from '../../sim/host/member-view.ts'

/** Identifies a discovery token and the time at which it is read. */
export interface TokenQuery {
  /** Parent directory of all tokens: `/_etcd/registry`. */
  readonly root: string
  readonly token: string
  readonly now: SimTime
  /** Time of each member's latest registration under the token, by member name. */
  readonly registrationTimes: ReadonlyMap<string, SimTime>
}

/** TTL of a registered peer address. Source: etcd v0.4.9, discovery/discovery.go, defaultTTL. */
const TTL_US = days(7)

/** Reads a token from the discovery service's store. An unused token has no entries. */
export function readDiscoveryToken(storage: MemberView, query: TokenQuery): TokenView {
  const { token, root, registrationTimes } = query
  const directory = `${root}/${token}`
  const entries = sortByCreation(storage, storage.childrenOf(directory)).flatMap((key) => {
    const value = storage.getV2(key)
    if (value === undefined) return []
    // v2 discovery stores `name=url` under the member ID, without a TTL.
    const [, member, peerUrl] = /^([^=,]+)=([^,]*)/.exec(value) ?? []
    if (member !== undefined && peerUrl !== undefined) {
      return [{ key, name: member, url: peerUrl, ttlSeconds: null }]
    }
    const name = key.slice(directory.length + 1)
    return [
      { key, name, url: value, ttlSeconds: remainingTtl(registrationTimes.get(name), query.now) },
    ]
  })
  return {
    token,
    directory,
    size: storage.getV2(`${directory}/_config/size`) ?? null,
    hasState: storage.getV2(`${directory}/_state`) !== undefined,
    entries,
  }
}

const sortByCreation = ({ creationOf }: MemberView, keys: readonly string[]): readonly string[] =>
  keys.toSorted((a, b) => (creationOf?.(a) ?? 0) - (creationOf?.(b) ?? 0))

function remainingTtl(registeredAt: SimTime | undefined, now: SimTime): number | null {
  if (registeredAt === undefined) return null
  return Math.max(0, Math.ceil((registeredAt + TTL_US - now) / seconds(1)))
}

/** Reads a token of v3 discovery from the service's store. */
export function readV3DiscoveryToken(storage: MemberView, token: string): TokenView {
  const values = new Map(storage.storedState?.().keys.map(({ key, value }) => [key, value]))
  const entries = sortByCreation(storage, [...values.keys()]).flatMap((key) => {
    const [, name, url = ''] = /^([^=]*)=([^,]*)/.exec(values.get(key) ?? '') ?? []
    const isRegistration = key.startsWith(`${v3MembersPrefix(token)}/`) && name !== undefined
    return isRegistration ? [{ key, name, url, ttlSeconds: null }] : []
  })
  const size = values.get(v3SizeKey(token)) ?? null
  return { token, directory: `${V3_REGISTRY_ROOT}/${token}`, size, hasState: false, entries }
}
