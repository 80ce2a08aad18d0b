import type { EtcdVersion } from '../../base/version.ts'

/** What a scenario takes for granted about an edition's etcd. */
export interface VersionTraits {
  readonly clientPort: number
  readonly peerPort: number
}

const TRAITS: Readonly<Record<EtcdVersion, VersionTraits>> = {
  '0.4': { clientPort: 4001, peerPort: 7001 },
  '3.4': { clientPort: 2379, peerPort: 2380 },
}

/** The traits of an edition. */
export function versionTraits(edition: EtcdVersion): VersionTraits {
  return TRAITS[edition]
}

/** Whether a text names an edition. */
export function isEtcdVersion(text: string): text is EtcdVersion {
  return text === '0.4' || text === '3.4'
}
