import type { Command } from '../systemd/commands.ts'

/** Something that could affect etcd on a real machine, and is not simulated. */
export interface Omission {
  /** The item of `allow-skipped` that accepts it, such as `certs.service` or `ProtectSystem`. */
  readonly item: string
  /** The subject of a sentence that ends in "is not simulated". */
  readonly what: string
  /** How to do without it, in sentences without the last full stop. Absent if it can only be accepted. */
  readonly fix?: string
}

/** The programs that run a command which their arguments give. */
export const WRAPPERS = [
  'sh',
  'bash',
  'env',
  'nice',
  'ionice',
  'chrt',
  'taskset',
  'numactl',
  'nohup',
]

/**
 * Returns the item of `allow-skipped` for a command in etcd's unit. Other arguments are another item.
 * It does not end in white space, which a scenario's items lose.
 */
export const itemOfCommand = (
  key: string,
  { path, args }: Pick<Command, 'path' | 'args'>,
): string => `${key}=${[path, ...args].join(' ')}`.trimEnd()
