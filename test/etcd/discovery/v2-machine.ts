import { type Micros, seconds } from '../../../src/base/time.ts'
import {
  advanceSized,
  cloneSized,
  isSizedInput,
  SIZED_TIMERS,
  startSized,
} from '../../../src/etcd/discovery/v2-client.ts'
import type { SizedOutcome, SizedTools } from '../../../src/etcd/discovery/v2-outcome.ts'
import type { SizedClient, SizedOptions } from '../../../src/etcd/discovery/v2-request.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { Lab } from './lab.ts'

/** A program that does nothing but sized discovery, and notes what it came to. */
export interface SizedDiscoverer {
  readonly client: SizedClient
  readonly outcomes: SizedOutcome[]
}

/** One answer of a scripted registry. */
export type Scripted =
  | {
      readonly status: number
      readonly body: string
      readonly headers?: Headers
      readonly afterUs?: Micros
    }
  /** `hang`: nothing ever comes; `cut`: the head comes, then the connection ends. */
  | 'drop'
  | 'hang'
  | 'cut'

/** Names in a list of pairs; a value without equals sign cannot be read. */
export function countNames(text: string): number | undefined {
  const pairs = text.split(',').filter((pair) => pair !== '')
  if (pairs.some((pair) => !pair.includes('=http'))) return undefined
  return new Set(pairs.map((pair) => pair.slice(0, pair.indexOf('=')))).size
}

const toolsOf = (system: System): SizedTools => ({
  system,
  say: (level, source, text) => system.log(`${level} | ${source}: ${text}`),
  countNames,
})

export const sizedDiscoverer: Program<SizedDiscoverer, SizedOptions> = {
  name: 'sized-discoverer',
  timers: SIZED_TIMERS,
  start: (system, options) => ({ client: startSized(options, system), outcomes: [] }),
  handle(state, input, system) {
    // The copy goes on in place of the original: a clone that shares anything mutable would show.
    const client = cloneSized(state.client)
    if (state.outcomes.length > 0 || !isSizedInput(client, input)) return
    const outcome = advanceSized(client, input, toolsOf(system))
    Object.assign(state, { client })
    if (outcome !== undefined) state.outcomes.push(outcome)
  },
  clone: ({ client, outcomes }) => ({ client: cloneSized(client), outcomes: [...outcomes] }),
}

/** Gives one scripted answer after the other; hangs when there are none left. */
const scriptedRegistry: Program<Scripted[], readonly Scripted[]> = {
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
      system.respond(input.exchange, { status: 200, headers: [] })
      system.drop(input.exchange)
    } else
      system.answer(input.exchange, { status: next.status, headers: next.headers ?? [] }, next.body)
  },
  clone: (rest) => [...rest],
}

export const REGISTRY = '10.10.10.200'
export const ME = '10.10.10.1'
const TOKEN = '/t/abc'
export const JOINS: SizedOptions = {
  url: `http://${REGISTRY}${TOKEN}`,
  purpose: 'join',
  proxy: '',
  memberId: 'a1',
  registration: 'm1=http://10.10.10.1:2380',
}
export const LOOKS: SizedOptions = {
  ...JOINS,
  purpose: 'get-cluster',
  proxy: '',
  memberId: '',
  registration: '',
}

const json = (status: number, value: unknown, index = 0): Scripted => ({
  status,
  body: JSON.stringify(value),
  headers: [['X-Etcd-Index', String(index)]],
})

/** The size, as step 1 and 5 ask for it. */
export const size = (value: string) => json(200, { node: { key: `${TOKEN}/_config/size`, value } })

/** A listing of `id=value` by created index, as steps 2 and 6 ask for it. */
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

/** One registration: the answer to the own one, or an event of a wait. */
export const entry = (id: string, value: string, index: number) =>
  json(201, {
    node: { key: `${TOKEN}/${id}`, value, createdIndex: index, modifiedIndex: index },
  })

/** An error of the registry. */
export const refused = (status: number, errorCode: number, message: string) =>
  json(status, { errorCode, message, cause: TOKEN, index: 7 })

/** Runs one machine against a script. */
export function discover(
  script: readonly Scripted[],
  options: SizedOptions = JOINS,
  untilUs: Micros = seconds(100),
) {
  const lab = new Lab()
  lab.names.set('registry.example', REGISTRY)
  lab.start(REGISTRY, scriptedRegistry, script)
  const state = lab.start(ME, sizedDiscoverer, options)
  lab.run(untilUs)
  return {
    outcome: state.outcomes[0],
    asked: lab.wire.map(({ request }) => `${request.method} ${request.path}`),
    atSeconds: lab.wire.map(({ t }) => Math.floor(t / seconds(1))),
    lines: lab.lines(ME),
    wire: lab.wire,
    lab,
  }
}
