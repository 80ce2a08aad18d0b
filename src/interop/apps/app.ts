// The runtime for Node applications. node/ redirects an application's sockets, timers, clocks and
// randomness to its simulated process. runtime/ interleaves the processes deterministically with the
// simulation, and network/ carries their connections. This file has the types that a test sees.

import { existsSync, realpathSync, statSync } from 'node:fs'
import { constants } from 'node:os'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  BOOLEAN,
  CHECKED_LATER,
  either,
  FUNCTION,
  listOf,
  OBJECT,
  type OptionRules,
  objectWith,
  oneOf,
  type Rule,
  requireArgument,
  STRING,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { type Duration, requireDuration } from '../../base/text/duration.ts'
import { isolateLoadedLibraries } from './node/libraries.ts'
import { loadEntry } from './node/modules.ts'
import type { AppSpec, Apps, RunningApp } from './runtime/apps.ts'
import { outsideSandbox } from './runtime/context.ts'
import { bindExports } from './runtime/exports.ts'
import type { AppProcess } from './runtime/process.ts'

/**
 * The network, clock and PRNG of a simulated machine, for code that takes its dependencies as
 * arguments.
 */
export interface AppContext {
  /** The standard `fetch`, sending from this machine. */
  readonly fetch: typeof fetch
  /** Resolves after a duration. */
  sleep(duration: Duration): Promise<void>
  /** Returns milliseconds since the Unix epoch on the machine's clock, like `Date.now()`. */
  now(): number
  /** Returns a pseudorandom number in [0, 1), like `Math.random()`. */
  random(): number
  /** Aborted when the application's process exits or is killed. */
  readonly signal: AbortSignal
}

/**
 * Application code: a function, or the path or file URL of an entry module (CommonJS, ESM or
 * TypeScript). A relative path is resolved against the working directory.
 *
 * Each process gets its own instance of an entry module and of everything that the module imports.
 * A function instead shares its variables and imports with the test.
 */
export type App = ((host: string, context: AppContext) => unknown) | string | URL

/** Options shared by `World.runApp` and `World.start`. */
export interface AppOptions {
  /**
   * Additional environment variables. Each process gets a copy of the test's environment with these
   * added.
   */
  readonly env?: Readonly<Record<string, string>>
  /** The arguments after the entry module in `process.argv`. Default: none. */
  readonly args?: readonly string[]
  /**
   * Whether the application starts again after a fault has killed it. The killed process's pending
   * promises never settle. Default: true.
   */
  readonly restarts?: boolean
  /**
   * Outcomes that do not fail the test. `exit`: the application exits by itself, with any code, or
   * keeps crashing under `restartsOnExit`. `no-etcd`: it gets no successful response from etcd,
   * and reaches no other application. Default: none.
   */
  readonly allow?: readonly ('exit' | 'no-etcd')[]
}

/** Options of `World.runApp`. */
export interface RunAppOptions extends AppOptions {
  /**
   * The hosts to run on: names, roles such as `leader` or `followers`, or aliases. `operator` is a
   * host without etcd. Default: the cluster's machines, as members have joined and left.
   */
  readonly on?: string | readonly string[]
  /** The time within which the application must finish. Default: 1 minute. */
  readonly duration?: Duration
}

/** Options of `World.start`. */
export interface ServiceOptions extends AppOptions {
  /**
   * If true, the application restarts one second after it exits or throws, as under a supervisor.
   * It must still start, and must not keep crashing without a fault. Default: false.
   */
  readonly restartsOnExit?: boolean
}

const APP: Rule = {
  expected: 'a function, or the path or file URL of an entry module',
  // Test for `href` instead of using `instanceof`, because under Jest URLs come from two realms.
  accepts: either(FUNCTION, STRING, objectWith({ href: STRING })).accepts,
}
const ENV: Rule = {
  expected: 'an object whose values are strings',
  accepts: (env) =>
    OBJECT.accepts(env) && Object.values(Object(env)).every((value) => Object(value) !== value),
}
const APP_OPTIONS: OptionRules<AppOptions> = {
  env: ENV,
  args: listOf(STRING),
  restarts: BOOLEAN,
  allow: listOf(oneOf('exit', 'no-etcd')),
}
export const RUN_APP_OPTIONS: OptionRules<RunAppOptions> = {
  ...APP_OPTIONS,
  on: either(STRING, listOf(STRING)),
  duration: CHECKED_LATER,
}
export const SERVICE_OPTIONS: OptionRules<ServiceOptions> = {
  ...APP_OPTIONS,
  restartsOnExit: BOOLEAN,
}

/** An application that `World.start` has started. */
export interface Service<Exports = Record<string, unknown>> {
  /** The name of the host that the application runs on. Other hosts can resolve this name. */
  readonly host: string
  /**
   * The lines that the application has written to standard output and standard error, across
   * restarts.
   */
  readonly output: readonly string[]
  /** True while the application has a process, even a paused one. */
  readonly isRunning: boolean
  /**
   * The entry module's exports, or the function's return value, in the current process. Undefined
   * until the module has been evaluated or the function has returned, and after the process has
   * exited. Its functions, methods and getters run in that process, with its clocks and network.
   */
  readonly exports: Exports | undefined
  /**
   * Sends a signal to the application's process, if one is running. Default: SIGTERM. If the process
   * then ends, the application restarts only with `restartsOnExit`.
   */
  kill(signal?: NodeJS.Signals): void
  /** Kills the application permanently: it does not restart, even with `restartsOnExit`. */
  stop(): void
}

/** @throws {SimError} TESTING_ENTRY_NOT_FOUND. */
export function toAppSpec(
  host: string,
  app: App,
  options: ServiceOptions,
  { finishes, origin }: Pick<AppSpec, 'finishes' | 'origin'>,
): AppSpec {
  requireArgument('application', app, APP)
  const { env = {}, args = [], restarts = true, restartsOnExit = false, allow = [] } = options
  // Like Node, convert environment values to strings.
  const variables = Object.entries(env).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, String(value)] as const],
  )
  const common = {
    host,
    env: Object.fromEntries(variables),
    finishes,
    restarts,
    restartsOnExit,
    allow,
    origin,
    isFunction: typeof app === 'function',
    isPoll: false,
  }
  if (typeof app !== 'function') {
    const file = findEntry(app)
    return { ...common, argv: [file, ...args], main: (process) => loadEntry(process, file) }
  }
  const main = async (process: AppProcess) => {
    outsideSandbox(isolateLoadedLibraries)
    return { exports: await app(host, createAppContext(process)) }
  }
  return { ...common, argv: [host, ...args], main }
}

function findEntry(entry: string | URL): string {
  const text = typeof entry === 'string' ? entry : entry.href
  const path = text.startsWith('file:///') ? fileURLToPath(text) : resolve(text)
  if (existsSync(path) && statSync(path).isFile()) return realpathSync(path)
  return throwIssue({
    code: 'TESTING_ENTRY_NOT_FOUND',
    message: `The entry module ${path} does not exist.`,
    hint: "Give its path from the working directory, or write new URL('../src/main.js', import.meta.url).",
  })
}

function createAppContext(process: AppProcess): AppContext {
  return {
    fetch: (input, init) => process.enter(() => fetch(input, init)),
    sleep: (duration) =>
      new Promise((done) =>
        process.enter(() => setTimeout(done, requireDuration(duration, 'duration') / 1000)),
      ),
    now: () => Math.floor(process.wallClock() / 1000),
    random: () => process.random(),
    signal: process.signal,
  }
}

export function createService<Exports>(apps: Apps, app: RunningApp): Service<Exports> {
  return {
    host: app.spec.host,
    output: app.output,
    get isRunning() {
      return app.process !== undefined
    },
    get exports() {
      const { process, returned } = app
      return (process && bindExports(process, returned?.exports)) as Exports | undefined
    },
    kill(signal = 'SIGTERM') {
      requireArgument('signal', signal, oneOf(...Object.keys(constants.signals)))
      apps.signal(app, signal)
    },
    stop: () => apps.stop(app, 'SIGKILL'),
  }
}
