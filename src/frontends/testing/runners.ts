// Finds the running tests of Vitest and Jest, without importing either.

/** The parts of a file, a suite or a test that Vitest reveals in its worker. */
interface VitestTask {
  readonly type?: string
  readonly name: string
  readonly concurrent?: boolean
  /** Absent at the top level of a file. */
  readonly suite?: VitestTask
  readonly file?: VitestTask
  readonly tasks?: readonly VitestTask[]
  readonly result?: {
    readonly state: string
    readonly startTime?: number
    readonly duration?: number
    readonly hooks?: { readonly beforeAll?: string; readonly afterAll?: string }
  }
  readonly context?: { onTestFinished?(listener: () => void): void }
}

interface VitestWorker {
  readonly filepath?: string
  readonly current?: VitestTask
}

/**
 * Returns the file of the calling code, and the tests to which that code can belong: none outside a
 * test, and all that are running in a concurrent one, since Vitest does not reveal which is calling.
 * Returns undefined under another runner.
 */
export function findVitestCaller() {
  const worker: VitestWorker | undefined = Reflect.get(globalThis, '__vitest_worker__')
  if (worker === undefined) return undefined
  const { filepath, current } = worker
  const file = current?.file
  return { filepath, tests: listRunningTests(file), mayBeSuiteHook: runsSuiteHook(file) }
}

function runsSuiteHook(task: VitestTask | undefined): boolean {
  // Vitest leaves a hook that has thrown in the state `run`, so ignore suites that have ended.
  if (task?.result === undefined || task.result.duration !== undefined) return false
  const { beforeAll, afterAll } = task.result.hooks ?? {}
  return beforeAll === 'run' || afterAll === 'run' || task.tasks?.some(runsSuiteHook) === true
}

function listRunningTests(task: VitestTask | undefined): readonly VitestTask[] {
  if (task?.type !== 'test') return task?.tasks?.flatMap(listRunningTests) ?? []
  // The state changes too early: at a soft assertion, and before the hooks that follow the test.
  return task.result?.startTime !== undefined && task.result.duration === undefined ? [task] : []
}

/** Returns the titles of a test's suites, outermost first, and its own. */
export const listTitles = ({ suite, name }: VitestTask): readonly string[] =>
  suite ? [...listTitles(suite), name] : [name]

interface JestState {
  readonly testPath?: string
  readonly currentTestName?: string
  readonly currentConcurrentTestName?: () => string | undefined
}

/** Returns the state of Jest's `expect`, or undefined under another runner. */
export const findJestState = (): JestState | undefined =>
  'JEST_WORKER_ID' in process.env
    ? Reflect.get(globalThis, Symbol.for('$$jest-matchers-object'))?.state
    : undefined

/** Returns the errors with which Jest will fail the current file at its end, or undefined under another runner. */
export function findJestFileErrors(): Error[] | undefined {
  const keys = Object.getOwnPropertySymbols(globalThis)
  const key = keys.find(({ description }) => description === 'JEST_STATE_SYMBOL')
  return key && Reflect.get(globalThis, key)?.unhandledErrors
}
