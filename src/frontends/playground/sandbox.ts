// The sandbox is a scenario that is generated from its name, such as `sandbox:3.6:5:discovery`.
// Everything that the user does in it is an added step, so the page's URL encodes the whole session.
// `sandbox-playback.ts` decides when an action has settled, and `regression.ts` adds assertions when a
// session is saved.

import { capabilitiesOf, type EtcdVersion, hasV3Api, parseEtcdVersion } from '../../base/version.ts'
import type { Bootstrap } from '../../harness/scenario/schema.ts'
import type { AddedStep, UntimedStep } from './added-step.ts'

export interface Sandbox {
  readonly version: EtcdVersion
  /** The number of members at the start. */
  readonly size: number
  readonly bootstrap: Bootstrap
}

export const SANDBOX_SIZES = [1, 2, 3, 4, 5, 6, 7]

/** The cluster of the timeline of CoreOS's document. */
const DEFAULT_SANDBOX: Sandbox = { version: '0.4', size: 3, bootstrap: 'discovery' }

/** Returns the bootstrap methods that a sandbox of a version offers. */
export function listSandboxBootstraps(version: EtcdVersion): readonly Bootstrap[] {
  const { hasV2Discovery, hasV3Discovery } = capabilitiesOf(version)
  return [
    'discovery',
    ...(hasV2Discovery && hasV3Discovery ? (['discovery-v2'] as const) : []),
    'static',
  ]
}

/** Returns the sandbox that has the version of a run, and bootstraps as the run does. */
export function findSandboxFor(run: {
  readonly etcdVersion: EtcdVersion
  readonly service: string | null
  readonly v3Prefix: string | null
}): Sandbox {
  const { etcdVersion: version, service, v3Prefix } = run
  const isOlder = v3Prefix === null && listSandboxBootstraps(version).includes('discovery-v2')
  const bootstrap = service === null ? 'static' : isOlder ? 'discovery-v2' : 'discovery'
  return { ...DEFAULT_SANDBOX, version, bootstrap }
}

/** The maximum number of machines that fit on the stage. */
const MAX_SANDBOX_MACHINES = 12

export const formatSandboxName = ({ version, size, bootstrap }: Sandbox): string =>
  `sandbox:${version}:${size}${bootstrap === 'static' ? '' : `:${bootstrap}`}`

/** Parses `sandbox` or a result of `formatSandboxName`. Returns undefined for any other name. */
export function parseSandboxName(name: string): Sandbox | undefined {
  if (name === 'sandbox') return DEFAULT_SANDBOX
  const [, release = '', digit, method = 'static'] =
    /^sandbox:(\d\.\d):(\d)(?::(.+))?$/.exec(name) ?? []
  const [version, size] = [parseEtcdVersion(release), Number(digit)]
  if (version === undefined || !SANDBOX_SIZES.includes(size)) return undefined
  const bootstrap = listSandboxBootstraps(version).find((known) => known === method)
  return bootstrap && { version, size, bootstrap }
}

/**
 * Returns the options of the sandbox that `RunSpec.scenarioName` names. Returns undefined for any
 * other scenario, including a file that is named like a sandbox.
 */
export const sandboxOf = ({
  scenarioName,
  file,
}: {
  scenarioName: string
  file?: string
}): Sandbox | undefined => (file === undefined ? parseSandboxName(scenarioName) : undefined)

/**
 * Returns the sandbox's scenario file. It runs until etcd accepts membership changes, which is five
 * seconds after the members have connected.
 */
export function formatSandboxScenario({ version, size, bootstrap }: Sandbox): string {
  return `title: Sandbox
description: A cluster of your own. Write keys, change the membership and inject faults.
etcd-version: "${version}"
cluster: { size: ${size}, bootstrap: ${bootstrap}, spares: 1 }
duration: 15s
`
}

/** A sandbox that has a spare gets another whenever a step starts the last one. */
export function countSpares(size: number, spares: number, steps: readonly AddedStep[]): number {
  const started = steps.flatMap(({ boot, join }) => [boot, join].flat())
  let count = size + spares
  while (spares > 0 && count < MAX_SANDBOX_MACHINES && started.includes(`m${count}`)) count += 1
  return count - size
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
