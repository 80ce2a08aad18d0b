import type { EtcdVersion } from '../../base/version.ts'

/** The default ports of an etcd version. */
export interface DefaultPorts {
  readonly clientPort: number
  readonly peerPort: number
}

const DEFAULT_PORTS: Readonly<Record<EtcdVersion, DefaultPorts>> = {
  '0.4': { clientPort: 4001, peerPort: 7001 },
  '3.4': { clientPort: 2379, peerPort: 2380 },
}

export function getDefaultPorts(etcdVersion: EtcdVersion): DefaultPorts {
  return DEFAULT_PORTS[etcdVersion]
}

export function isEtcdVersion(text: string): text is EtcdVersion {
  return text === '0.4' || text === '3.4'
}
