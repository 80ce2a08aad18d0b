import type { DiagnosisContext } from '../../analysis/diagnosis/facts/facts.ts'
import { hasV3Api, V3_VERSIONS } from '../../base/version.ts'
import { gateOfFlag } from '../../etcd/server/options/feature-gates.ts'
import { flagsOf } from '../../etcd/server/options/flag-table.ts'
import { FLAGS as FLAGS_04 } from '../../etcd/v04/options/flag-table.ts'
import { lintDocument } from '../scenario/lint-document.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { RunView } from './run-view.ts'

/** Collects the configuration that diagnosis rules need and that the trace does not contain. */
export function createDiagnosisContext(
  run: Pick<RunView, 'violations'> &
    Partial<Pick<RunView, 'members'>> & {
      readonly scenario: Scenario
      readonly now: number
    },
): DiagnosisContext {
  const { scenario, now } = run
  const { etcdVersion, machines, discovery, network, expect } = scenario
  const expected = new Set(
    expect.flatMap(({ assertions }) =>
      assertions.flatMap((assertion) =>
        assertion.kind === 'violated' ? [assertion.invariant] : [],
      ),
    ),
  )
  const addresses = machines.map(({ name, privateIpv4, publicIpv4, names = [] }) => {
    return [name, [privateIpv4, ...(publicIpv4 === null ? [] : [publicIpv4]), ...names]] as const
  })
  const regions = new Map(machines.map(({ name, region = '' }) => [name, region]))
  return {
    etcdVersion,
    now,
    addresses: new Map(addresses),
    userData: new Map(
      machines.flatMap(({ name, userData }) => (userData === null ? [] : [[name, userData]])),
    ),
    services: new Map(
      machines.flatMap(({ name, etcd }) => (etcd === undefined ? [] : [[name, etcd]])),
    ),
    members: run.members?.() ?? null,
    problems: [],
    assertedRequests: new Set(
      expect.flatMap(({ assertions }) =>
        assertions.flatMap((assertion) =>
          assertion.kind === 'response' || assertion.kind === 'command' ? [assertion.id] : [],
        ),
      ),
    ),
    findUserDataError(machine) {
      const { userData = null } = machines.find(({ name }) => name === machine) ?? {}
      const issues = userData === null ? [] : lintDocument('user-data', userData)
      return issues.find(({ severity }) => severity === 'error')
    },
    tokens: discovery?.tokens ?? [],
    tokenSize: discovery?.size,
    discoveryHosts: discovery === null ? [] : [...discovery.names, discovery.ip],
    flags: [...(hasV3Api(etcdVersion) ? flagsOf(etcdVersion) : FLAGS_04).keys()],
    versionsWithFlag: (flag) => V3_VERSIONS.filter((version) => flagsOf(version).has(flag)),
    installedVersion: (machine) =>
      machines.find(({ name }) => name === machine)?.etcdVersion ?? etcdVersion,
    gateOfFlag,
    bugs: scenario.bugs,
    fsyncUs: network.fsyncLatency.to,
    latencyUs(from, to) {
      const link = network.links.findLast(
        (candidate) => candidate.from === from && candidate.to === to,
      )
      const isInterRegion = regions.get(from) !== regions.get(to)
      return (link?.latency ?? (isInterRegion ? network.interRegionLatency : network.latency)).to
    },
    violated: run.violations().filter(({ invariant }) => !expected.has(invariant)),
  }
}
