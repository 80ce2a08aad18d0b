import { isDeepStrictEqual } from 'node:util'
import { comparable, fill, type Names, nameUrls, normalHeaders, normalJson } from './normal-form.ts'
import type { Expected, Request, Sequence, Step } from './sequence.ts'
import type { AskedMember, Heard, MemberNeeds } from './target-member.ts'

/** A sequence under way. */
interface Run {
  readonly member: AskedMember
  readonly names: Names
  readonly watches: Map<string, Watch>
}

interface Watch {
  readonly call: Heard
  readonly isSorted: boolean
  /** Lines that were awaited already. */
  taken: number
}

/** Plays a sequence against a fresh member; the first step that differs, or undefined. */
export async function playSequence(
  sequence: Sequence,
  createMember: (needs: MemberNeeds) => AskedMember | Promise<AskedMember>,
): Promise<string | undefined> {
  const watches = sequence.steps.flatMap((step) => (step.kind === 'watch' ? [step.name] : []))
  const flags = sequence.spawnExtra === undefined ? [] : sequence.spawnExtra.split(' ')
  const run = await begin(sequence, await createMember({ watches: [...new Set(watches)], flags }))
  for (const step of sequence.steps) {
    const why = await playStep(run, step)
    if (why !== undefined) return `step ${step.id} (${step.kind}): ${why}`
  }
  return undefined
}

async function begin(sequence: Sequence, member: AskedMember): Promise<Run> {
  const listed = await member.ask({ method: 'GET', path: '/v2/members' })
  const [, first = ''] = /"id":"([0-9a-f]+)"/.exec(listed.body) ?? []
  const keys = await member.ask({ method: 'GET', path: '/v2/keys/' })
  const base = sequence.absoluteIndexes ? 0 : Number(headerIn(keys, 'X-Etcd-Index'))
  const clusterId = headerIn(keys, 'X-Etcd-Cluster-Id')
  const stats = await member.ask({ method: 'GET', path: '/v2/stats/store' })
  const counters = countersIn(stats.body)
  const members = first === '' ? [] : [first]
  const { clientUrl, peerUrl } = member
  const names = { clientUrl, peerUrl, base, clusterId, members, counters }
  return { member, names, watches: new Map() }
}

function headerIn({ head }: Heard, name: string): string {
  return head?.headers.find(([key]) => key === name)?.[1] ?? ''
}

/** `watchers` is absolute. Without a v2 API there are none. */
function countersIn(body: string): Readonly<Record<string, number>> {
  return body.startsWith('{') ? { ...JSON.parse(body), watchers: 0 } : {}
}

async function playStep(run: Run, step: Step): Promise<string | undefined> {
  const { member, watches } = run
  switch (step.kind) {
    case 'request':
      return compareAnswer(run, step.request, step.expect, await ask(run, step.request, 1))
    case 'repeat':
      for (let count = 1; count < step.times; count += 1) await ask(run, step.request, count)
      return compareAnswer(run, step.request, step.expect, await ask(run, step.request, step.times))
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
      const lines = watch === undefined ? [] : linesOf(watch.call).slice(watch.taken)
      return differ('pending', { lines, end: watch?.call.end }, { lines: [], end: 'none' })
    }
    case 'cancel':
      await member.cancel(step.name)
      return undefined
  }
}

function filled(run: Run, request: Request, count: number): Request {
  const { path, body } = request
  const bytes = body === undefined ? {} : { body: fill(body, run.names, count) }
  return { ...request, path: fill(path, run.names, count), ...bytes }
}

async function ask(run: Run, request: Request, count: number): Promise<Heard> {
  return run.member.ask(filled(run, request, count))
}

async function playWatch(
  run: Run,
  step: Extract<Step, { kind: 'watch' }>,
): Promise<string | undefined> {
  const call = await run.member.watch(step.name, filled(run, step.request, 1))
  run.watches.set(step.name, { call, isSorted: isSorted(step.request), taken: 0 })
  return compareHead(run, call, step.expect)
}

async function playAwait(
  run: Run,
  step: Extract<Step, { kind: 'await' }>,
): Promise<string | undefined> {
  const watch = run.watches.get(step.name)
  if (watch === undefined) return `no watch is called ${step.name}`
  await run.member.settle(() => {
    const isEnded = watch.call.end !== 'none' || !step.expect.ended
    return isEnded && linesOf(watch.call).length >= watch.taken + step.expect.events.length
  })
  const lines = linesOf(watch.call).slice(watch.taken, watch.taken + step.lines)
  watch.taken += lines.length
  const how = { nowUs: run.member.nowUs, isSorted: watch.isSorted }
  const events = lines.map((line) =>
    comparable(normalJson(JSON.parse(line), run.names, how), run.names),
  )
  return (
    differ('events', events, comparable(step.expect.events, run.names)) ??
    differ('ended', watch.call.end !== 'none', step.expect.ended)
  )
}

const linesOf = ({ body }: Heard): readonly string[] =>
  textOf(body)
    .split('\n')
    .filter((line) => line !== '')

const textOf = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8')

const isSorted = ({ path }: Request): boolean => /[?&]sorted=true/.test(path)

function compareHead({ names }: Run, { head }: Heard, expected: Expected): string | undefined {
  if (head === null) return 'no answer'
  return (
    differ('status', head.status, expected.status) ??
    differ('headers', normalHeaders(head, names), expected.headers)
  )
}

function compareAnswer(
  run: Run,
  request: Request,
  expected: Expected,
  call: Heard,
): string | undefined {
  if (call.end !== 'whole') return `the answer ended: ${call.end}`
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
    const text = nameUrls(body, names)
    return differ('text', text, expected.text)
  }
  const how = { nowUs: member.nowUs, isSorted: isSorted(request) }
  const json = comparable(normalJson(JSON.parse(body), names, how), names)
  return differ('json', json, comparable(expected.json, names))
}

function differ(what: string, simulated: unknown, recorded: unknown): string | undefined {
  if (isDeepStrictEqual(simulated, recorded)) return undefined
  return `${what}: ${JSON.stringify(simulated)}, recorded ${JSON.stringify(recorded)}`
}
