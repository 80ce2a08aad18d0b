import { assertDefined } from '../../src/base/assert.ts'
import { capabilitiesOf, type EtcdVersion } from '../../src/base/version.ts'
import type { ScenarioInput } from '../../src/index.ts'
import { readLibrary } from '../build/library.ts'

export type Machine = NonNullable<ScenarioInput['machines']>[number]

/** How the guides have you set up one version of etcd. */
export interface Platform {
  readonly version: EtcdVersion
  readonly discovery: NonNullable<ScenarioInput['discovery']>
  /** The sample config, filled in. Without v2 discovery, its --discovery flag is replaced. */
  readonly userData: string
  /** The sample config, filled in but otherwise unchanged. */
  readonly sample: string
  readonly clientPort: number
  readonly peerPort: number
}

export const COREOS_URL = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'
export const FLATCAR_URL = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'
const V3_ENDPOINT = 'http://discovery.example.com:2379'

const { files } = readLibrary()

export const readUserData = (name: string): string =>
  assertDefined(files[`user-data/${name}.yaml`], `a built-in scenario uses ${name}`)

export function createPlatform(version: EtcdVersion): Platform {
  const { hasV3Api, hasV2Discovery, clientPort, peerPort } = capabilitiesOf(version)
  const sample = readUserData(hasV3Api ? 'flatcar-document.butane' : 'new-cluster.cloud-config')
  const common = { version, sample, userData: sample, clientPort, peerPort }
  if (!hasV3Api) return { ...common, discovery: { url: COREOS_URL } }
  if (hasV2Discovery) return { ...common, discovery: { url: FLATCAR_URL, size: 3 } }
  return {
    ...common,
    discovery: { token: 'my-cluster', endpoint: V3_ENDPOINT, size: 3 },
    userData: sample.replace(
      `--discovery="${FLATCAR_URL}"`,
      `--discovery-token=my-cluster --discovery-endpoints=${V3_ENDPOINT}`,
    ),
  }
}

/** Declares m1, m2 and so on, which boot with the same user-data at these times, in seconds. */
export const bootMachines = (userData: string, times: readonly number[]): Machine[] =>
  times.map((time, index) => ({
    name: `m${index + 1}`,
    'private-ipv4': `10.10.10.${index + 1}`,
    'public-ipv4': `203.0.113.${index + 1}`,
    'boot-at': `${time}s`,
    'user-data': userData,
  }))
