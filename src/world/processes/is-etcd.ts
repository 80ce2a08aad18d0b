/** Returns true for the etcd server, whichever command has started it. See `toEtcdCommand`. */
export const isEtcd = (program: string): boolean => program === 'etcd'
