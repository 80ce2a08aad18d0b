import { createHook } from 'node:async_hooks'
import { currentLife, type Life } from './app-context.ts'

const realSetImmediate = setImmediate
const realSetTimeout = setTimeout
const realNow = performance.now.bind(performance)
/** Longest real time that a file or a digest may take, in milliseconds. */
const MAX_MS = 5000

/** How often it is asked for at once whether work is done. */
const TURNS = 50

/** Lets all promises settle that can. */
export const queueRunsDry = (): Promise<void> => new Promise((done) => realSetImmediate(done))

/** Real work that simulated code waits for: files, digests, compression. Virtual time stands still meanwhile. */
interface Job {
  readonly what: string
  readonly isDone: () => boolean
}

/** By asynchronous id. */
const jobs = new Map<number, Job>()

/** The parts of Node's objects that tell whether work is under way. */
interface Resource {
  readonly ondone?: unknown
  readonly buffer?: unknown
  readonly _onImmediate?: unknown
}

const WORK = /^FSREQ|REQ$|(?<!CLIENT)REQUEST$/
const WAYS_OUT = /^(TCPCONNECTWRAP|PIPECONNECTWRAP|UDPWRAP|PROCESSWRAP|GETADDRINFOREQWRAP|WORKER)$/

const watcher = createHook({
  init(id, type, _, resource: Resource) {
    // Promises are most of what begins.
    if (type === 'PROMISE' || type === 'TickObject') return
    const life = currentLife()
    if (life === undefined || life.over.aborted) return
    const what = `${type} on ${life.machine}`
    if (WAYS_OUT.test(type)) refuseWayOut(life, type)
    else if (type === 'Timeout') refuseRealTimer(life)
    else if (type === 'Immediate')
      jobs.set(id, { what, isDone: () => resource._onImmediate === null })
    else if (type === 'ZLIB') jobs.set(id, { what, isDone: () => resource.buffer == null })
    else if (WORK.test(type)) jobs.set(id, { what, isDone: isMadeAtOnce(type, resource) })
  },
  after(id) {
    // One handle compresses many pieces.
    if (jobs.get(id)?.what.startsWith('ZLIB') !== true) jobs.delete(id)
  },
})

/** Random bytes that are made at once look like work, but never call back. */
function isMadeAtOnce(type: string, resource: Resource): () => boolean {
  const isRequest = type.endsWith('REQUEST')
  return () => isRequest && resource.ondone === undefined
}

const WAY_NAMES: Readonly<Record<string, string>> = {
  GETADDRINFOREQWRAP: 'looks up a name',
  PROCESSWRAP: 'starts a process',
  UDPWRAP: 'opens a socket',
  WORKER: 'starts a thread',
}

function refuseWayOut(life: Life, type: string): void {
  const does = WAY_NAMES[type] ?? 'opens a connection'
  life.fail(
    new Error(
      `The code on ${life.machine} leaves the simulation: it ${does}. Inside, it can use fetch and node:http with http:// addresses, and gRPC by world.etcd3().`,
    ),
  )
}

/** A timer that is real although the code is simulated; test frameworks set some to print what code logs. */
function refuseRealTimer(life: Life): void {
  const frames = new Error().stack?.split('\n').slice(1) ?? []
  const setter = frames.find((line) => !/\(?node:|real-io\.[jt]s|etcdsim[\\/]dist/.test(line))
  if (setter === undefined || /[\\/]node_modules[\\/](@?vitest|jest|mocha)/.test(setter)) return
  life.fail(
    new Error(
      `The code on ${life.machine} has set a real timer, ${setter.trim()}: it has kept \`setTimeout\` from before the simulation. Import etcdsim/testing above it.`,
    ),
  )
}

/** @throws When work takes too long to be a file or a digest. */
export async function outsideWork(): Promise<void> {
  if (jobs.size === 0) return
  const since = realNow()
  for (let turn = 0; ; turn += 1) {
    // Most of it is done at once; what takes longer needs the processor itself.
    await (turn < TURNS ? queueRunsDry() : new Promise((done) => realSetTimeout(done, 1)))
    const left = [...jobs].filter(([id, { what, isDone }]) => {
      if (!isDone()) return true
      if (!what.startsWith('ZLIB')) jobs.delete(id)
      return false
    })
    const [first] = left
    if (first === undefined) return
    if (realNow() - since < MAX_MS) continue
    jobs.clear()
    throw new Error(`The code waits for something outside of the simulation: ${first[1].what}.`)
  }
}

type Kind = 'unhandledRejection' | 'uncaughtException'
type Listener = (value: unknown, source: unknown) => void

const KINDS: readonly Kind[] = ['unhandledRejection', 'uncaughtException']
/** Who heard of errors before; a stage at work hears of them first. */
const replaced = new Map<Kind, readonly Listener[]>()
let stages = 0

/**
 * From now on errors that nobody awaits belong to the life they come from, as they would end a real process,
 * and what leaves the simulation is seen.
 */
export function beginWatching(): void {
  stages += 1
  if (stages > 1) return
  watcher.enable()
  for (const kind of KINDS) {
    replaced.set(kind, process.rawListeners(kind) as Listener[])
    process.removeAllListeners(kind)
    process.on(kind as 'uncaughtException', (value: unknown, source: unknown) => {
      const life = currentLife()
      if (life === undefined) passOn(kind, value, source)
      else life.fail(value)
    })
  }
}

/** Ends what `beginWatching` began. */
export function endWatching(): void {
  stages -= 1
  if (stages > 0) return
  watcher.disable()
  jobs.clear()
  for (const kind of KINDS) {
    process.removeAllListeners(kind)
    for (const listener of replaced.get(kind) ?? [])
      process.on(kind as 'uncaughtException', listener)
  }
}

function passOn(kind: Kind, value: unknown, source: unknown): void {
  const listeners = replaced.get(kind) ?? []
  for (const listener of listeners) listener(value, source)
  if (listeners.length > 0) return
  // Without anybody who hears of it, an error ends the process.
  console.error(value)
  process.exit(1)
}
