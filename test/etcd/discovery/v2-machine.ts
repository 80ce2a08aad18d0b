import { type Micros, seconds } from '../../../src/base/time.ts'
import type {
  V2DiscoveryClient,
  V2DiscoveryContext,
  V2DiscoveryOptions,
  V2DiscoveryOutcome,
} from '../../../src/etcd/discovery/v2/client.ts'
import {
  advanceV2Discovery,
  cloneV2Discovery,
  isV2DiscoveryInput,
  startV2Discovery,
  V2_DISCOVERY_TIMERS,
} from '../../../src/etcd/discovery/v2/client.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'

/** State of a test program that only runs v2 discovery and records its outcome. */
export interface V2Discoverer {
  readonly client: V2DiscoveryClient
  readonly outcomes: V2DiscoveryOutcome[]
}

/** One response of the scripted discovery service. */
export type ScriptedResponse =
  | {
      readonly status: number
      readonly body: string
      readonly headers?: Headers
      readonly afterUs?: Micros
    }
  /** `drop` resets the connection, `hang` never responds, and `cut` resets it after the headers. */
  | 'drop'
  | 'hang'
  | 'cut'

/** Counts the distinct names in `name=url` pairs. Returns undefined if a pair is malformed. */
export function countNames(text: string): number | undefined {
  const pairs = text.split(',').filter((pair) => pair !== '')
  if (pairs.some((pair) => !pair.includes('=http'))) return undefined
  return new Set(pairs.map((pair) => pair.slice(0, pair.indexOf('=')))).size
}

const createContext = (system: System): V2DiscoveryContext => ({
  system,
  log: ({ capnslog = [] }) => {
    for (const [level, source, text] of capnslog) system.log(`${level} | ${source}: ${text}`)
  },
  countNames,
})

export const v2Discoverer: Program<V2Discoverer, V2DiscoveryOptions> = {
  name: 'v2-discoverer',
  timers: V2_DISCOVERY_TIMERS,
  start: (system, options) => ({ client: startV2Discovery(options, system), outcomes: [] }),
  handle(state, input, system) {
    // Continue with a clone on every input, so that every test also exercises cloning.
    const client = cloneV2Discovery(state.client)
    if (state.outcomes.length > 0 || !isV2DiscoveryInput(client, input)) return
    const outcome = advanceV2Discovery(client, input, createContext(system))
    Object.assign(state, { client })
    if (outcome !== undefined) state.outcomes.push(outcome)
  },
  clone: ({ client, outcomes }) => ({ client: cloneV2Discovery(client), outcomes: [...outcomes] }),
}

/** Sends the scripted responses in order, and hangs once they run out. */
const scriptedRegistry: Program<ScriptedResponse[], readonly ScriptedResponse[]> = {
  name: 'scripted-registry',
  timers: ['late'],
  start(system, script) {
    system.listen(80)
    return [...script]
  },
  handle(rest, input, system) {
    if (input.kind !== 'request') return
    const next = rest.shift() ?? 'hang'
    if (next === 'hang') return
    if (next === 'drop') system.drop(input.exchange)
    else if (next === 'cut') {
      system.writeHead(input.exchange, { status: 200, headers: [] })
      system.drop(input.exchange)
    } else
      system.sendResponse(
        input.exchange,
        { status: next.status, headers: next.headers ?? [] },
        next.body,
      )
  },
  clone: (rest) => [...rest],
}

export const REGISTRY_IP = '10.10.10.200'
export const CLIENT_IP = '10.10.10.1'
const TOKEN = '/t/abc'
export const MEMBER_OPTIONS: V2DiscoveryOptions = {
  url: `http://${REGISTRY_IP}${TOKEN}`,
  purpose: 'join',
  proxy: '',
  name: 'm1',
  memberId: 'a1',
  registration: 'm1=http://10.10.10.1:2380',
}
export const PROXY_OPTIONS: V2DiscoveryOptions = {
  ...MEMBER_OPTIONS,
  purpose: 'get-cluster',
  proxy: '',
  memberId: '',
  registration: '',
}

const json = (status: number, value: unknown, index = 0): ScriptedResponse => ({
  status,
  body: JSON.stringify(value),
  headers: [['X-Etcd-Index', String(index)]],
})

/** The response to a size request. */
export const size = (value: string) => json(200, { node: { key: `${TOKEN}/_config/size`, value } })

/** The response to a listing of the token's directory. */
export const list = (
  entries: readonly (readonly [id: string, value: string, createdIndex: number])[],
  index = 9,
) => {
  const nodes = entries.map(([id, value, createdIndex]) => ({
    key: `${TOKEN}/${id}`,
    value,
    createdIndex,
    modifiedIndex: createdIndex,
  }))
  return json(200, { node: { key: TOKEN, dir: true, nodes } }, index)
}

/** A single registration: the response to registering, or a watch event. */
export const entry = (id: string, value: string, index: number) =>
  json(201, {
    node: { key: `${TOKEN}/${id}`, value, createdIndex: index, modifiedIndex: index },
  })

export const errorResponse = (status: number, errorCode: number, message: string) =>
  json(status, { errorCode, message, cause: TOKEN, index: 7 })

/** Runs v2 discovery on one machine against scripted responses. */
export function discover(
  script: readonly ScriptedResponse[],
  options: V2DiscoveryOptions = MEMBER_OPTIONS,
  untilUs: Micros = seconds(100),
) {
  const lab = new Lab()
  lab.names.set('registry.example', REGISTRY_IP)
  lab.start(REGISTRY_IP, scriptedRegistry, script)
  const state = lab.start(CLIENT_IP, v2Discoverer, options)
  lab.run(untilUs)
  return {
    outcome: state.outcomes[0],
    requests: lab.wire.map(({ request }) => `${request.method} ${request.path}`),
    atSeconds: lab.wire.map(({ t }) => Math.floor(t / seconds(1))),
    lines: lab.lines(CLIENT_IP),
    wire: lab.wire,
    lab,
  }
}
