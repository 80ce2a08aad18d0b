import type { ApiMember } from './api/state.ts'
import type { Booted } from './boot/state.ts'
import type { SweepingMember } from './raft/v2-sync.ts'
import type { MonitoringMember } from './raft/version-monitor.ts'

/** One process of etcd 3.4. */
export interface Etcd34 {
  stage: Stage
}

/** What a process is doing. */
export type Stage = Booted | { readonly kind: 'member'; readonly server: Server }

/** A member whose Raft runs: each room of the program has declared its part. The world owns it. */
export interface Server extends ApiMember, SweepingMember, MonitoringMember {
  /** Looks at the peers' connections until the first ticks are skipped. */
  pollsLeft: number
}
