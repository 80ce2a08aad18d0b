/** Returns true for the etcd server, whichever command has started it. See `toEtcdCommand`. */
export const isEtcd = (program: string): boolean => program === 'etcd'

/** Go exits with this code after a panic or an unknown flag. */
export const PANIC_CODE = 2
