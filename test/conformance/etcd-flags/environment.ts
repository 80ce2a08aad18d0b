import { seconds } from '../../../src/base/time.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import type { ScheduledStep } from '../../../src/world/config.ts'
import type { Vector } from './vector.ts'

export const MACHINE = 'm1'
export const MEMBER_PROGRAM = 'etcd'
/** The journal identifier of the member's output. */
export const MEMBER_SOURCE = 'etcd'
/** The discovery service used in the recordings: a second etcd on the same machine. */
export const REGISTRY_PROGRAM = 'registry'
/** The start time of the process under test. All setup steps have finished by then. */
export const STARTS_AT = seconds(8)

const REGISTRY_URL = 'http://127.0.0.1:24379'
const REGISTRY_ARGS = [
  '--name=registry',
  '--data-dir=registry.etcd',
  '--enable-v2',
  `--listen-client-urls=${REGISTRY_URL}`,
  `--advertise-client-urls=${REGISTRY_URL}`,
  '--listen-peer-urls=http://127.0.0.1:24380',
  '--initial-advertise-peer-urls=http://127.0.0.1:24380',
  '--initial-cluster=registry=http://127.0.0.1:24380',
]

/** The size and registrations of a discovery token, taken from the notes in the recordings. */
interface Token {
  readonly size: string
  readonly registered: Readonly<Record<string, string>>
}

const TOKENS: Readonly<Record<string, Token>> = {
  bad: { size: 'three', registered: {} },
  dupname: { size: '2', registered: { deadbeef: 'a=http://127.0.0.1:1' } },
  full: { size: '1', registered: { deadbeef: 'b=http://127.0.0.1:1' } },
  ok: { size: '1', registered: {} },
}

/** Builds the setup steps, followed by the step that starts the process under test. */
export function buildSteps(vector: Vector): readonly ScheduledStep[] {
  const { argv, env, before, discoveryServer } = vector.input
  return [
    ...(before === undefined ? [] : stepsBefore(before)),
    ...(discoveryServer === undefined ? [] : registrySteps(vector)),
    { at: STARTS_AT, action: start({ program: MEMBER_PROGRAM, args: argv, env }) },
  ]
}

/**
 * Builds an earlier run from a note of the form `COMMAND ran for 3 s in the same directory and was
 * stopped with SIGTERM`.
 */
function stepsBefore(before: string): readonly ScheduledStep[] {
  const [, command = '', count = '3'] = /^etcd (.*) ran for (\d+) s/.exec(before) ?? []
  const args = command.split(' ')
  return [
    { at: seconds(0), action: start({ program: MEMBER_PROGRAM, args, env: {} }) },
    {
      at: seconds(Number(count)),
      action: { kind: 'kill', machine: MACHINE, program: MEMBER_PROGRAM, signal: 'SIGTERM' },
    },
  ]
}

function registrySteps(vector: Vector): readonly ScheduledStep[] {
  const tokens = Object.entries(TOKENS)
  const own = ownRegistration(vector)
  const puts = [
    ...tokens.flatMap(([name, token]) => tokenPuts(name, token)),
    ...(own === undefined ? [] : [own]),
    ...tokenFromNote(vector),
  ]
  return [
    { at: seconds(0), action: start({ program: REGISTRY_PROGRAM, args: REGISTRY_ARGS, env: {} }) },
    ...puts.map(([path, value], position): ScheduledStep => {
      const action = put(`prepare-${position}`, path, value)
      return { at: seconds(3) + position * 100_000, action }
    }),
  ]
}

/** A null value creates a directory. */
type Put = readonly [path: string, value: string | null]

function tokenPuts(name: string, { size, registered }: Token): readonly Put[] {
  const members = Object.entries(registered)
  return [
    [`${name}/_config/size`, size],
    ...members.map(([id, value]): Put => [`${name}/${id}`, value]),
  ]
}

/** Returns the member's own registration, left by an earlier start with the same URLs and token. */
function ownRegistration({ note = '' }: Vector): Put | undefined {
  if (!note.includes('registered already')) return undefined
  return ['ok/aec0ac1c0572d036', 'a=http://127.0.0.1:12380']
}

/** Prepares a token that is not in `TOKENS` as the recording's note describes it. */
function tokenFromNote({ note = '', input }: Vector): readonly Put[] {
  const [, token = ''] = /\/v2\/keys\/d\/([^/\s]+)\/?$/.exec(findDiscoveryUrl(input)) ?? []
  if (token === '' || token in TOKENS) return []
  const [, size] = /\bsize (-?\d+)/.exec(note) ?? []
  if (size !== undefined) return [[`${token}/_config/size`, size]]
  if (/directory does not exist|no (such|token) director|unknown|placeholder/.test(note)) return []
  const hasConfig = /_config\/? (directory|exists|is empty|without)|empty _config/.test(note)
  return [[hasConfig ? `${token}/_config` : token, null]]
}

function findDiscoveryUrl({ argv, env }: Vector['input']): string {
  return argv.find((arg) => /^--?discovery=/.test(arg)) ?? env.ETCD_DISCOVERY ?? ''
}

function put(id: string, path: string, value: string | null): Action {
  return {
    kind: 'request',
    id,
    from: MACHINE,
    method: 'PUT',
    url: `${REGISTRY_URL}/v2/keys/d/${path}`,
    headers: [['Content-Type', 'application/x-www-form-urlencoded']],
    body: value === null ? 'dir=true' : `value=${encodeURIComponent(value)}`,
    redirects: 0,
    timeoutUs: seconds(2),
  }
}

interface Start {
  readonly program: string
  readonly args: readonly string[]
  readonly env: Readonly<Record<string, string>>
}

const start = (options: Start): Action => ({ kind: 'start', machine: MACHINE, ...options })
