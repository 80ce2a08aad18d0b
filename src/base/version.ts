/** Which etcd a world is about: 0.4.9, or 3.4.23 with its v2 API. */
export type EtcdVersion = '0.4' | '3.4'
