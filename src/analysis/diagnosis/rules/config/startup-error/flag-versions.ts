import { capabilitiesOf } from '../../../../../base/version.ts'
import { hasServed, versionOn } from '../../../facts/members.ts'
import { configuredValue, type ErrorExplanation, type FailedStart } from './flag-fixes.ts'

/**
 * Explains a flag that only other versions of etcd have. Removing a flag gives up what it does, so
 * the fix is an edit only if a successor takes its place, or if no data depends on it.
 */
export function describeFlagOfAnotherVersion(failure: FailedStart, flag: string): ErrorExplanation {
  const { facts, machine } = failure
  const version = versionOn(facts, machine)
  const { release } = capabilitiesOf(version)
  const versions = facts.versionsWithFlag(flag)
  const causeText = `etcd on ${machine} was started with --${flag}, which is valid in etcd ${versions.join(', ')}, but not in ${release}.`
  const common = { name: 'flag-of-another-version', causeText, flag, fixParams: [flag] }
  const exists = (name: string) => facts.versionsWithFlag(name).includes(version)
  const value = configuredValue(failure, flag) || 'true'

  const gate = facts.gateOfFlag(flag)
  if (gate !== undefined && exists('feature-gates')) {
    const setting = `${gate}=${value}`
    const gates = [configuredValue(failure, 'feature-gates'), setting].filter((own) => own !== '')
    return {
      ...common,
      fixText: `Replace the flag with its successor, --feature-gates=${setting}.`,
      flags: { [flag]: null, 'feature-gates': gates.join(',') },
    }
  }
  const renamed = flag.startsWith('experimental-')
    ? flag.replace('experimental-', '')
    : `experimental-${flag}`
  if (exists(renamed)) {
    return {
      ...common,
      fixText: `Use --${renamed}, which is its name in etcd ${version}.`,
      flags: { [flag]: null, [renamed]: value },
    }
  }
  // A member that has served the v2 API may hold v2 keys, whether or not the scenario wrote any.
  if (/^(experimental-)?enable-v2/.test(flag) && value !== 'false' && hasServed(facts, machine)) {
    const hasV2Keys = [...facts.writtenKeys.keys()].some((key) => key.startsWith('v2 '))
    return {
      ...common,
      ...(hasV2Keys ? { name: 'v2-data' } : {}),
      causeText: `${causeText} That release has no v2 API, so it cannot serve ${hasV2Keys ? 'the' : 'any'} v2 keys of ${machine}.`,
      fixText: `Keep the data directory, go back to etcd ${versions.at(-1)}, and copy the v2 keys to the v3 API and delete them before you upgrade without the flag.`,
    }
  }
  // Without its way of finding the others, each member would bootstrap a cluster of its own.
  if (flag.startsWith('discovery'))
    return {
      ...common,
      fixText: 'List the members in --initial-cluster instead, or run a version that has the flag.',
    }
  return {
    ...common,
    fixText: 'Remove the flag and do without what it configures, or run a version that has it.',
    flags: { [flag]: null },
  }
}
