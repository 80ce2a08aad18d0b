import type { Micros, SimTime } from '../../base/time.ts'
import type { MemberChange } from '../../etcd/client/member-change.ts'
import type { DiskEnd } from '../../machine/init/event.ts'
import type { Signal } from '../../sim/host/program.ts'
import type { FirewallRule } from '../../sim/network/firewall.ts'
import type { Endpoint, Headers, Method } from '../../sim/network/http.ts'
import type { LinkFault } from '../../sim/network/link-faults.ts'

// Where a new one belongs: a fault of links into `network/link-faults.ts`, anything else here. The compiler
// then asks for what it does (`actions/registry.ts`; a fault of links needs nothing there), for its words in
// `render/format-action.ts`, and for the word of stories in `scenario/steps/`.

/**
 * Everything an outsider can do to a world. Hosts are machine names, "discovery" or "operator".
 * Data only: it can be saved, hashed, shrunk and replayed.
 */
export type Action = Fault | Act

/**
 * What has an end. Faults of one kind overlap: spans and drifts add up, a machine is off or paused as long as
 * one fault keeps it so, and of several states of a host the latest that still lasts holds.
 */
export type Fault = (
  | (LinkFault & Between)
  /** Groups that cannot reach each other, both ways; hosts not listed keep all links. */
  | { readonly kind: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** A firewall's rule, about dials only; the last one that is about a dial decides. */
  | ({ readonly kind: 'firewall' } & FirewallRule)
  /** The nth exchange (from 1, counted from now) of this shape is executed, its answer is lost or late. */
  | {
      readonly kind: 'tamper-reply'
      readonly from: string
      readonly method: Method
      /** Compared after dropping the query and doubled slashes; a leading `*` matches any beginning. */
      readonly path: string
      readonly nth: number
      readonly effect:
        | { readonly kind: 'lost' }
        | { readonly kind: 'delayed'; readonly byUs: Micros }
    }
  /**
   * How a host treats packets, whatever runs on it: `silent` drops all, `refusing` resets dials,
   * `absent` drops all, and dials fail after three seconds as no host has the address,
   * `hanging` takes connections and never reads what is asked on them.
   */
  | {
      readonly kind: 'host'
      readonly host: string
      readonly state: 'up' | 'silent' | 'refusing' | 'absent' | 'hanging'
    }
  /** The state of the discovery service. */
  | {
      readonly kind: 'discovery'
      readonly state: 'up' | 'refusing' | 'silent' | 'hanging' | 'storage-down' | 'unknown-host'
    }
  /** Orderly shutdown: SIGTERM to the units, then power off. The machine boots when it is over. */
  | { readonly kind: 'stop'; readonly machine: string }
  /** Power loss; `disk` says what is left of it. The machine boots when it is over. */
  | { readonly kind: 'crash'; readonly machine: string; readonly disk: DiskEnd }
  /** Each sync of a machine's disk takes so much longer. */
  | { readonly kind: 'slow-disk'; readonly machine: string; readonly byUs: Micros }
  /** A machine's disk has no room for a new file. Departure: only etcd 3.4 takes notice. */
  | { readonly kind: 'full-disk'; readonly machine: string }
  /** All processes stand still; nothing happens to a machine that is off. */
  | { readonly kind: 'pause'; readonly machine: string }
  /**
   * Moves the wall clock and changes the drift of both clocks (parts per million, -100000..100000). With
   * neither name nor end it sets the clock: other changes are over, and the drift is this one.
   */
  | {
      readonly kind: 'skew'
      readonly machine: string
      readonly byUs: Micros
      readonly driftPpm: number
    }
) &
  Lasting

/** The ends of a link, or of many: `*` means every other host. */
export interface Between {
  readonly from: string
  readonly to: string
}

/** What every fault can say of itself. */
export interface Lasting {
  /** Names it for `heal`; several can share a name. */
  readonly id?: string
  /** It ends by itself after this time; without it, when it is healed. */
  readonly lastsUs?: Micros
}

/** A fault that has begun and not ended. */
export interface FaultInForce {
  /** Counted from 1, in the order in which faults begin. */
  readonly number: number
  readonly since: SimTime
  readonly does: Fault
}

/** What a boot can say besides. */
interface Changing {
  readonly change?: MachineChange
}

/** What is another on a machine from a boot on; the rest stays. */
export interface MachineChange {
  /** An address that another host has leads to whichever came up last. */
  readonly privateIpv4?: string
  readonly publicIpv4?: string
  /** What its datasource hands out from then on. */
  readonly userData?: string
}

/** What is done in a moment. */
export type Act =
  /** Power on; user-data is read again. Nothing happens to a machine that is on. */
  | ({ readonly kind: 'boot'; readonly machine: string } & Changing)
  /** Stop, then boot. */
  | ({ readonly kind: 'reboot'; readonly machine: string } & Changing)
  /** Keeps a copy of a machine's disk as it is, instead of the last one. */
  | { readonly kind: 'copy-disk'; readonly machine: string }
  /**
   * Puts the last copy of a disk, that of the machine `of`, in the place of a machine's own. What runs keeps
   * what it has in memory. Nothing happens without a copy.
   */
  | { readonly kind: 'restore-disk'; readonly machine: string; readonly of: string }
  /** Empties the disk of a machine that is off; on a running machine: its etcd data directory at the next start. */
  | { readonly kind: 'wipe'; readonly machine: string }
  /** The last record of each log file is unreadable from now on; who runs notices at the next start. */
  | { readonly kind: 'damage-disk'; readonly machine: string }
  /**
   * Gives the machine that leads now, or the first one that follows it, a name for later interventions: there it
   * stands for the machine, also as the host of a URL.
   */
  | {
      readonly kind: 'find'
      readonly role: 'leader' | 'follower'
      readonly name: string
      /** Whom it has found; null for nobody. Only told in the trace. */
      readonly machine?: string | null
    }
  /** Ends all pauses of a machine. */
  | { readonly kind: 'resume'; readonly machine: string }
  /**
   * Starts a program bare, without provisioning or restarts (a bare host is up from the start of the
   * run), also beside others of its kind: what they quarrel about (ports, files) is theirs to settle.
   * Nothing happens on a machine that is still booting.
   */
  | {
      readonly kind: 'start'
      readonly machine: string
      readonly program: string
      readonly env: Readonly<Record<string, string>>
      readonly args: readonly string[]
    }
  /** Signals every process of a program, a unit's as well as bare ones. */
  | {
      readonly kind: 'kill'
      readonly machine: string
      readonly program: string
      readonly signal: Signal
    }
  /** Ends the faults of this name. Without a name it ends all faults of links, and no others. */
  | { readonly kind: 'heal'; readonly id?: string }
  /** One HTTP request. `via` is the host it is made on. */
  | {
      readonly kind: 'request'
      /** Names the answer: expectations and tests find it by this. */
      readonly id: string
      readonly via: string
      readonly method: Method
      readonly url: string
      readonly headers: Headers
      readonly body: string
      /** How many 307/301 redirects the client follows. */
      readonly redirects: number
      readonly timeoutUs: Micros
      /** Limit of each dial; the operating system's own (127 s) without. */
      readonly connectTimeoutUs?: Micros
    }
  /** A change of a 3.4 cluster's members by its members API. `via` is the host it is made on. */
  | {
      readonly kind: 'member'
      /** Names the answer, as a request's does. */
      readonly id: string
      readonly via: string
      /** Client URL of the member that is asked, without a slash at the end. */
      readonly endpoint: string
      readonly change: MemberChange
      readonly timeoutUs: Micros
    }
  /** One command of etcdctl, as for etcd's version 3. `via` is the host it is typed on. */
  | {
      readonly kind: 'etcdctl'
      /** Names what it prints, as a request's does its answer. */
      readonly id: string
      readonly via: string
      /** The words behind `etcdctl`; `$name` is the id of a member or lease, see `id-variables.ts`. */
      readonly args: readonly string[]
      /** Standard input; empty for none. */
      readonly input: string
      /** Client URLs of the members that are asked. */
      readonly endpoints: readonly string[]
      /** Limit of each call that has one; the program's own for null. */
      readonly limitUs: Micros | null
    }
  /**
   * One request of a client outside of the world, passed on word for word from `via`; the answer is
   * told as it comes, and has no limit of time.
   */
  | {
      readonly kind: 'relay'
      /** Names the answer, as for `request`. */
      readonly id: string
      readonly via: string
      readonly to: Endpoint
      readonly method: Method
      /** With its query. */
      readonly path: string
      readonly headers: Headers
      readonly body: string
      /** Limit of the dial; none without. */
      readonly connectTimeoutUs?: Micros
      /** `send` says more, as on the streams of gRPC. */
      readonly isOpen?: boolean
    }
  /** The client of an open relayed request sends more of its body; null: its end. */
  | { readonly kind: 'send'; readonly id: string; readonly body: string | null }
  /** The client of a relayed request closes its connection; nothing happens when it has its answer. */
  | { readonly kind: 'hang-up'; readonly id: string }
  /** Turns a bug switch on (`world/bugs/`), for decisions taken from now on. */
  | { readonly kind: 'bug'; readonly name: string }
