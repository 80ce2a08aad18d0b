import type { Micros } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { FetchAnswer } from '../../machine/cloudinit/user-data-source.ts'
import type { FirewallRule } from '../../sim/network/firewall.ts'
import type { Action } from './action.ts'

/** An inclusive range of whole microseconds from which a delay is drawn. */
export interface MicrosRange {
  readonly from: Micros
  readonly to: Micros
}

/** Everything that exists in a world before its first event, and what will be done to it. */
export interface WorldConfig {
  readonly edition: EtcdVersion
  /** Any text; never empty. */
  readonly seed: string
  /** Wall-clock time of the start of the run, in microseconds since 1970. */
  readonly startUs: Micros
  readonly network: NetworkConfig
  /** Null when the world has no discovery service. */
  readonly discovery: DiscoveryConfig | null
  /** In the order in which they are declared; the order numbers the hosts. */
  readonly machines: readonly MachineConfig[]
  readonly steps: readonly PlannedStep[]
  /** Names of bug switches that are on from the start. */
  readonly bugs: readonly string[]
}

/** What lies between the hosts, and how fast it is. */
export interface NetworkConfig {
  /** One way, between two hosts. */
  readonly latency: MicrosRange
  /** One way, between two hosts of different regions. */
  readonly betweenRegions: MicrosRange
  readonly loopback: MicrosRange
  /** Time a server takes for an answer, added to it. */
  readonly serviceTime: MicrosRange
  /** From the start of a process until it runs. */
  readonly startTime: MicrosRange
  /** From power-on until user-data is read. */
  readonly bootTime: MicrosRange
  /** From `sync` until `written`. */
  readonly syncTime: MicrosRange
  readonly links: readonly {
    readonly from: string
    readonly to: string
    readonly latency: MicrosRange
  }[]
  /** Rules from the start; the last one that is about a dial decides. */
  readonly firewall: readonly FirewallRule[]
  /**
   * How often a dial without answer is sent again after one more second before its pauses begin to
   * double: 4 by Linux 6.5 and later, never when left out, as by the kernels of Container Linux.
   */
  readonly evenDials?: number
}

/** The discovery service that the machines are told of. */
export interface DiscoveryConfig {
  /** Address of the service's host. */
  readonly ip: string
  /** Names that resolve to it, e.g. "discovery.etcd.io". */
  readonly names: readonly string[]
  /**
   * Hosts of the service's own etcd cluster; 1 when left out. With 3 the others are called
   * "discovery-2" and "discovery-3"; the application that machines ask runs on the first.
   */
  readonly members?: 1 | 3
  /** Addresses of those others; the two that follow `ip` when left out. */
  readonly furtherIps?: readonly string[]
  /** What `/new` of a public service puts before a token; the public one's URL when left out. */
  readonly publicUrl?: string
  /** Which service it is; that of 2014 when left out. */
  readonly service?: DiscoveryService
  /** Size of the cluster under each token, as `/new?size=` writes it; none for edition 0.4. */
  readonly size?: number
  /** Tokens whose directory exists from the start (as after `/new`). */
  readonly tokens: readonly string[]
}

/** What machines ask, and what keeps the tokens behind it. */
export type DiscoveryService =
  /** The public application of 2014 in front of an etcd 0.4. */
  | { readonly kind: 'public-2014' }
  /** That of 2019, in front of an etcd 3.4. */
  | { readonly kind: 'public-2019' }
  /** An etcd 3.4 itself; `directory` is the key above the tokens, such as `/_etcd/registry`. */
  | { readonly kind: 'registry'; readonly port: number; readonly directory: string }

/** One machine, from the time when it is switched on. */
export interface MachineConfig {
  readonly name: string
  /** 32 lowercase hexadecimal digits: `/etc/machine-id`, and etcd's name. */
  readonly machineId: string
  /** Empty when it has none; then it has a public one. */
  readonly privateIpv4: string
  readonly publicIpv4: string | null
  /**
   * True: other machines have the same private address, each behind a translation of its own. It leads
   * nowhere from elsewhere.
   */
  readonly isTranslated?: boolean
  /** Names that lead to it, such as "etcd-1.example.com". */
  readonly names?: readonly string[]
  /**
   * Private addresses lead somewhere within a region only; a machine without one is in the same
   * region as all others without.
   */
  readonly region?: string
  /** Whose datasource hands out user-data and addresses, a name of `DATASOURCES`; ec2 when left out. */
  readonly provider?: string
  /** Null: the machine stays off until a step boots it; bare hosts are on from the start. */
  readonly bootsAt: Micros | null
  /** True: no provisioning; programs come from `start` interventions only. */
  readonly bare: boolean
  /** Text of the user-data; null when there is none. */
  readonly userData: string | null
  /** File name of the user-data for messages; null when there is none. */
  readonly userDataFile: string | null
  /**
   * Datasources besides that of `provider` and `userData`, in the order in which those of one unit are
   * preferred; the only ones where a machine has neither.
   */
  readonly datasources?: readonly DatasourceConfig[]
}

/** The address at which other machines find a machine: the private one, if that leads to it. */
export const addressOf = (machine: MachineConfig): string =>
  machine.privateIpv4 === '' || machine.isTranslated === true
    ? (machine.publicIpv4 ?? '')
    : machine.privateIpv4

/** One datasource, and how it behaves. Times are those of the run: a late one is there at the next boot. */
export interface DatasourceConfig {
  /** A name of `DATASOURCES`. */
  readonly provider: string
  readonly userData: string | null
  readonly userDataFile: string | null
  /** Of the file, for the provider "file"; that of coreos-install when left out. */
  readonly path?: string
  /** Where the user-data lie, for the providers "url" and "proc-cmdline". */
  readonly url?: string
  /** When it is there; from the start when left out, null: never. */
  readonly availableAt?: Micros | null
  /** What a server answers whoever fetches the user-data; 200 when left out. */
  readonly answers?: FetchAnswer
  /** The same for the meta-data, which hold the addresses. */
  readonly metaDataAnswers?: FetchAnswer
  /** From when on both are answered by 200; never when left out. */
  readonly recoversAt?: Micros
}

/** Something that is done from outside at its time. */
export interface PlannedStep {
  readonly at: Micros
  readonly does: Action
}

/** Delays of a machine room of today; everything a scenario leaves out. */
export const DEFAULT_NETWORK: NetworkConfig = {
  latency: { from: 200, to: 1500 },
  betweenRegions: { from: 40_000, to: 45_000 },
  loopback: { from: 20, to: 60 },
  serviceTime: { from: 100, to: 600 },
  startTime: { from: 2_000, to: 12_000 },
  bootTime: { from: 900_000, to: 1_400_000 },
  syncTime: { from: 500, to: 4_000 },
  links: [],
  firewall: [],
}
