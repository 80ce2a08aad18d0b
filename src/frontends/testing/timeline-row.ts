import type { SimTime } from '../../base/time.ts'

/**
 * An event in the timeline: a fault, a change in the cluster, or something that an application did.
 */
export interface TimelineRow {
  readonly at: SimTime
  /** Empty if the row concerns no single host. */
  readonly host: string
  readonly kind:
    | 'fault'
    | 'step'
    | 'cluster'
    | 'expiry'
    | 'server'
    | 'write'
    | 'process'
    | 'log'
    | 'call'
    | 'failed'
  readonly text: string
}
