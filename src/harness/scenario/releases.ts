import { capabilitiesOf } from '../../base/version.ts'
import type { Scenario } from './scenario.ts'

/** Returns the releases of etcd that a scenario installs or starts, such as `3.5.30`, in that order. */
export function listReleases({ etcdVersion, machines, steps }: Scenario): readonly string[] {
  const versions = [
    ...machines.map((machine) => machine.etcdVersion ?? etcdVersion),
    ...steps.flatMap(({ actions }) =>
      actions.flatMap((action) =>
        action.kind === 'upgrade' || action.kind === 'start' ? (action.etcdVersion ?? []) : [],
      ),
    ),
  ]
  return [...new Set(versions.map((version) => capabilitiesOf(version).release))]
}
