import { fileURLToPath } from 'node:url'
import { Child, type ProcessResult } from './child.ts'

/** The JSON line that `etcdsim serve --json` prints once it is ready. */
export interface ServeInfo {
  readonly control: string
  readonly discovery: string | null
  readonly machines: readonly {
    readonly name: string
    readonly ip: string
    /** The client URL. */
    readonly client: string
  }[]
}

/** A running `etcdsim serve` process. */
export interface ServedWorld extends ServeInfo {
  readonly process: Child
  /** Stops the process with SIGINT. */
  stop(): Promise<ProcessResult>
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url))

/** Starts `etcdsim serve` as a child process and waits until it is ready. */
export async function serve(scenario: string, ...options: string[]): Promise<ServedWorld> {
  const command = [
    '--import',
    'tsx',
    'src/frontends/cli/main.ts',
    'serve',
    scenario,
    '--json',
    '--control',
    '0',
  ]
  const child = new Child([process.execPath, ...command, ...options], { cwd: ROOT })
  await child.waitForOutput('\n')
  const ready: ServeInfo = JSON.parse(child.out.slice(0, child.out.indexOf('\n')))
  return { ...ready, process: child, stop: () => child.stop('SIGINT') }
}

/** Returns the absolute path of a scenario file in this folder. */
export const scenarioPath = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
