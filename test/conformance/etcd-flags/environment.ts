import { seconds } from '../../../src/base/time.ts'
import type { Action } from '../../../src/world/runtime/action.ts'
import type { PlannedStep } from '../../../src/world/runtime/config.ts'
import type { Vector } from './vector.ts'

export const MACHINE = 'm1'
export const MEMBER_PROGRAM = 'etcd'
/** The journal's identifier of what it prints. */
export const MEMBER_SOURCE = 'etcd'
/** The discovery service of the recordings: a second etcd on the same machine. */
export const REGISTRY_PROGRAM = 'registry'
/** When the recorded process starts; what prepares it is over by then. */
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

/** What a token's directory held: size and registrations, as the notes of the recordings tell. */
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

/** Everything that happens before and with the recorded start. */
export function stepsOf(vector: Vector): readonly PlannedStep[] {
  const { argv, env, before, discoveryServer } = vector.input
  return [
    ...(before === undefined ? [] : stepsBefore(before)),
    ...(discoveryServer === undefined ? [] : registrySteps(vector)),
    { at: STARTS_AT, does: start({ program: MEMBER_PROGRAM, args: argv, env }) },
  ]
}

/** `COMMAND ran for 3 s in the same directory and was stopped with SIGTERM`. */
function stepsBefore(before: string): readonly PlannedStep[] {
  const [, command = '', count = '3'] = /^etcd (.*) ran for (\d+) s/.exec(before) ?? []
  const args = command.split(' ')
  return [
    { at: seconds(0), does: start({ program: MEMBER_PROGRAM, args, env: {} }) },
    {
      at: seconds(Number(count)),
      does: { kind: 'kill', machine: MACHINE, program: MEMBER_PROGRAM, signal: 'SIGTERM' },
    },
  ]
}

function registrySteps(vector: Vector): readonly PlannedStep[] {
  const tokens = Object.entries(TOKENS)
  const own = ownRegistration(vector)
  const puts = [
    ...tokens.flatMap(([name, token]) => putsOf(name, token)),
    ...(own === undefined ? [] : [own]),
    ...notedSize(vector),
  ]
  return [
    { at: seconds(0), does: start({ program: REGISTRY_PROGRAM, args: REGISTRY_ARGS, env: {} }) },
    ...puts.map(([path, value], position): PlannedStep => {
      const does = put(`prepare-${position}`, path, value)
      return { at: seconds(3) + position * 100_000, does }
    }),
  ]
}

type Put = readonly [path: string, value: string]

function putsOf(name: string, { size, registered }: Token): readonly Put[] {
  const members = Object.entries(registered)
  return [
    [`${name}/_config/size`, size],
    ...members.map(([id, value]): Put => [`${name}/${id}`, value]),
  ]
}

/** The machine's own id, of an earlier start with the same URLs and token. */
function ownRegistration({ note = '' }: Vector): Put | undefined {
  if (!note.includes('registered already')) return undefined
  return ['ok/aec0ac1c0572d036', 'a=http://127.0.0.1:12380']
}

/** A token that is not listed above, with a size that the note tells. */
function notedSize({ note = '', input }: Vector): readonly Put[] {
  const [, token = ''] = /\/v2\/keys\/d\/([^/\s]+)$/.exec(discoveryOf(input.argv)) ?? []
  const [, size] = /\bsize (\d+)/.exec(note) ?? []
  return size === undefined || token === '' || token in TOKENS
    ? []
    : [[`${token}/_config/size`, size]]
}

function discoveryOf(argv: readonly string[]): string {
  return argv.find((word) => /^--?discovery=/.test(word)) ?? ''
}

function put(id: string, path: string, value: string): Action {
  return {
    kind: 'request',
    id,
    via: MACHINE,
    method: 'PUT',
    url: `${REGISTRY_URL}/v2/keys/d/${path}`,
    headers: [['Content-Type', 'application/x-www-form-urlencoded']],
    body: `value=${encodeURIComponent(value)}`,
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
