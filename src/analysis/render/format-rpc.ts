import { textOfBytes } from '../../base/text/utf8.ts'

/** Values longer than this say nothing in a row. */
const LONGEST_VALUE = 30

/** A text that is short enough for a row. */
export const cut = (text: string): string =>
  text.length > LONGEST_VALUE ? `${text.slice(0, LONGEST_VALUE - 1)}…` : text

/** The name of a key or of a lock, in quotes where it could be read as a word of the sentence. */
export const named = (name: string): string =>
  name === '' || name.startsWith('/') ? name : `"${name}"`

/** A message as members and their clients write it in JSON: keys and values in base64. */
interface Json {
  readonly key?: string
  readonly value?: string
  readonly name?: string
  readonly TTL?: string
  readonly kvs?: readonly Json[]
  readonly deleted?: string
  readonly succeeded?: boolean
  readonly success?: readonly { readonly request_put?: Json }[]
  readonly create_request?: Json
}

/** What a call does, and by which method. */
interface RpcDeed {
  readonly deed: string
  /** The same without names, for small pictures. */
  readonly short: string
  readonly value: string
  readonly rpc: string
}

/** Deeds in general. */
const DEEDS: Readonly<Record<string, string>> = {
  Range: 'reads keys',
  Put: 'writes a key',
  DeleteRange: 'deletes keys',
  Txn: 'makes a transaction',
  Compact: 'drops old versions',
  Watch: 'watches keys',
  LeaseGrant: 'takes a lease',
  LeaseKeepAlive: 'renews a lease',
  LeaseRevoke: 'ends a lease',
  Lock: 'asks for the lock',
  Unlock: 'gives the lock back',
  Campaign: 'wants to lead',
  Resign: 'steps down',
  MemberList: 'asks for the members',
  Status: 'asks for the status',
  Alarm: 'asks for alarms',
  Defragment: 'defragments',
}

type Said = readonly [deed: string, value?: string]

/** Deeds with what they are done to. */
const NAMED: Readonly<Record<string, (message: Json) => Said | undefined>> = {
  Put: ({ key, value }) => [`writes ${nameIn(key)}`, textIn(value)],
  Range: ({ key }) => [`reads ${nameIn(key)}`],
  DeleteRange: ({ key }) => [`deletes ${nameIn(key)}`],
  Txn({ success = [] }) {
    const put = success.find((one) => one.request_put !== undefined)?.request_put
    return put && [`writes ${nameIn(put.key)} on a condition`, textIn(put.value)]
  },
  Watch: ({ create_request: asked }) =>
    asked?.key === undefined ? undefined : [`watches ${nameIn(asked.key)}`],
  LeaseGrant: ({ TTL }) => ['takes a lease', `for ${TTL}s`],
  Lock: ({ name }) => [`asks for the lock ${nameIn(name)}`],
  Campaign: ({ name }) => [`wants to lead ${nameIn(name)}`],
}

/** What a client's call of version 3's API does; undefined for any other request. */
export function rpcDeedOf(path: string, body: string): RpcDeed | undefined {
  const [, rpc] = /^\/(?:etcdserver|v3lock|v3election)pb\.\w+\/(\w+)$/.exec(path) ?? []
  if (rpc === undefined) return undefined
  const [line = ''] = body.split('\n', 1)
  const message: Json = line === '' ? {} : JSON.parse(line)
  const short = DEEDS[rpc] ?? `asks for ${rpc}`
  const [deed, value = ''] = NAMED[rpc]?.(message) ?? [short]
  return { deed, short, value, rpc }
}

/** What came of a call of version 3's API: something to tell, or why it has failed. */
export function rpcOutcomeOf(
  rpc: string,
  body: string,
): { readonly isFailure: boolean; readonly text: string } {
  const [line = ''] = body.split('\n', 1)
  const { result = {}, error } = (line === '' ? {} : JSON.parse(line)) as {
    readonly result?: Json
    readonly error?: { readonly message: string }
  }
  if (error !== undefined) {
    return { isFailure: true, text: error.message.replace(/(etcdserver|mvcc): /g, '') }
  }
  const { kvs = [], deleted, succeeded } = result
  if (rpc === 'Range' && kvs.length > 0) {
    return { isFailure: false, text: kvs.length > 1 ? `${kvs.length} keys` : textIn(kvs[0]?.value) }
  }
  // What is false, zero or empty is not said.
  const isNothing = rpc === 'Range' || (rpc === 'DeleteRange' && deleted === undefined)
  if (isNothing) return { isFailure: false, text: 'no such key' }
  return { isFailure: false, text: rpc === 'Txn' && succeeded !== true ? 'refused' : '' }
}

const textIn = (base64 = ''): string =>
  cut(textOfBytes(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0))))

const nameIn = (base64 = ''): string => named(textIn(base64))
