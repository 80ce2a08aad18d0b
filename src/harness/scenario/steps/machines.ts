import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Action, MachineChange } from '../../../world/runtime/action.ts'
import { problem } from '../issues.ts'
import { checkMachine, durationAt, isIpv4, signedDurationAt } from '../resolve/context.ts'
import { duration, machineName, machines, program, text } from '../schema-primitives.ts'
import { userDataAt } from '../user-data.ts'
import { act, fault, forEachMachine, type Of, type Step, type StepWriting } from './define-step.ts'

type Ordered = 'stop' | 'wipe' | 'pause' | 'resume' | 'copy-disk' | 'full-disk' | 'damage-disk'

/** A word that says nothing but which machines it is about. */
const order = <K extends Ordered>(kind: K) => ({
  schema: machines,
  read: (step: Step, names: string | readonly string[]) =>
    forEachMachine(step, names, (machine) => ({ kind, machine }) as Action),
  write: ({ machine }: { readonly kind: K; readonly machine: string }) => machine,
})

/** A word that boots machines, and can say what is another on one from then on. */
const booting = <K extends 'boot' | 'reboot'>(kind: K) => ({
  schema: z.union([
    machines,
    z
      .strictObject({
        machine: machineName,
        'private-ipv4': text.optional(),
        'public-ipv4': text.optional(),
        'user-data': text.optional().describe('A file beside the scenario, or the text itself.'),
      })
      .describe('The machine comes back with other addresses, or finds other user-data.'),
  ]),
  read(step: Step, said: string | readonly string[] | BootShape) {
    if (!isBootShape(said)) {
      return forEachMachine(step, said, (machine) => ({ kind, machine }) as Action)
    }
    const { machine } = said
    checkMachine(step.into, [...step.path, 'machine'], machine)
    const change = changeOf(step, said)
    const isChange = Object.keys(change).length > 0
    return { kind, machine, ...(isChange ? { change } : {}) } as Action
  },
  write({ machine, change }: Booting<K>, { beside }: StepWriting) {
    if (change === undefined) return machine
    const { privateIpv4, publicIpv4, userData } = change
    return {
      machine,
      ...(privateIpv4 === undefined ? {} : { 'private-ipv4': privateIpv4 }),
      ...(publicIpv4 === undefined ? {} : { 'public-ipv4': publicIpv4 }),
      ...(userData === undefined ? {} : { 'user-data': beside.document(userData) }),
    }
  },
})

/** A boot, as it is written. */
export interface Booting<K> {
  readonly kind: K
  readonly machine: string
  readonly change?: MachineChange
}

/** What a boot says when it says more than the machine's name. */
export interface BootShape {
  readonly machine: string
  readonly 'private-ipv4'?: string | undefined
  readonly 'public-ipv4'?: string | undefined
  readonly 'user-data'?: string | undefined
}

const isBootShape = (said: string | readonly string[] | BootShape): said is BootShape =>
  typeof said === 'object' && 'machine' in said

function changeOf({ into, path }: Step, said: BootShape): MachineChange {
  const address = (key: 'private-ipv4' | 'public-ipv4'): string | undefined => {
    const text = said[key]
    const at = [...path, key]
    if (text !== undefined && !isIpv4(text)) {
      into.problems.push(problem('SCENARIO_BAD_ADDRESS', at, { text }))
    } else if (text !== undefined && text === into.discovery?.ip) {
      const data = { address: text, other: 'discovery' }
      into.problems.push(problem('SCENARIO_DUPLICATE_ADDRESS', at, data))
    }
    return text
  }
  const privateIpv4 = address('private-ipv4')
  const publicIpv4 = address('public-ipv4')
  const { userData } = userDataAt(into, [...path, 'user-data'], said['user-data'])
  return {
    ...(privateIpv4 === undefined ? {} : { privateIpv4 }),
    ...(publicIpv4 === undefined ? {} : { publicIpv4 }),
    ...(userData === null ? {} : { userData }),
  }
}

/** What can happen to machines, their clocks and their programs. */
export const MACHINE_WORDS = {
  boot: act(booting('boot')),
  stop: fault(order('stop')),
  reboot: act(booting('reboot')),
  wipe: act(order('wipe')),
  'copy-disk': act(order('copy-disk')),
  'restore-disk': act({
    schema: z
      .union([machines, z.strictObject({ machine: machineName, of: machineName })])
      .describe('Puts the last copy of a disk back, or that of another machine in its place.'),
    read(step, said) {
      if (typeof said === 'string' || Array.isArray(said)) {
        return forEachMachine(step, said, (machine) => {
          return { kind: 'restore-disk', machine, of: machine }
        })
      }
      checkMachine(step.into, [...step.path, 'machine'], said.machine)
      checkMachine(step.into, [...step.path, 'of'], said.of)
      return { kind: 'restore-disk', ...said }
    },
    write: ({ machine, of }: Of<'restore-disk'>) => (machine === of ? machine : { machine, of }),
  }),
  pause: fault(order('pause')),
  resume: act(order('resume')),
  crash: fault({
    schema: z.union([
      machines,
      z.strictObject({
        machine: machineName,
        disk: z.enum(['kept', 'unsynced-lost', 'torn', 'wiped']).optional(),
      }),
    ]),
    read(step, said) {
      if (typeof said === 'string' || Array.isArray(said)) {
        return forEachMachine(step, said, (machine) => ({ kind: 'crash', machine, disk: 'kept' }))
      }
      const { machine, disk = 'kept' } = said
      checkMachine(step.into, [...step.path, 'machine'], machine)
      return { kind: 'crash', machine, disk }
    },
    write: ({ machine, disk }: Of<'crash'>) => (disk === 'kept' ? machine : { machine, disk }),
  }),
  'slow-disk': fault({
    schema: z
      .strictObject({ machine: machineName, by: duration })
      .describe("Makes each sync of a machine's disk take longer."),
    read(step, { machine, by }) {
      checkMachine(step.into, [...step.path, 'machine'], machine)
      return { kind: 'slow-disk', machine, byUs: durationAt(step.into, [...step.path, 'by'], by) }
    },
    write: ({ machine, byUs }: Of<'slow-disk'>) => ({ machine, by: formatDuration(byUs) }),
  }),
  'full-disk': fault(order('full-disk')),
  'damage-disk': act(order('damage-disk')),
  kill: act({
    schema: z.union([
      machines,
      z.strictObject({
        machine: machineName,
        program: program.optional(),
        signal: z.enum(['SIGTERM', 'SIGINT', 'SIGKILL']).optional(),
      }),
    ]),
    read(step, said) {
      const usual = { program: 'etcd', signal: 'SIGKILL' } as const
      if (typeof said === 'string' || Array.isArray(said)) {
        return forEachMachine(step, said, (machine) => ({ kind: 'kill', machine, ...usual }))
      }
      const { machine, program = usual.program, signal = usual.signal } = said
      checkMachine(step.into, [...step.path, 'machine'], machine)
      return { kind: 'kill', machine, program, signal }
    },
    write({ machine, program, signal }: Of<'kill'>) {
      const isUsual = program === 'etcd' && signal === 'SIGKILL'
      return isUsual ? machine : { machine, program, signal }
    },
  }),
  start: act({
    schema: z
      .strictObject({
        machine: machineName,
        program: program.optional(),
        env: z.record(z.string(), text).optional(),
        args: z.array(text).optional(),
      })
      .describe(
        'Starts a program without a unit. A second etcd needs a name, a data directory and ports of its own.',
      ),
    read(step, { machine, program = 'etcd', env = {}, args = [] }) {
      checkMachine(step.into, [...step.path, 'machine'], machine)
      return { kind: 'start', machine, program, env, args }
    },
    write: ({ machine, program, env, args }: Of<'start'>) => {
      return { machine, program, env: { ...env }, args: [...args] }
    },
  }),
  skew: fault({
    schema: z
      .strictObject({
        machine: machineName,
        by: duration.optional(),
        drift: z.int().min(-100_000).max(100_000).optional().describe('Parts per million.'),
      })
      .describe('Moves a clock and lets it drift; with neither name nor end it is set for good.'),
    read(step, { machine, by, drift: driftPpm = 0 }) {
      checkMachine(step.into, [...step.path, 'machine'], machine)
      const byUs = by === undefined ? 0 : signedDurationAt(step.into, [...step.path, 'by'], by)
      return { kind: 'skew', machine, byUs, driftPpm }
    },
    write: ({ machine, byUs, driftPpm }: Of<'skew'>) => {
      return { machine, by: formatDuration(byUs), drift: driftPpm }
    },
  }),
  find: act({
    schema: z
      .strictObject({ role: z.enum(['leader', 'follower']), as: text })
      .describe(
        'Gives the machine that leads now, or the first that follows, a name for later steps; `crash: leader` with an `as` does the same.',
      ),
    read({ into }, { role, as: name }) {
      into.roles?.named.add(name)
      return { kind: 'find', role, name }
    },
    write: ({ role, name }: Of<'find'>) => ({ role, as: name }),
  }),
  bug: act({
    schema: text,
    read(step, name) {
      const known = step.into.known.bugs
      if (!known.includes(name)) {
        step.into.problems.push(problem('SCENARIO_UNKNOWN_BUG', step.path, { name, known }))
      }
      return { kind: 'bug', name }
    },
    write: ({ name }: Of<'bug'>) => name,
  }),
}
