import { seconds } from '../../../src/base/time.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { Cluster, type Heard, type Member } from './cluster.ts'
import { fill, type How, isSame, type MemberNames, type Names, normalize } from './normal-form.ts'
import type { Expected, Json, Request, Sequence, Step } from './sequence.ts'

interface OpenCall {
  readonly id: string
  readonly heard: Heard
  readonly isRpc: boolean
  /** Messages that were awaited already. */
  taken: number
}

interface Run {
  readonly sequence: Sequence
  readonly cluster: Cluster
  readonly names: Names
  readonly places: ReadonlyMap<string, Member>
  readonly open: Map<string, OpenCall>
  readonly beganUs: number
}

const RPC: Headers = [[':scheme', 'http']]

const bytesOf = (text: string): string => Buffer.from(text, 'utf8').toString('latin1')
const textOf = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8')

/** Plays a sequence against a fresh cluster; each step that differs. */
export function* playSequence(sequence: Sequence): Iterable<string> {
  const run = begin(sequence)
  for (const step of sequence.steps) {
    const why = playStep(run, step)
    if (why !== undefined) yield `step ${step.id} (${step.kind} ${step.say ?? ''}): ${why}`
  }
  for (const what of run.cluster.violations) yield `violated: ${what}`
}

function begin(sequence: Sequence): Run {
  const { members: count = 1, joins = 0, flags = [] } = sequence
  const cluster = new Cluster({ count, joins, flags })
  const [first] = cluster.members
  if (first === undefined) throw new Error('a cluster has members')
  const list = callNow(cluster, first, 'Cluster/MemberList')
  const status = callNow(cluster, first, 'Maintenance/Status')
  const header = list.header as Readonly<Record<string, string>>
  const listed = list.members as readonly { readonly ID: string; readonly name: string }[]
  const leader = listed.find(({ ID }) => ID === status.leader)?.name ?? ''
  const places = new Map<string, Member>()
  let followers = 0
  for (const member of cluster.members) {
    if (count === 1 || member.name === 'j1') places.set(member.name, member)
    else if (member.name === leader) places.set('leader', member)
    else {
      followers += 1
      places.set(`f${followers}`, member)
    }
  }
  const members = new Map<string, MemberNames>()
  for (const [place, { name, peer, client }] of places) {
    const id = listed.find((one) => one.name === name)?.ID ?? ''
    members.set(place, { id, name, peer, client })
  }
  const names: Names = {
    clusterId: header.cluster_id ?? '',
    members,
    leases: [],
    tokens: [],
    term: Number(status.raftTerm),
    index: Number(status.raftIndex),
    isLoose: sequence.looseTerm === true,
    isAlone: count === 1 && joins === 0,
  }
  return { sequence, cluster, names, places, open: new Map(), beganUs: cluster.now }
}

function callNow(cluster: Cluster, member: Member, rpc: string): Readonly<Record<string, unknown>> {
  const asked = { method: 'POST', path: `/etcdserverpb.${rpc}`, headers: RPC, body: '{}' }
  return JSON.parse(cluster.ask(member, asked).body).result
}

function placeOf({ places }: Run, at: string | undefined): Member {
  const found = at === undefined ? [...places.values()][0] : places.get(at)
  if (found === undefined) throw new Error(`nobody is at ${at}`)
  return found
}

function howOf(step: Step): How {
  return {
    isHashExact: step.kind === 'call' && step.exactHash === true,
    isBrief: step.brief === true,
  }
}

function playStep(run: Run, step: Step): string | undefined {
  const { cluster } = run
  switch (step.kind) {
    case 'request':
      return compareAnswer(run, step, step.expect, cluster.ask(...asked(run, step, step.request)))
    case 'repeat': {
      for (let count = 1; count < step.times; count += 1) {
        cluster.ask(...asked(run, step, step.request, count))
      }
      const last = cluster.ask(...asked(run, step, step.request, step.times))
      return compareAnswer(run, step, step.expect, last)
    }
    case 'call': {
      const { heard } = cluster.begin(placeOf(run, step.at), rpcOf(run, step))
      cluster.until(() => heard.end !== 'none')
      const [line = {}] = linesOf(heard.body)
      return compareCall(run, step, step.expect, line)
    }
    case 'open':
      openCall(run, step)
      return undefined
    case 'send': {
      const call = run.open.get(step.name)
      if (call === undefined) return 'nothing is open'
      cluster.send(call.id, bytesOf(fill(JSON.stringify(step.message), run.names)))
      return undefined
    }
    case 'await':
      return awaitMessages(run, step)
    case 'pending': {
      cluster.wait(step.ms * 1000)
      const call = run.open.get(step.name)
      const lines = call === undefined ? [] : linesOf(call.heard.body).slice(call.taken)
      return lines.length === 0 && call?.heard.end === 'none'
        ? undefined
        : `came ${JSON.stringify(lines)}, ${call?.heard.end}`
    }
    default:
      return passTime(run, step)
  }
}

function passTime(
  run: Run,
  step: Extract<
    Step,
    { kind: 'cancel' | 'delay' | 'until' | 'stop' | 'start' | 'restart' | 'join' }
  >,
): undefined {
  const { cluster, open, beganUs } = run
  const founders = cluster.members.filter(({ name }) => name !== 'j1')
  switch (step.kind) {
    case 'cancel':
      cluster.hangUp(open.get(step.name)?.id ?? '')
      return
    case 'delay':
      cluster.wait(step.ms * 1000)
      return
    case 'until':
      cluster.wait(Math.max(0, beganUs + step.ms * 1000 - cluster.now))
      return
    case 'stop':
      cluster.stop(placeOf(run, step.at), step.signal ?? 'SIGKILL')
      return
    case 'start':
      cluster.start(placeOf(run, step.at), founders, 'new')
      cluster.wait(seconds(0.5))
      return
    case 'restart':
      cluster.stop(placeOf(run, step.at), step.signal ?? 'SIGKILL')
      cluster.start(placeOf(run, step.at), founders, 'new')
      cluster.wait(seconds(2))
      return
    case 'join':
      cluster.start(placeOf(run, 'j1'), cluster.members, 'existing')
      cluster.wait(seconds(1))
  }
}

const isTyped = (headers: Readonly<Record<string, string>>): boolean =>
  Object.keys(headers).some((name) => name.toLowerCase() === 'content-type')

function asked(
  run: Run,
  step: Step,
  request: Request,
  count = 1,
): [Member, Parameters<Cluster['ask']>[1]] {
  const { path, body, method = 'POST', headers = {} } = request
  const text =
    body === undefined
      ? ''
      : typeof body === 'string'
        ? body
        : Array.isArray(body)
          ? body.map((one) => JSON.stringify(one)).join('\n')
          : JSON.stringify(body)
  const given = Object.entries(headers).map(([name, value]) => {
    return [name, fill(value, run.names)] as const
  })
  const type = isTyped(headers) ? [] : [['Content-Type', 'application/json'] as const]
  return [
    placeOf(run, step.at),
    {
      method,
      path,
      headers: [...given, ...type],
      body: bytesOf(fill(text, run.names, count)),
    },
  ]
}

type RpcStep = Extract<Step, { kind: 'call' | 'open' }>

function rpcOf(run: Run, { rpc = '', message = {}, headers = {} }: RpcStep) {
  const given = Object.entries(headers).map(([name, value]) => {
    return [name, fill(value, run.names)] as const
  })
  return {
    method: 'POST',
    path: `/etcdserverpb.${rpc}`,
    headers: [...RPC, ...given],
    body: bytesOf(fill(JSON.stringify(message), run.names)),
  }
}

function openCall(run: Run, step: Extract<Step, { kind: 'open' }>): void {
  const { cluster, open } = run
  const isRpc = step.rpc !== undefined
  const [member, request] = isRpc
    ? [placeOf(run, step.at), { ...rpcOf(run, step), isOpen: true }]
    : asked(run, step, step.request ?? { path: '' })
  const { id, heard } = cluster.begin(member, request)
  open.set(step.name, { id, heard, isRpc, taken: 0 })
  cluster.wait(seconds(0.01))
}

const linesOf = (body: string): readonly Json[] =>
  textOf(body)
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line))

function awaitMessages(run: Run, step: Extract<Step, { kind: 'await' }>): string | undefined {
  const call = run.open.get(step.name)
  if (call === undefined) return 'nothing is open'
  const { heard, isRpc } = call
  const lines = () => linesOf(heard.body).slice(call.taken)
  const isComplete = () => heard.end !== 'none' || (!step.end && lines().length >= step.messages)
  run.cluster.until(isComplete, (step.wait_ms ?? 4000) * 1000)
  const all = lines().slice(0, step.messages)
  call.taken += all.length
  const last = all.at(-1)
  const failure = isRpc && isFailure(last) ? last.error : undefined
  const heardMessages = failure === undefined ? all : all.slice(0, -1)
  const messages = heardMessages
    .map((line) => (isRpc ? (line as { result: Json }).result : line))
    .map((line) => normalize(line, run.names, howOf(step)))
    .sort((one, other) => watchIdOf(one) - watchIdOf(other))
  const ended = heard.end !== 'none'
  const grpc =
    failure === undefined ? { code: 0 } : { code: failure.grpc_code, message: failure.message }
  const simulated = { messages, status: heard.status, ended, grpc } as const
  for (const name of ['messages', 'status', 'ended', 'grpc'] as const) {
    const recorded = step.expect[name]
    if (recorded === undefined) continue
    const why = differ(name, (simulated[name] ?? null) as Json, recorded as Json)
    if (why !== undefined) return why
  }
  return undefined
}

const isFailure = (
  line: Json | undefined,
): line is { readonly error: { readonly grpc_code: number; readonly message: string } } =>
  typeof line === 'object' && line !== null && 'error' in line

function watchIdOf(message: Json): number {
  const { result = message } = message as { readonly result?: Json }
  return Number((result as { readonly watch_id?: string }).watch_id ?? 0)
}

function compareCall(run: Run, step: Step, expected: Expected, line: Json): string | undefined {
  if (isFailure(line)) {
    const { grpc_code: code, message } = line.error
    return differ('grpc', { code, message }, (expected.grpc ?? null) as Json)
  }
  const json = normalize((line as { readonly result: Json }).result, run.names, howOf(step))
  return differ('json', json, expected.json ?? null)
}

function compareAnswer(run: Run, step: Step, expected: Expected, heard: Heard): string | undefined {
  if (expected.error !== undefined) return heard.end === 'failed' ? undefined : 'it was answered'
  if (heard.end !== 'whole') return `the answer ended: ${heard.end}`
  const headers = new Map(heard.headers.map(([name, value]) => [name.toLowerCase(), value]))
  const why = differ('status', heard.status ?? null, expected.status ?? null)
  if (why !== undefined) return why
  for (const [name, value] of Object.entries(expected.headers ?? {})) {
    const different = differ(`header ${name}`, headers.get(name) ?? null, value)
    if (different !== undefined) return different
  }
  if (expected.text !== undefined) return differ('text', textOf(heard.body), expected.text)
  if (expected.json === undefined) return undefined
  const json = normalize(JSON.parse(textOf(heard.body)), run.names, howOf(step))
  return differ('json', json, expected.json, step.ordered)
}

function differ(
  what: string,
  simulated: Json,
  recorded: Json,
  isOrdered = false,
): string | undefined {
  if (isSame(simulated, recorded, isOrdered)) return undefined
  return `${what}: ${JSON.stringify(simulated)}, recorded ${JSON.stringify(recorded)}`
}
