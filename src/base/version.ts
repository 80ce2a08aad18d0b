/** The simulated etcd release: 0.4.9 or 3.4.23. */
export type EtcdVersion = '0.4' | '3.4'

/** The version that is simulated unless another one is chosen. */
export const DEFAULT_ETCD_VERSION: EtcdVersion = '3.4'
