import { expect } from 'vitest'
import { type Run, runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

type Steps = NonNullable<ScenarioInput['steps']>
type Step = Steps[number]

export const addressOf = (name: string): string => `10.10.10.${name.slice(1)}`

/**
 * Returns the action that starts a machine (m1, m2, ...) as a member of the listed initial cluster.
 */
export function start(
  machine: string,
  initialMembers: readonly string[],
  options: {
    readonly env?: Readonly<Record<string, string>>
    readonly args?: readonly string[]
  } = {},
): Omit<Step, 'at'> {
  const peer = (name: string): string => `http://${addressOf(name)}:2380`
  const env = {
    ETCD_ENABLE_V2: 'true',
    ETCD_INITIAL_CLUSTER: initialMembers.map((name) => `${name}=${peer(name)}`).join(','),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: peer(machine),
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_ADVERTISE_CLIENT_URLS: `http://${addressOf(machine)}:2379`,
    ...options.env,
  }
  const args = [`--name=${machine}`, ...(options.args ?? [])]
  return { start: { machine, env, flags: args } }
}

/** Runs a scenario on bare machines with etcd 3.4, checking its expectations and all invariants. */
export function runOnBareMachines(
  machines: readonly string[],
  parts: Pick<ScenarioInput, 'steps' | 'expect' | 'duration'> & Partial<ScenarioInput>,
): Run {
  const all = machines.map((name) => ({ name, 'private-ipv4': addressOf(name), bare: true }))
  return runScenario(
    scenario({ title: 'Bare machines', 'etcd-version': '3.4', seed: '1', machines: all, ...parts }),
  )
}

/** Returns a step that runs etcdctl on a machine. */
export const etcdctl = (at: string, run: string, as?: string, from = 'm1'): Step => ({
  at,
  etcdctl: { run, from },
  ...(as === undefined ? {} : { as }),
})

/** Returns the exit code and output of each etcdctl command, and requires a run without violations. */
export function resultsOf(run: Run): Readonly<Record<string, string>> {
  expect(run.violations).toEqual([])
  return Object.fromEntries(
    [...run.trace.from(1)].flatMap(({ event }) =>
      event.kind === 'etcdctl.exited' ? [[event.id, `${event.code} ${event.output.trim()}`]] : [],
    ),
  )
}

/** Returns the journal of a machine as one text. */
export const journalOf = (run: Run, name: string): string =>
  [...run.trace.from(1)]
    .flatMap(({ machine, event }) =>
      machine === name && event.kind === 'journal.line' ? [event.text] : [],
    )
    .join('\n')
