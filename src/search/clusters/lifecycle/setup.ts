// The choices that hold for the whole life of a generated cluster.

import type { Random } from '../../../base/random.ts'
import { capabilitiesOf, type EtcdVersion, previousVersionOf } from '../../../base/version.ts'
import { flagsOf } from '../../../etcd/server/options/flag-table.ts'
import { profileOf } from '../../../etcd/server/profile.ts'
import { listBootstraps } from '../../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput } from '../../../harness/scenario/schema.ts'
import { drawLimits } from '../cluster.ts'
import type { EvenChoices } from '../even-choices.ts'

const TOKEN = '6a28e078895c5ec737174db2419bb2f3'

/** A second token of the same size, which the cluster does not use. */
export const SPARE_TOKEN = 'f7a93d1f0cd4d318c9ad0b624afb9cf9'

const SERVICE_URL = 'http://10.10.10.200:2379'

/** Draws a way to bootstrap, with a discovery service that suits it. */
export function drawBootstrap(random: Random, choices: EvenChoices, version: EtcdVersion) {
  const { hasV3Api } = capabilitiesOf(version)
  const method = choices.weighted(
    listBootstraps(version)
      .filter((name) => !hasV3Api || name !== 'discovery')
      .map((name) => [name.startsWith('discovery') ? (hasV3Api ? 4 : 2) : 1, name] as const),
  )
  // The service of 2019 ignores `prevExist`, on which etcd 0.4 relies to choose its first member.
  const service =
    method === 'discovery-v2'
      ? random.pick(['public-2014', 'public-2019', 'registry'] as const)
      : undefined
  const hasToken = method.startsWith('discovery')
  const discovery: NonNullable<ScenarioInput['discovery']> = {
    ...(service && { service }),
    ...(hasToken && service !== 'public-2019' && random.chance(20) && { members: 3 }),
  }
  return { method, service, hasToken, discovery }
}

export function drawSetup(random: Random, choices: EvenChoices, version: EtcdVersion) {
  const capabilities = capabilitiesOf(version)
  const { hasV3Api, hasV2Api, hasProxy, usesPlainSrvRecords } = capabilities
  const bootstrap = drawBootstrap(random, choices, version)
  const { method, service } = bootstrap
  const size = random.pick(hasV3Api ? [1, 1, 2, 2, 3, 3, 3, 4, 5] : [1, 2, 3, 3, 3, 3, 4])
  const snapshotCount = random.chance(70) && hasV3Api ? random.scaled(4, 16) : undefined
  const settings = {
    isStrict: random.chance(65),
    maxLearners: hasV3Api && flagsOf(version).has('max-learners') ? random.between(1, 2) : 1,
    activeSize: Math.max(size, random.between(3, 4)),
    hasAuth: hasV3Api && random.chance(25),
    /** True if the members advertise host names instead of addresses. */
    hasNames: hasV3Api && (method === 'dns' || random.chance(15)),
    /** The value of `--proxy` on a machine beside the cluster. With `off`, its etcd still becomes a proxy, because it finds the discovery token full. */
    proxyMode:
      hasProxy && random.chance(30)
        ? random.pick(['on', 'on', bootstrap.hasToken ? 'off' : 'on', 'readonly'] as const)
        : undefined,
    removeDelay: random.chance(95) ? 60 : 1800,
  }
  const flags = hasV3Api
    ? [
        // Fewer heartbeats make a run cheaper.
        ...(random.chance(85) ? ['--heartbeat-interval=200'] : []),
        ...(hasV2Api ? ['--enable-v2=true'] : []),
        ...(settings.maxLearners > 1 ? [`--max-learners=${settings.maxLearners}`] : []),
        ...(settings.isStrict ? [] : ['--strict-reconfig-check=false']),
        ...(snapshotCount ? [`--snapshot-count=${snapshotCount}`] : []),
      ]
    : [
        `-cluster-active-size=${settings.activeSize}`,
        ...(settings.removeDelay === 1800 ? [] : [`-cluster-remove-delay=${settings.removeDelay}`]),
      ]
  const registryUrl =
    service === 'registry' ? `${SERVICE_URL}/v2/keys/_etcd/registry` : 'https://discovery.etcd.io'
  const isV3 = method === 'discovery-v3'
  return {
    ...capabilities,
    ...bootstrap,
    ...settings,
    // The model cannot predict the known bugs of the releases that lack these fixes.
    keepsLearnerOnUpdate: hasV3Api && profileOf({ etcdVersion: version }).keepsLearnerOnUpdate,
    forcesOutLearners: hasV3Api && profileOf({ etcdVersion: version }).forcesOutLearners,
    forwardsPromotionToken: hasV3Api && profileOf({ etcdVersion: version }).forwardsPromotionToken,
    stopsBesideLostPeer: !hasV3Api || profileOf({ etcdVersion: version }).limitsVersionRequests,
    previousVersion: previousVersionOf(version),
    size,
    flags,
    snapshotCount,
    limits: hasV3Api
      ? { ...drawLimits(random), ...(snapshotCount && { 'catch-up-entries': 2 }) }
      : undefined,
    peerScheme: method === 'dns' && !usesPlainSrvRecords ? 'https' : 'http',
    token: TOKEN,
    serviceUrl: SERVICE_URL,
    registryUrl,
    /** False if the service lets a machine overwrite its registration. */
    detectsDuplicates: method === 'discovery-v2' && service !== 'public-2019',
    discovery: {
      ...bootstrap.discovery,
      ...(isV3 ? { token: TOKEN } : { url: `${registryUrl}/${TOKEN}` }),
      tokens: [SPARE_TOKEN],
    },
    tokenFlags: (token = TOKEN): readonly string[] =>
      isV3
        ? [`--discovery-token=${token}`, `--discovery-endpoints=${SERVICE_URL}`]
        : [`--discovery=${registryUrl}/${token}`],
  }
}

export type Setup = Readonly<ReturnType<typeof drawSetup>>
