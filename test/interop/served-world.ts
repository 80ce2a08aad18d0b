import { fileURLToPath } from 'node:url'
import { Child, type Ended } from './child.ts'

/** What `etcdsim serve --json` says once it is ready. */
export interface Ready {
  readonly control: string
  readonly discovery: string | null
  readonly machines: readonly {
    readonly name: string
    readonly ip: string
    /** Where its etcd answers clients. */
    readonly client: string
  }[]
}

/** A simulated world behind real ports. */
export interface ServedWorld extends Ready {
  readonly process: Child
  /** Ends it as Ctrl-C does. */
  stop(): Promise<Ended>
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url))

/** Starts `etcdsim serve` as a person would, and waits until it is ready. */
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
  await child.printed('\n')
  const ready: Ready = JSON.parse(child.out.slice(0, child.out.indexOf('\n')))
  return { ...ready, process: child, stop: () => child.stop('SIGINT') }
}

/** A file of this folder, for `serve`. */
export const storyHere = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
