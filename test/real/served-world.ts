import { fileURLToPath } from 'node:url'
import type { ServedCluster } from '../../src/node.ts'
import { Child, type ProcessResult } from './child.ts'

/** The JSON line that `etcdsim serve --json` prints once it is ready. */
type ServeInfo = Pick<
  ServedCluster,
  'endpoints' | 'machines' | 'control' | 'discovery' | 'certificate'
>

/** A running `etcdsim serve` process. */
export interface ServedWorld extends ServeInfo {
  readonly process: Child
  /** Stops the process with SIGINT. */
  stop(): Promise<ProcessResult>
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url))

/** Runs the `etcdsim` command as `npm start` does. */
export function startCli(...args: string[]): Child {
  return new Child([process.execPath, 'scripts/start.js', ...args], {
    cwd: ROOT,
  })
}

/**
 * Starts `etcdsim serve` as a child process and waits until it is ready. It takes free ports unless
 * the arguments have `--ip-prefix`.
 */
export async function serve(...args: string[]): Promise<ServedWorld> {
  const ports = args.includes('--ip-prefix') ? ['--control', '0'] : ['--port', '0']
  const child = startCli('serve', '--json', ...ports, ...args)
  await child.waitForOutput('\n')
  const ready: ServeInfo = JSON.parse(child.out.slice(0, child.out.indexOf('\n')))
  return { ...ready, process: child, stop: () => child.stop('SIGINT') }
}

/** Returns the absolute path of a scenario file in this folder. */
export const scenarioPath = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
