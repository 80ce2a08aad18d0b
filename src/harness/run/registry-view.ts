import { days, type SimTime, seconds } from '../../base/time.ts'
import type { TokenView } from '../../etcd/discovery/token-view.ts'
import type { MemberView } from '../../sim/host/member-view.ts'

/** Where and when a token is looked at. */
export interface TokenLook {
  /** Key above all tokens: `/_etcd/registry`. */
  readonly above: string
  readonly token: string
  readonly now: SimTime
  /** By etcd's name: when each machine last put its address under the token. */
  readonly signs: ReadonlyMap<string, SimTime>
}

/** Time to live of an address. Source: etcd v0.4.9, discovery/discovery.go, defaultTTL. */
const TTL_US = days(7)

/** Reads a token out of the discovery service's storage; a token nobody used is empty. */
export function viewToken(storage: MemberView, look: TokenLook): TokenView {
  const { token, above, signs } = look
  const directory = `${above}/${token}`
  const entries = storage.childrenOf(directory).flatMap((key) => {
    const value = storage.valueOf(key)
    if (value === undefined) return []
    // 3.4 writes `name=url` under the member's id, for ever.
    const [, member, sizedUrl] = /^([^=,]+)=([^,]*)/.exec(value) ?? []
    if (member !== undefined && sizedUrl !== undefined) {
      return [{ key, name: member, url: sizedUrl, ttlSeconds: null }]
    }
    const name = key.slice(directory.length + 1)
    return [{ key, name, url: value, ttlSeconds: ttlOf(signs.get(name), look.now) }]
  })
  return {
    token,
    directory,
    size: storage.valueOf(`${directory}/_config/size`) ?? null,
    isFounded: storage.valueOf(`${directory}/_state`) !== undefined,
    entries,
  }
}

function ttlOf(sign: SimTime | undefined, now: SimTime): number | null {
  if (sign === undefined) return null
  return Math.max(0, Math.ceil((sign + TTL_US - now) / seconds(1)))
}
