import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { Cluster, type Member, type ReceivedResponse } from './cluster.ts'
import {
  fillPlaceholders,
  isEquivalent,
  type MemberIdentity,
  type NormalizeOptions,
  normalize,
  type Placeholders,
  withoutForm,
} from './normal-form.ts'
import type { Expected, Json, Request, Sequence, Step } from './sequence.ts'

interface OpenCall {
  readonly id: string
  readonly response: ReceivedResponse
  readonly isRpc: boolean
  /** The number of messages that earlier `await` steps consumed. */
  consumed: number
}

interface Run {
  readonly sequence: Sequence
  readonly cluster: Cluster
  readonly names: Placeholders
  readonly membersByRole: ReadonlyMap<string, Member>
  readonly open: Map<string, OpenCall>
  readonly startUs: number
}

const RPC: Headers = [[':scheme', 'http']]

const bytesOf = (text: string): string => Buffer.from(text, 'utf8').toString('latin1')
const textOf = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8')

/** Replays a sequence against a new cluster and yields each difference and invariant violation. */
export function* playSequence(
  sequence: Sequence,
  etcdVersion: EtcdVersion = '3.4',
): Iterable<string> {
  const run = begin(sequence, etcdVersion)
  for (const step of sequence.steps) {
    const difference = playStep(run, step)
    if (difference !== undefined)
      yield `step ${step.id} (${step.kind} ${step.say ?? ''}): ${difference}`
  }
  for (const violation of run.cluster.violations) yield `invariant violated: ${violation}`
}

function begin(sequence: Sequence, etcdVersion: EtcdVersion): Run {
  const { members: count = 1, joins = 0, flags = [] } = sequence
  const cluster = new Cluster({ count, joins, flags, etcdVersion })
  const [first] = cluster.members
  if (first === undefined) throw new Error('the cluster has no members')
  const list = callNow(cluster, first, 'Cluster/MemberList')
  const status = callNow(cluster, first, 'Maintenance/Status')
  const header = list.header as Readonly<Record<string, string>>
  const listed = list.members as readonly { readonly ID: string; readonly name: string }[]
  const leader = listed.find(({ ID }) => ID === status.leader)?.name ?? ''
  const membersByRole = new Map<string, Member>()
  let followers = 0
  for (const member of cluster.members) {
    if (count === 1 || member.name === 'j1') membersByRole.set(member.name, member)
    else if (member.name === leader) membersByRole.set('leader', member)
    else {
      followers += 1
      membersByRole.set(`f${followers}`, member)
    }
  }
  const members = new Map<string, MemberIdentity>()
  for (const [role, { name, peer, client }] of membersByRole) {
    const id = listed.find((item) => item.name === name)?.ID ?? ''
    members.set(role, { id, name, peer, client })
  }
  const names: Placeholders = {
    clusterId: header.cluster_id ?? '',
    members,
    leases: [],
    tokens: [],
    term: Number(status.raftTerm),
    index: Number(status.raftIndex),
    ignoresTerm: sequence.looseTerm === true,
    isSingleMember: count === 1 && joins === 0,
  }
  return { sequence, cluster, names, membersByRole, open: new Map(), startUs: cluster.now }
}

function callNow(cluster: Cluster, member: Member, rpc: string): Readonly<Record<string, unknown>> {
  const request = { method: 'POST', path: `/etcdserverpb.${rpc}`, headers: RPC, body: '{}' }
  return JSON.parse(cluster.request(member, request).body).result
}

function findMember({ membersByRole }: Run, at: string | undefined): Member {
  const found = at === undefined ? [...membersByRole.values()][0] : membersByRole.get(at)
  if (found === undefined) throw new Error(`unknown member ${at}`)
  return found
}

function normalizeOptions(step: Step): NormalizeOptions {
  return {
    isHashExact: step.kind === 'call' && step.exactHash === true,
    isBrief: step.brief === true,
  }
}

function playStep(run: Run, step: Step): string | undefined {
  const { cluster } = run
  switch (step.kind) {
    case 'request':
      return compareResponse(
        run,
        step,
        step.expect,
        cluster.request(...buildRequest(run, step, step.request)),
      )
    case 'repeat': {
      for (let count = 1; count < step.times; count += 1) {
        cluster.request(...buildRequest(run, step, step.request, count))
      }
      const last = cluster.request(...buildRequest(run, step, step.request, step.times))
      return compareResponse(run, step, step.expect, last)
    }
    case 'call': {
      const { response } = cluster.begin(findMember(run, step.at), buildRpc(run, step))
      cluster.until(() => response.end !== 'none')
      const [line = {}] = linesOf(response.body)
      return compareCall(run, step, step.expect, line)
    }
    case 'open':
      openCall(run, step)
      return undefined
    case 'send': {
      const call = run.open.get(step.name)
      if (call === undefined) return `no open stream is named ${step.name}`
      cluster.send(call.id, bytesOf(fillPlaceholders(JSON.stringify(step.message), run.names)))
      return undefined
    }
    case 'await':
      return awaitMessages(run, step)
    case 'pending': {
      cluster.wait(step.ms * 1000)
      const call = run.open.get(step.name)
      const lines = call === undefined ? [] : linesOf(call.response.body).slice(call.consumed)
      return lines.length === 0 && call?.response.end === 'none'
        ? undefined
        : `expected a pending stream, but received ${JSON.stringify(lines)}, ${call?.response.end}`
    }
    default:
      return playControlStep(run, step)
  }
}

function playControlStep(
  run: Run,
  step: Extract<
    Step,
    { kind: 'cancel' | 'delay' | 'until' | 'stop' | 'start' | 'restart' | 'join' }
  >,
): undefined {
  const { cluster, open, startUs } = run
  const initialMembers = cluster.members.filter(({ name }) => name !== 'j1')
  switch (step.kind) {
    case 'cancel':
      cluster.disconnect(open.get(step.name)?.id ?? '')
      return
    case 'delay':
      cluster.wait(step.ms * 1000)
      return
    case 'until':
      cluster.wait(Math.max(0, startUs + step.ms * 1000 - cluster.now))
      return
    case 'stop':
      cluster.stop(findMember(run, step.at), step.signal ?? 'SIGKILL')
      return
    case 'start':
      cluster.start(findMember(run, step.at), initialMembers, 'new')
      cluster.wait(seconds(0.5))
      return
    case 'restart':
      cluster.stop(findMember(run, step.at), step.signal ?? 'SIGKILL')
      cluster.start(findMember(run, step.at), initialMembers, 'new')
      cluster.wait(seconds(2))
      return
    case 'join':
      cluster.start(findMember(run, 'j1'), cluster.members, 'existing')
      cluster.wait(seconds(1))
  }
}

const hasContentType = (headers: Readonly<Record<string, string>>): boolean =>
  Object.keys(headers).some((name) => name.toLowerCase() === 'content-type')

function buildRequest(
  run: Run,
  step: Step,
  request: Request,
  count = 1,
): [Member, Parameters<Cluster['request']>[1]] {
  const { path, body, method = 'POST', headers = {} } = request
  const text =
    body === undefined
      ? ''
      : typeof body === 'string'
        ? body
        : Array.isArray(body)
          ? body.map((item) => JSON.stringify(item)).join('\n')
          : JSON.stringify(body)
  const given = Object.entries(headers).map(([name, value]) => {
    return [name, fillPlaceholders(value, run.names)] as const
  })
  const type = hasContentType(headers) ? [] : [['Content-Type', 'application/json'] as const]
  return [
    findMember(run, step.at),
    {
      method,
      path,
      headers: [...given, ...type],
      body: bytesOf(fillPlaceholders(text, run.names, count)),
    },
  ]
}

type RpcStep = Extract<Step, { kind: 'call' | 'open' }>

function buildRpc(run: Run, { rpc = '', message = {}, headers = {} }: RpcStep) {
  const given = Object.entries(headers).map(([name, value]) => {
    return [name, fillPlaceholders(value, run.names)] as const
  })
  return {
    method: 'POST',
    path: `/etcdserverpb.${rpc}`,
    headers: [...RPC, ...given],
    body: bytesOf(fillPlaceholders(JSON.stringify(message), run.names)),
  }
}

function openCall(run: Run, step: Extract<Step, { kind: 'open' }>): void {
  const { cluster, open } = run
  const isRpc = step.rpc !== undefined
  const [member, request] = isRpc
    ? [findMember(run, step.at), { ...buildRpc(run, step), isOpen: true }]
    : buildRequest(run, step, step.request ?? { path: '' })
  const { id, response } = cluster.begin(member, request)
  open.set(step.name, { id, response, isRpc, consumed: 0 })
  cluster.wait(seconds(0.01))
}

const linesOf = (body: string): readonly Json[] =>
  textOf(body)
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line))

function awaitMessages(run: Run, step: Extract<Step, { kind: 'await' }>): string | undefined {
  const call = run.open.get(step.name)
  if (call === undefined) return `no open stream is named ${step.name}`
  const { response, isRpc } = call
  const lines = () => linesOf(response.body).slice(call.consumed)
  const isComplete = () => response.end !== 'none' || (!step.end && lines().length >= step.messages)
  run.cluster.until(isComplete, (step.wait_ms ?? 4000) * 1000)
  const all = lines().slice(0, step.messages)
  call.consumed += all.length
  const last = all.at(-1)
  const failure = isRpc && isFailure(last) ? last.error : undefined
  const results = failure === undefined ? all : all.slice(0, -1)
  const messages = results
    .map((line) => (isRpc ? (line as { result: Json }).result : line))
    .map((line) => normalize(line, run.names, normalizeOptions(step)))
    .sort((a, b) => watchIdOf(a) - watchIdOf(b))
  const ended = response.end !== 'none'
  const grpc =
    failure === undefined ? { code: 0 } : { code: failure.grpc_code, message: failure.message }
  const simulated = { messages, status: response.status, ended, grpc } as const
  for (const name of ['messages', 'status', 'ended', 'grpc'] as const) {
    const recorded = step.expect[name]
    if (recorded === undefined) continue
    const difference = differ(run, name, (simulated[name] ?? null) as Json, recorded as Json)
    if (difference !== undefined) return difference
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
    return differ(run, 'grpc', { code, message }, (expected.grpc ?? null) as Json)
  }
  const json = normalize(
    (line as { readonly result: Json }).result,
    run.names,
    normalizeOptions(step),
  )
  // The recording client had the messages of 3.4, so it did not see this field.
  const { hash_revision: _, ...known } = json as Readonly<Record<string, Json>>
  return differ(run, 'json', known, expected.json ?? null)
}

function compareResponse(
  run: Run,
  step: Step,
  expected: Expected,
  response: ReceivedResponse,
): string | undefined {
  if (expected.error !== undefined)
    return response.end === 'failed' ? undefined : 'expected a failure, but received a response'
  if (response.end !== 'whole') return `incomplete response (end: ${response.end})`
  const headers = new Map(response.headers.map(([name, value]) => [name.toLowerCase(), value]))
  const difference = differ(run, 'status', response.status ?? null, expected.status ?? null)
  if (difference !== undefined) return difference
  for (const [name, value] of Object.entries(expected.headers ?? {})) {
    const different = differ(run, `header ${name}`, headers.get(name) ?? null, value)
    if (different !== undefined) return different
  }
  if (expected.text !== undefined) return differ(run, 'text', textOf(response.body), expected.text)
  if (expected.json === undefined) return undefined
  const json = normalize(JSON.parse(textOf(response.body)), run.names, normalizeOptions(step))
  return differ(run, 'json', json, expected.json, step.ordered)
}

function differ(
  { cluster }: Run,
  label: string,
  simulated: Json,
  recorded: Json,
  isOrdered = false,
): string | undefined {
  const prepare = cluster.etcdVersion === '3.4' ? (value: Json) => value : withoutForm
  if (isEquivalent(prepare(simulated), prepare(recorded), isOrdered)) return undefined
  return `${label}: ${JSON.stringify(simulated)}, recorded ${JSON.stringify(recorded)}`
}
