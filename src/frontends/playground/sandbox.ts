// The sandbox is a scenario that is generated from its name, such as `sandbox:3.6:5:discovery`.
// Everything that the user does in it is an added step, so the page's URL encodes the whole session.
// `regression.ts` adds assertions when a session is saved.

import type { Playback } from '../../analysis/render/playback/playback.ts'
import {
  capabilitiesOf,
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  hasV3Api,
  parseEtcdVersion,
} from '../../base/version.ts'
import type { Bootstrap } from '../../harness/scenario/schema.ts'
import type { AddedStep, UntimedStep } from './added-step.ts'
import type { RunSpec } from './run-spec.ts'

export interface Sandbox {
  readonly version: EtcdVersion
  /** The number of members at the start. */
  readonly size: number
  readonly bootstrap: Bootstrap
}

export const SANDBOX_SIZES = [1, 2, 3, 4, 5, 6, 7]

/** The bootstrap methods that every etcd version has. */
export const SANDBOX_BOOTSTRAPS: readonly Bootstrap[] = ['static', 'discovery']

/** The maximum number of machines that fit on the stage. */
export const MAX_SANDBOX_MACHINES = 12

export const formatSandboxName = ({ version, size, bootstrap }: Sandbox): string =>
  `sandbox:${version}:${size}${bootstrap === 'static' ? '' : `:${bootstrap}`}`

/** Parses `sandbox` or a result of `formatSandboxName`. Returns undefined for any other name. */
export function parseSandboxName(name: string): Sandbox | undefined {
  const match = /^sandbox(?::(\d\.\d):(\d)(?::(\w+))?)?$/.exec(name)
  if (match === null) return undefined
  const version = parseEtcdVersion(match[1] ?? DEFAULT_ETCD_VERSION)
  const size = Number(match[2] ?? 3)
  const bootstrap = SANDBOX_BOOTSTRAPS.find((known) => known === (match[3] ?? 'static'))
  if (version === undefined || bootstrap === undefined) return undefined
  return SANDBOX_SIZES.includes(size) ? { version, size, bootstrap } : undefined
}

/**
 * Returns the options of the sandbox that `RunSpec.scenarioName` names. Returns undefined for any
 * other scenario, including a file that is named like a sandbox.
 */
export const sandboxOf = ({ scenarioName, file }: RunSpec): Sandbox | undefined =>
  file === undefined ? parseSandboxName(scenarioName) : undefined

/**
 * Returns the sandbox's scenario file. The scenario has only the spares that `steps` join, so that
 * no unused machine is on the stage, and runs until etcd accepts membership changes, which is five
 * seconds after the members have connected.
 */
export function formatSandboxScenario(
  { version, size, bootstrap }: Sandbox,
  steps: readonly AddedStep[],
): string {
  const joined = steps.map(({ join }) => Number(/"m(\d+)"/.exec(JSON.stringify(join))?.[1] ?? 0))
  const spares = Math.min(MAX_SANDBOX_MACHINES, Math.max(size, ...joined)) - size
  return `title: Sandbox
description: A cluster of your own. Write keys, change the membership and inject faults.
etcd-version: "${version}"
cluster: { size: ${size}, bootstrap: ${bootstrap}, spares: ${spares} }
duration: 15s
`
}

/** Returns the step that removes a member through the member on the machine `via`. */
export function createRemovalStep(
  member: string,
  via: { readonly name: string; readonly ip: string },
  version: EtcdVersion,
): UntimedStep {
  if (hasV3Api(version)) return { etcdctl: { run: `member remove $${member}`, from: via.name } }
  const url = `http://${via.ip}:${capabilitiesOf(version).peerPort}/v2/admin/machines/${member}`
  return { curl: { url, method: 'DELETE', redirects: 1, from: via.name } }
}

/** Adds a picture to the stops that are about Raft, as in a lesson. A violation needs the whole state. */
export function withSandboxPictures(playback: Playback): Playback {
  if (playback.violations.length > 0) return playback
  const show = ['requests', 'terms', 'votes', 'logs', 'appends'] as const
  const stops = playback.stops.map((stop) => (stop.view === 'raft' ? { ...stop, show } : stop))
  return { ...playback, stops }
}
