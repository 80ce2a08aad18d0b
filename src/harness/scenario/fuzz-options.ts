import type { EtcdVersion } from '../../base/version.ts'
import { WORKLOAD_FEATURES } from '../../etcd/workload/config.ts'

/**
 * The kinds of generated scenario, as described in docs/reference/generator.md. A group of workload operations, such
 * as `membership`, stands for the `traffic` runs whose clients use that group.
 */
export const FUZZ_KINDS = [
  'lifecycle',
  'bootstrap',
  'traffic',
  'operations',
  'upgrade',
  'crash-recovery',
  ...WORKLOAD_FEATURES,
] as const

/** A kind of fuzz run, or a group of workload operations that the run must use. */
export type FuzzKind = (typeof FUZZ_KINDS)[number]

/** Options for generating a fuzz run. The seed determines everything else. */
export interface FuzzOptions {
  /** The etcd version of the generated cluster. */
  readonly etcdVersion: EtcdVersion
  /** The kinds of run to generate, each equally often. Default: a mix of all kinds. */
  readonly kinds?: readonly FuzzKind[]
}
