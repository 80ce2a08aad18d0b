// The differences between the releases of the 3.x server, as data. A process keeps the profile
// that it started with, so the members of one cluster, and successive processes on one data
// directory, can have different ones. Flags are in `options/flag-table.ts`.

import { assertDefined } from '../../base/assert.ts'
import { capabilitiesOf, type EtcdCapabilities, type EtcdVersion } from '../../base/version.ts'
import type { System } from '../../sim/host/system.ts'

/** How one release of the server behaves. */
export interface ServerProfile extends EtcdCapabilities {
  readonly version: EtcdVersion
  readonly goVersion: string
  /** Whether the error about a positional argument puts it in double quotes. */
  readonly doubleQuotesArguments: boolean
}

const V3_4: ServerProfile = {
  ...capabilitiesOf('3.4'),
  version: '3.4',
  goVersion: 'go1.19.8',
  doubleQuotesArguments: false,
}

const V3_5: ServerProfile = {
  ...V3_4,
  ...capabilitiesOf('3.5'),
  version: '3.5',
  goVersion: 'go1.26.3',
}

const V3_6: ServerProfile = {
  ...V3_5,
  ...capabilitiesOf('3.6'),
  version: '3.6',
  doubleQuotesArguments: true,
}

const V3_7: ServerProfile = { ...V3_6, ...capabilitiesOf('3.7'), version: '3.7' }

const PROFILES = new Map([V3_4, V3_5, V3_6, V3_7].map((profile) => [profile.version, profile]))

/** Returns the profile of a process. */
export const profileOf = ({ etcdVersion }: Pick<System, 'etcdVersion'>): ServerProfile =>
  assertDefined(PROFILES.get(etcdVersion), 'only etcd 3.x has a server profile')
