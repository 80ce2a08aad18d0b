import {
  addFault,
  LINK_FAULT_KINDS,
  type LinkFault,
  removeFault,
} from '../../../sim/network/link-faults.ts'
import type { Fault, FaultInForce, Action } from '../action.ts'
import type { Core } from '../core.ts'
import { copyDisk, restoreDisk, resume, wipe } from '../power.ts'
import { enforce, keepsStill, repeal } from './active-faults.ts'
import { changeMember, hangUp, makeRequest, relayRequest, runEtcdctl, sendMore } from './clients.ts'
import { beginState, settleFirewall, settleState, spareReply, tamperWithReply } from './hosts.ts'
import { linksAcross, linksBetween } from './links.ts'
import * as machines from './machines.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>

/** What is done in a moment. */
interface ActDeed<A> {
  /** Names of the hosts that it is about; `*` can be among them. */
  readonly hosts: (does: A) => readonly string[]
  readonly do: (core: Core, does: A) => void
}

/** What has an end. */
interface FaultDeed<F> {
  readonly hosts: (does: F) => readonly string[]
  /** @param number Tells the fault from all others; it is in `core.faults` already. */
  readonly begin: (core: Core, does: F, number: number) => void
  /** Takes back what this fault has done, and no other; it is not in `core.faults` any more. */
  readonly end: (core: Core, does: F, number: number) => void
}

type DeedOf<K extends Action['kind']> =
  Of<K> extends Fault ? FaultDeed<Of<K>> : ActDeed<Of<K>>

const onMachine = ({ machine }: { readonly machine: string }) => [machine]
const onVia = ({ via }: { readonly via: string }) => [via]
const onBoth = ({ from, to }: { readonly from: string; readonly to: string }) => [from, to]
const nowhere = () => []

/** What a fault does to its links stands in `network/link-faults.ts`. */
const LINK_FAULT: FaultDeed<Of<LinkFault['kind']>> = {
  hosts: onBoth,
  begin(core, does, number) {
    if (does.kind === 'block') core.network.blocked.clear()
    for (const link of linksBetween(core, does.from, does.to)) addFault(link, number, does)
  },
  end(core, { from, to }, number) {
    for (const link of linksBetween(core, from, to)) removeFault(link, number)
  },
}

const LINK_FAULTS = Object.fromEntries(LINK_FAULT_KINDS.map((kind) => [kind, LINK_FAULT])) as {
  readonly [K in LinkFault['kind']]: typeof LINK_FAULT
}

/** Every intervention: which hosts it names, and what it does. */
const DEEDS: { readonly [K in Action['kind']]: DeedOf<K> } = {
  ...LINK_FAULTS,
  partition: {
    hosts: ({ groups }) => groups.flat(),
    begin(core, { groups }, number) {
      for (const link of linksAcross(core, groups)) addFault(link, number, { kind: 'cut' })
    },
    end(core, { groups }, number) {
      for (const link of linksAcross(core, groups)) removeFault(link, number)
    },
  },
  heal: {
    hosts: nowhere,
    do(core, { id }) {
      undo(core, (fault) => (id === undefined ? isOfLinks(fault) : fault.does.id === id))
    },
  },
  firewall: { hosts: onBoth, begin: settleFirewall, end: settleFirewall },
  'tamper-reply': {
    hosts: ({ from }) => [from],
    begin: tamperWithReply,
    end: (core, _, number) => spareReply(core, number),
  },
  host: { hosts: ({ host }) => [host], begin: beginState, end: settleState },
  discovery: { hosts: nowhere, begin: beginState, end: settleState },
  boot: {
    hosts: onMachine,
    do: (core, { machine, change }) => machines.boot(core, core.machineNamed(machine), change),
  },
  stop: { hosts: onMachine, begin: machines.cutPower, end: machines.returnPower },
  crash: { hosts: onMachine, begin: machines.cutPower, end: machines.returnPower },
  reboot: {
    hosts: onMachine,
    do: (core, { machine, change }) => machines.reboot(core, core.machineNamed(machine), change),
  },
  wipe: { hosts: onMachine, do: (core, { machine }) => wipe(core, core.machineNamed(machine)) },
  // Whoever uses the disk looks which faults are in force.
  'slow-disk': { hosts: onMachine, begin() {}, end() {} },
  'full-disk': { hosts: onMachine, begin() {}, end() {} },
  'damage-disk': {
    hosts: onMachine,
    do(core, { machine }) {
      for (const disk of core.machineNamed(machine).disks.values()) disk.damage()
    },
  },
  'copy-disk': {
    hosts: onMachine,
    do: (core, { machine }) => copyDisk(core.machineNamed(machine)),
  },
  'restore-disk': {
    hosts: ({ machine, of }) => [machine, of],
    do: (core, { machine, of }) =>
      restoreDisk(core, core.machineNamed(machine), core.machineNamed(of)),
  },
  pause: { hosts: onMachine, begin: machines.beginPause, end: machines.endPause },
  resume: {
    hosts: onMachine,
    do(core, { machine }) {
      repeal(core, (fault) => keepsStill(fault, machine))
      resume(core, core.machineNamed(machine))
    },
  },
  skew: { hosts: onMachine, begin: machines.beginSkew, end: machines.endSkew },
  start: { hosts: onMachine, do: machines.startProgram },
  kill: { hosts: onMachine, do: machines.killProgram },
  request: { hosts: onVia, do: makeRequest },
  member: { hosts: onVia, do: changeMember },
  etcdctl: { hosts: onVia, do: runEtcdctl },
  relay: { hosts: onVia, do: relayRequest },
  send: { hosts: nowhere, do: sendMore },
  'hang-up': { hosts: nowhere, do: (core, { id }) => hangUp(core, id) },
  // The world itself remembers names, and runs other code from now on.
  find: { hosts: nowhere, do() {} },
  bug: { hosts: nowhere, do() {} },
}

/** A deed of any kind, for an intervention of the same kind. */
type AnyDeed = ActDeed<never> | FaultDeed<never>

/** Names of the hosts that an intervention is about; `*` can be among them. */
export function hostsOf(does: Action): readonly string[] {
  const deed: AnyDeed = DEEDS[does.kind]
  return deed.hosts(does as never)
}

/** Does what an outsider wants; `checkAction` has let it pass. */
export function intervene(core: Core, does: Action): void {
  core.cause = 0
  core.tell(null, { kind: 'action.applied', does })
  const deed: AnyDeed = DEEDS[does.kind]
  if ('do' in deed) deed.do(core, does as never)
  // What has no `do` is a fault.
  else deed.begin(core, does as never, enforce(core, does as Fault).number)
}

/** Ends the fault of a number: it has lasted as long as it was to. */
export function endFault(core: Core, number: number): void {
  undo(core, (fault) => fault.number === number, true)
}

function undo(core: Core, violationExpected: (fault: FaultInForce) => boolean, isTold = false): void {
  for (const { number, does } of repeal(core, violationExpected)) {
    if (isTold) core.tell(null, { kind: 'fault.healed', does })
    const deed: AnyDeed = DEEDS[does.kind]
    if ('end' in deed) deed.end(core, does as never, number)
  }
}

const isOfLinks = ({ does }: FaultInForce): boolean =>
  does.kind === 'partition' || does.kind in LINK_FAULTS
