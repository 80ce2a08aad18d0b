import type { Edition } from '../../base/version.ts'

/** What a scenario takes for granted about an edition's etcd. */
export interface EditionTraits {
  readonly clientPort: number
  readonly peerPort: number
}

const TRAITS: Readonly<Record<Edition, EditionTraits>> = {
  '0.4': { clientPort: 4001, peerPort: 7001 },
  '3.4': { clientPort: 2379, peerPort: 2380 },
}

/** The traits of an edition. */
export function editionTraits(edition: Edition): EditionTraits {
  return TRAITS[edition]
}

/** Whether a text names an edition. */
export function isEdition(text: string): text is Edition {
  return text === '0.4' || text === '3.4'
}
