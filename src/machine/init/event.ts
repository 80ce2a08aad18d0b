import type { MemberFile } from '../../sim/host/disk.ts'
import type { ProcessId, Signal } from '../../sim/host/program.ts'

/** Lifecycle events of a machine, its clock and its processes. */
export type MachineEvent =
  | { readonly kind: 'machine.powered-on'; readonly boot: number; readonly machineId: string }
  | { readonly kind: 'machine.powered-off' }
  | { readonly kind: 'machine.crashed'; readonly disk: DiskCrashMode }
  | { readonly kind: 'machine.paused' }
  | { readonly kind: 'machine.resumed' }
  | { readonly kind: 'machine.wiped' }
  | { readonly kind: 'disk.wiped'; readonly file: MemberFile; readonly dataDir: string }
  | { readonly kind: 'clock.skewed'; readonly byUs: number; readonly driftPpm: number }
  | { readonly kind: 'process.started'; readonly process: ProcessId; readonly program: string }
  | {
      readonly kind: 'process.exited'
      readonly process: ProcessId
      readonly program: string
      readonly code: number | null
      readonly signal: Signal | null
    }

/**
 * The effect of a crash on the disk: all writes are kept, unsynced writes are lost, unsynced writes
 * are lost and the oldest leaves a torn record, or the disk is wiped.
 */
export type DiskCrashMode = 'kept' | 'unsynced-lost' | 'torn' | 'wiped'
