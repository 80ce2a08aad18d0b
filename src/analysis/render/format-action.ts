import { formatElapsed } from '../../base/text/format-time.ts'
import type { Micros } from '../../base/time.ts'
import type { Fault, Action } from '../../world/runtime/action.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** How people hear of one kind of intervention. */
interface Words<I> {
  /** In a few words. */
  readonly say: (does: I) => string
  /** Whether a walkthrough says so across all lanes, or the machine shows it on its own. */
  readonly shows: 'note' | 'lane'
}

const order = (does: { readonly kind: string; readonly machine: string }): string =>
  `${does.kind} ${does.machine}`

const SERVICE_STATES = {
  up: 'works',
  refusing: 'refuses all calls',
  silent: 'is silent',
  hanging: 'accepts calls and never answers',
  'storage-down': 'has lost its storage',
  'unknown-host': 'has no address any more',
} as const

const FAULTS: { readonly [K in Fault['kind']]: Words<Of<K>> } = {
  cut: { shows: 'note', say: ({ from, to }) => `cut: nothing from ${from} reaches ${to}` },
  block: {
    shows: 'note',
    say: ({ from, to, port }) =>
      `firewall: ${from} cannot dial ${to}${port === undefined ? '' : ` port ${port}`}`,
  },
  slow: {
    shows: 'note',
    say: ({ from, to, byUs }) => `${from} to ${to} is slower by ${formatElapsed(byUs)}`,
  },
  lose: { shows: 'note', say: sayRate },
  duplicate: { shows: 'note', say: sayRate },
  reorder: {
    shows: 'note',
    say: ({ from, to, perMillion, byUs }) =>
      `${from} to ${to}: ${perMillion} packets in a million come up to ${formatElapsed(byUs)} late`,
  },
  partition: {
    shows: 'note',
    say: ({ groups }) => `partition: ${groups.map((group) => group.join(', ')).join(' | ')}`,
  },
  firewall: { shows: 'note', say: sayFirewall },
  'tamper-reply': {
    shows: 'note',
    say: ({ from, method, path, nth, effect }) =>
      `answer ${nth} to ${method} ${path} from ${from} is ${effect.kind}`,
  },
  host: { shows: 'note', say: ({ host, state }) => `host ${host} is ${state}` },
  discovery: {
    shows: 'note',
    say: ({ state }) => `the discovery service ${SERVICE_STATES[state]}`,
  },
  stop: { shows: 'lane', say: order },
  crash: {
    shows: 'lane',
    say: ({ machine, disk }) => `power loss on ${machine}, disk ${disk}`,
  },
  'slow-disk': {
    shows: 'note',
    say: ({ machine, byUs }) => `the disk of ${machine} is slower by ${formatElapsed(byUs)}`,
  },
  'full-disk': { shows: 'note', say: ({ machine }) => `the disk of ${machine} is full` },
  pause: { shows: 'lane', say: order },
  skew: { shows: 'lane', say: (does) => `clock of ${does.machine} ${sayClockChange(does)}` },
}

const ACTS: {
  readonly [K in Exclude<Action['kind'], Fault['kind']>]: Words<Of<K>>
} = {
  heal: {
    shows: 'note',
    say: ({ id }) => (id === undefined ? 'the network heals' : `healed: ${id}`),
  },
  boot: { shows: 'lane', say: sayBoot },
  reboot: { shows: 'lane', say: sayBoot },
  'copy-disk': { shows: 'note', say: ({ machine }) => `a copy is made of the disk of ${machine}` },
  'restore-disk': {
    shows: 'note',
    say: ({ machine, of }) =>
      `the copy of ${machine === of ? 'its disk' : `the disk of ${of}`} is put back on ${machine}`,
  },
  wipe: { shows: 'lane', say: order },
  'damage-disk': { shows: 'note', say: ({ machine }) => `the disk of ${machine} is damaged` },
  resume: { shows: 'lane', say: order },
  start: { shows: 'lane', say: ({ program, machine }) => `start ${program} on ${machine}` },
  kill: {
    shows: 'note',
    say: ({ signal, program, machine }) => `${signal} to ${program} on ${machine}`,
  },
  request: { shows: 'lane', say: ({ method, url, via }) => `${method} ${url} from ${via}` },
  member: {
    shows: 'lane',
    say: ({ change, via }) => `${change.kind} member ${change.member} from ${via}`,
  },
  etcdctl: { shows: 'lane', say: ({ args, via }) => `etcdctl ${args.join(' ')} on ${via}` },
  relay: {
    shows: 'lane',
    say: ({ method, path, to }) => `${method} ${path} to ${to.host}:${to.port} from outside`,
  },
  send: {
    shows: 'lane',
    say: ({ id, body }) => `client of ${id} ${body === null ? 'has said all' : 'sends more'}`,
  },
  'hang-up': { shows: 'lane', say: ({ id }) => `client of ${id} hangs up` },
  find: {
    shows: 'note',
    say: ({ role, name, machine }) => `${machine ?? 'nobody'} is the ${role} (${name})`,
  },
  bug: { shows: 'note', say: ({ name }) => `bug "${name}" is on` },
}

const WORDS = { ...FAULTS, ...ACTS }

/** What the outside did, in a few words: `partition: m1 | m2, m3 for 5s`. */
export function formatAction(does: Action): string {
  const { say }: Words<never> = WORDS[does.kind]
  const words = say(does as never)
  if (!isFault(does)) return words
  const { id, lastsUs } = does
  const span = lastsUs === undefined ? '' : ` for ${formatElapsed(lastsUs)}`
  return `${words}${span}${id === undefined ? '' : ` (${id})`}`
}

/** The end of a fault that was to last so long: `over: partition: m1 | m2, m3`. */
export function sayFaultEnd({ lastsUs: _, ...does }: Fault): string {
  return `over: ${formatAction(does)}`
}

/** Whether a walkthrough says it across all lanes: a machine tells of its own power, clock and clients. */
export const isShownAsNote = ({ kind }: Action): boolean => WORDS[kind].shows === 'note'

const isFault = (does: Action): does is Fault => does.kind in FAULTS

/** What becomes of a clock: "moves by 3s, drift 0 ppm", or "drifts by 200 ppm" where it stands. */
export function sayClockChange({ byUs, driftPpm }: ClockChange): string {
  if (byUs !== 0) return `moves by ${formatElapsed(byUs)}, drift ${driftPpm} ppm`
  return driftPpm === 0 ? 'runs true' : `drifts by ${driftPpm} ppm`
}

interface ClockChange {
  readonly byUs: Micros
  /** Parts per million that it runs fast. */
  readonly driftPpm: number
}

function sayRate({ from, to, kind, perMillion }: Of<'lose' | 'duplicate'>): string {
  return `${from} to ${to}: ${kind} ${perMillion} packets in a million`
}

/** What is another from then on stands behind it: "reboot m2: private address 10.10.10.9". */
function sayBoot(does: Of<'boot' | 'reboot'>): string {
  const { privateIpv4, publicIpv4, userData } = does.change ?? {}
  const changes = [
    privateIpv4 === undefined ? '' : `private address ${privateIpv4}`,
    publicIpv4 === undefined ? '' : `public address ${publicIpv4}`,
    userData === undefined ? '' : 'other user-data',
  ].filter((change) => change !== '')
  return changes.length === 0 ? order(does) : `${order(does)}: ${changes.join(', ')}`
}

const ANSWERS = { open: 'can dial', silent: 'cannot dial', refused: 'is refused by' } as const

function sayFirewall({ from, to, port, action }: Of<'firewall'>): string {
  const named = (host: string): string => (host === '*' ? 'everybody' : host)
  const where = port === null ? '' : ` port ${port}`
  return `firewall: ${named(from)} ${ANSWERS[action]} ${named(to)}${where}`
}
