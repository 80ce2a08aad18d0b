import { differ } from '../differ.ts'
import {
  fillPlaceholders,
  normalizeHeaders,
  normalizeJson,
  normalizeUrls,
  type Placeholders,
  toComparable,
} from './normal-form.ts'
import type { Expected, Request, Sequence, Step } from './sequence.ts'
import type { ReceivedResponse, TargetMember, TargetOptions } from './target-member.ts'

/** The state of a sequence being replayed. */
interface Run {
  readonly member: TargetMember
  readonly names: Placeholders
  readonly watches: Map<string, Watch>
}

interface Watch {
  readonly call: ReceivedResponse
  readonly isSorted: boolean
  /** The number of response lines that earlier `await` steps consumed. */
  consumed: number
}

/** Replays a sequence against a new member and returns the first difference, if any. */
export async function playSequence(
  sequence: Sequence,
  createMember: (options: TargetOptions) => TargetMember | Promise<TargetMember>,
): Promise<string | undefined> {
  const watches = sequence.steps.flatMap((step) => (step.kind === 'watch' ? [step.name] : []))
  const flags = sequence.spawnExtra === undefined ? [] : sequence.spawnExtra.split(' ')
  const run = await begin(sequence, await createMember({ watches: [...new Set(watches)], flags }))
  for (const step of sequence.steps) {
    const difference = await playStep(run, step)
    if (difference !== undefined) return `step ${step.id} (${step.kind}): ${difference}`
  }
  return undefined
}

async function begin(sequence: Sequence, member: TargetMember): Promise<Run> {
  const listed = await member.request({ method: 'GET', path: '/v2/members' })
  const [, first = ''] = /"id":"([0-9a-f]+)"/.exec(listed.body) ?? []
  const keys = await member.request({ method: 'GET', path: '/v2/keys/' })
  const base = sequence.absoluteIndexes ? 0 : Number(findHeader(keys, 'X-Etcd-Index'))
  const clusterId = findHeader(keys, 'X-Etcd-Cluster-Id')
  const stats = await member.request({ method: 'GET', path: '/v2/stats/store' })
  const counters = parseCounters(stats.body)
  const members = first === '' ? [] : [first]
  const { clientUrl, peerUrl } = member
  const names = { clientUrl, peerUrl, base, clusterId, members, counters }
  return { member, names, watches: new Map() }
}

function findHeader({ head }: ReceivedResponse, name: string): string {
  return head?.headers.find(([key]) => key === name)?.[1] ?? ''
}

/**
 * Parses the baseline store statistics. `watchers` is compared as an absolute value. Returns no
 * counters if the v2 API is disabled.
 */
function parseCounters(body: string): Readonly<Record<string, number>> {
  return body.startsWith('{') ? { ...JSON.parse(body), watchers: 0 } : {}
}

async function playStep(run: Run, step: Step): Promise<string | undefined> {
  const { member, watches } = run
  switch (step.kind) {
    case 'request':
      return compareResponse(
        run,
        step.request,
        step.expect,
        await sendRequest(run, step.request, 1),
      )
    case 'repeat':
      for (let count = 1; count < step.times; count += 1)
        await sendRequest(run, step.request, count)
      return compareResponse(
        run,
        step.request,
        step.expect,
        await sendRequest(run, step.request, step.times),
      )
    case 'delay':
      await member.wait(step.ms * 1000)
      return undefined
    case 'watch':
      return playWatch(run, step)
    case 'await':
      return playAwait(run, step)
    case 'pending': {
      await member.wait(step.ms * 1000)
      const watch = watches.get(step.name)
      const lines = watch === undefined ? [] : linesOf(watch.call).slice(watch.consumed)
      return differ('pending', { lines, end: watch?.call.end }, { lines: [], end: 'none' })
    }
    case 'cancel':
      await member.cancel(step.name)
      return undefined
  }
}

function fillRequest(run: Run, request: Request, count: number): Request {
  const { path, body } = request
  const bytes = body === undefined ? {} : { body: fillPlaceholders(body, run.names, count) }
  return { ...request, path: fillPlaceholders(path, run.names, count), ...bytes }
}

async function sendRequest(run: Run, request: Request, count: number): Promise<ReceivedResponse> {
  return run.member.request(fillRequest(run, request, count))
}

async function playWatch(
  run: Run,
  step: Extract<Step, { kind: 'watch' }>,
): Promise<string | undefined> {
  const call = await run.member.watch(step.name, fillRequest(run, step.request, 1))
  run.watches.set(step.name, { call, isSorted: isSorted(step.request), consumed: 0 })
  return compareHead(run, call, step.expect)
}

async function playAwait(
  run: Run,
  step: Extract<Step, { kind: 'await' }>,
): Promise<string | undefined> {
  const watch = run.watches.get(step.name)
  if (watch === undefined) return `unknown watch ${step.name}`
  await run.member.settle(() => {
    const isEnded = watch.call.end !== 'none' || !step.expect.ended
    return isEnded && linesOf(watch.call).length >= watch.consumed + step.expect.events.length
  })
  const lines = linesOf(watch.call).slice(watch.consumed, watch.consumed + step.lines)
  watch.consumed += lines.length
  const options = { nowUs: run.member.nowUs, isSorted: watch.isSorted }
  const events = lines.map((line) =>
    toComparable(normalizeJson(JSON.parse(line), run.names, options), run.names),
  )
  return (
    differ('events', events, toComparable(step.expect.events, run.names)) ??
    differ('ended', watch.call.end !== 'none', step.expect.ended)
  )
}

const linesOf = ({ body }: ReceivedResponse): readonly string[] =>
  textOf(body)
    .split('\n')
    .filter((line) => line !== '')

const textOf = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8')

const isSorted = ({ path }: Request): boolean => /[?&]sorted=true/.test(path)

function compareHead(
  { names }: Run,
  { head }: ReceivedResponse,
  expected: Expected,
): string | undefined {
  if (head === null) return 'no response'
  return (
    differ('status', head.status, expected.status) ??
    differ('headers', normalizeHeaders(head, names), expected.headers)
  )
}

function compareResponse(
  run: Run,
  request: Request,
  expected: Expected,
  call: ReceivedResponse,
): string | undefined {
  if (call.end !== 'whole') return `incomplete response (end: ${call.end})`
  return compareHead(run, call, expected) ?? compareBody(run, request, expected, textOf(call.body))
}

function compareBody(
  { member, names }: Run,
  request: Request,
  expected: Expected,
  body: string,
): string | undefined {
  if (expected.newline !== undefined && expected.newline !== body.endsWith('\n')) {
    return differ('newline', !expected.newline, expected.newline)
  }
  if (expected.empty) return differ('body', body, '')
  if (expected.text !== undefined) {
    const text = normalizeUrls(body, names)
    return differ('text', text, expected.text)
  }
  const options = { nowUs: member.nowUs, isSorted: isSorted(request) }
  const json = toComparable(normalizeJson(JSON.parse(body), names, options), names)
  return differ('json', json, toComparable(expected.json, names))
}
