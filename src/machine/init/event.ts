import type { ProcessId, Signal } from '../../sim/host/program.ts'

/** What happens to a machine as a whole. */
export type MachineEvent =
  | { readonly kind: 'machine.powered-on'; readonly boot: number; readonly machineId: string }
  | { readonly kind: 'machine.powered-off' }
  | { readonly kind: 'machine.crashed'; readonly disk: DiskEnd }
  | { readonly kind: 'machine.paused' }
  | { readonly kind: 'machine.resumed' }
  | { readonly kind: 'machine.wiped' }
  | { readonly kind: 'clock.skewed'; readonly byUs: number; readonly driftPpm: number }
  | { readonly kind: 'process.started'; readonly process: ProcessId; readonly program: string }
  | {
      readonly kind: 'process.exited'
      readonly process: ProcessId
      readonly program: string
      readonly code: number | null
      readonly signal: Signal | null
    }

/** What a crash leaves on the disk. */
export type DiskEnd = 'kept' | 'unsynced-lost' | 'torn' | 'wiped'
