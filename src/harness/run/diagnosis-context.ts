import type { DiagnosisContext } from '../../analysis/diagnosis/facts/facts.ts'
import { FLAGS as FLAGS_34 } from '../../etcd/server/options/flag-table.ts'
import { FLAGS as FLAGS_04 } from '../../etcd/v04/options/flag-table.ts'
import { lintUserData } from '../../machine/lint/lint.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { RunView } from './run-view.ts'

/** What the events of a run do not say of themselves. */
export function createDiagnosisContext(
  run: Pick<RunView, 'violations'> & { readonly scenario: Scenario; readonly now: number },
): DiagnosisContext {
  const { scenario, now } = run
  const { edition, machines, discovery, network, expect } = scenario
  const meant = new Set(
    expect.flatMap(({ claims }) =>
      claims.flatMap((claim) => (claim.kind === 'violated' ? [claim.invariant] : [])),
    ),
  )
  const addresses = machines.map(({ name, privateIpv4, publicIpv4, names = [] }) => {
    return [name, [privateIpv4, ...(publicIpv4 === null ? [] : [publicIpv4]), ...names]] as const
  })
  const regions = new Map(machines.map(({ name, region = '' }) => [name, region]))
  return {
    edition,
    now,
    addresses: new Map(addresses),
    documents: new Map(
      machines.flatMap(({ name, userData }) => (userData === null ? [] : [[name, userData]])),
    ),
    mistakeIn(machine) {
      const { userData = null } = machines.find(({ name }) => name === machine) ?? {}
      const issues = userData === null ? [] : lintUserData('user-data', userData)
      return issues.find(({ severity }) => severity === 'error')
    },
    tokens: discovery?.tokens ?? [],
    service: discovery === null ? [] : [...discovery.names, discovery.ip],
    flags: [...(edition === '3.4' ? FLAGS_34 : FLAGS_04).keys()],
    bugs: scenario.bugs,
    syncUs: network.syncTime.to,
    latencyUs(from, to) {
      const link = network.links.findLast((one) => one.from === from && one.to === to)
      const isFar = regions.get(from) !== regions.get(to)
      return (link?.latency ?? (isFar ? network.betweenRegions : network.latency)).to
    },
    violated: run.violations().filter(({ invariant }) => !meant.has(invariant)),
  }
}
