import { hostOf, isLocalAddress, portOf, schemeOf } from '../../../../base/address.ts'
import { addressOf, findMachineByUrl, lastEtcdOn, mainClusterId } from '../../facts/members.ts'
import {
  configuredValue,
  type ErrorPattern,
  type FailedStart,
  findOwnClusterEntry,
} from './flag-fixes.ts'

/** Captures the URL that `--initial-cluster` has for the member's name, and the URL that the member advertises. */
export const LISTED_URL_NOT_ADVERTISED =
  /--initial-cluster has \S*?=(\S+) but missing from --initial-advertise-peer-urls=(\S+)/

/**
 * Detects that the URL listed under a member's name belongs to another machine (`owner`), while the
 * member's own URL is listed under the name `ownName`. If `owner` has that name, the two entries
 * are swapped.
 */
export function findNameClash(
  failure: FailedStart,
  listed: string,
): { readonly owner: string; readonly ownName: string; readonly isSwap: boolean } | undefined {
  const owner = findMachineByUrl(failure.facts, listed)
  const ownName = findOwnClusterEntry(failure, configuredValue(failure, 'initial-cluster'))?.split(
    '=',
  )[0]
  if (owner === undefined || owner === failure.machine || ownName === undefined) return undefined
  return {
    owner,
    ownName,
    isSwap: lastEtcdOn(failure.facts, owner)?.config.name === ownName.trim(),
  }
}

/**
 * etcd 3.4 errors about an `--initial-cluster` that does not match the local member.
 *
 * Source: etcd v3.4.23, etcdserver/config.go.
 */
export const INITIAL_CLUSTER_PATTERNS: readonly ErrorPattern[] = [
  {
    pattern: /couldn't find local name "(.*?)" in the initial cluster/,
    describe(failure, [, name = '']) {
      const entry = findOwnClusterEntry(failure, configuredValue(failure, 'initial-cluster'))
      const ownName = entry?.split('=')[0]
      const url = configuredValue(failure, 'initial-advertise-peer-urls')
      // A joining member must be added first, which the member-not-added rule reports.
      const isJoiner =
        failure.config?.bootstrapMode === 'existing' && mainClusterId(failure.facts) !== ''
      if (ownName === undefined && isJoiner) return undefined
      if (ownName === undefined && url !== '') {
        const list = `${configuredValue(failure, 'initial-cluster')},${name}=${url}`
        return {
          name: 'name-not-in-initial-cluster',
          causeText: `${failure.machine} is missing from its own --initial-cluster.`,
          fixText: `List all members, and use the same value on every machine: --initial-cluster=${list}.`,
        }
      }
      if (ownName?.trim() === name) {
        return {
          name: 'name-not-in-initial-cluster',
          causeText: `--initial-cluster on ${failure.machine} contains spaces, which become part of the names: it lists "${ownName}", not "${name}".`,
          fixText: 'Remove the spaces from --initial-cluster.',
        }
      }
      return {
        name: 'name-not-in-initial-cluster',
        causeText: `etcd on ${failure.machine} is named "${name}", but that name is not in --initial-cluster${ownName === undefined ? '' : `, which lists its peer URL under "${ownName}"`}.`,
        fixText: `Use the same name in --name and in the --initial-cluster entry for ${failure.machine}.`,
      }
    },
  },
  {
    pattern: LISTED_URL_NOT_ADVERTISED,
    describe(failure, [, listed = '', advertised = '']) {
      const { facts, machine } = failure
      const clash = findNameClash(failure, listed)
      // The rules for duplicate names report these cases.
      if (listed.includes(',') || clash?.isSwap === false) return undefined
      if (clash !== undefined) {
        const [name, other] = [configuredValue(failure, 'name'), clash.ownName.trim()]
        const hasSpaces = /\s/.test(configuredValue(failure, 'initial-cluster'))
        return {
          name: 'peer-url-mismatch',
          causeText: `${name} and ${other} are swapped in --initial-cluster on ${machine}: it lists ${name} as ${listed}, and ${advertised}, which ${name} advertises, as ${other}.${hasSpaces ? ' It also contains spaces, which become part of the names.' : ''}`,
          fixText: `Swap the two URLs${hasSpaces ? ' and remove the spaces' : ''}, unless this machine is meant to be ${other}, in which case its --name is wrong.`,
        }
      }
      const hasPeerTls =
        configuredValue(failure, 'peer-cert-file') !== '' ||
        configuredValue(failure, 'peer-auto-tls') === 'true'
      if (listed === advertised.replace('http:', 'https:') && !hasPeerTls) {
        return {
          name: 'peer-url-mismatch',
          causeText: `--initial-cluster lists ${machine} with https://, but it advertises ${advertised}. Without certificates, it serves plain HTTP.`,
          fixText: `Use ${advertised} for ${machine} in --initial-cluster.`,
        }
      }
      const isDefault = configuredValue(failure, 'initial-cluster') === '' && isLocalAddress(listed)
      const causeText = `--initial-cluster ${isDefault ? 'is not set, and its default ' : ''}lists ${machine} as ${listed}, but its --initial-advertise-peer-urls is ${advertised}.`
      const addresses = facts.addresses.get(machine) ?? []
      if (!addresses.includes(hostOf(listed)) && addresses.includes(hostOf(advertised))) {
        return {
          name: 'peer-url-mismatch',
          causeText: `${causeText} The advertised URL is the correct one.`,
          fixText: `Use ${advertised} for ${machine} in --initial-cluster.`,
        }
      }
      return {
        name: 'peer-url-mismatch',
        causeText,
        fixText: `Use the same URL in both flags, for example --initial-advertise-peer-urls=${listed}.`,
      }
    },
  },
  {
    pattern: /--initial-advertise-peer-urls has (\S+) but missing from --initial-cluster=(\S+)/,
    describe(failure, [, advertised = '', whole = '']) {
      const name = whole.split('=')[0] ?? ''
      const listed = configuredValue(failure, 'initial-cluster')
        .split(',')
        .flatMap((pair) => (pair.startsWith(`${name}=`) ? [pair.slice(name.length + 1)] : []))
      const { machine } = failure
      return {
        name: 'peer-url-mismatch',
        causeText: `${machine} advertises the peer URL ${advertised}, which is not in --initial-cluster.`,
        fixText:
          listed.length === 0
            ? `Use ${advertised} in the --initial-cluster entry for ${machine}.`
            : `Advertise the listed URL (--initial-advertise-peer-urls=${listed.join(',')}), or add ${name}=${advertised} to --initial-cluster on every machine.`,
      }
    },
  },
  {
    pattern: /failed to resolve \S+ to match --initial-cluster=/,
    describe(failure) {
      const flags = ['initial-advertise-peer-urls', 'initial-cluster'].flatMap((flag) => {
        const value = configuredValue(failure, flag)
        const unique = [...new Set(value.split(','))].join(',')
        return value === unique ? [] : [[flag, unique] as const]
      })
      // A failed lookup gives the same error.
      if (flags.length === 0) return undefined
      return {
        name: 'peer-url-mismatch',
        causeText: `A peer URL of ${failure.machine} is repeated in --initial-cluster or --initial-advertise-peer-urls, and etcd requires the same number of URLs in both.`,
        fixText: `Remove the duplicate: ${flags.map(([flag, value]) => `--${flag}=${value}`).join(' and ')}.`,
      }
    },
  },
  {
    pattern: /initial cluster (\S+) has duplicate url/,
    describe({ facts }, [, cluster = '']) {
      const owners = new Map(
        facts.starts.map((start) => [start.config.name, addressOf(facts, start.machine)]),
      )
      const pairs = cluster.split(',').map((pair) => {
        const [name = '', url = ''] = pair.split('=')
        const owner = owners.get(name)
        return [
          name,
          owner === undefined ? url : `${schemeOf(url)}://${owner}:${portOf(url)}`,
        ] as const
      })
      const list = pairs.map((pair) => pair.join('=')).join(',')
      // The list still has a duplicate if a member's machine is unknown.
      const value = new Set(pairs.map(([, url]) => url)).size === pairs.length ? `=${list}` : ''
      return {
        name: 'duplicate-peer-url',
        causeText:
          '--initial-cluster uses the same peer URL for several members, but each member needs a unique one.',
        problemKey: 'initial-cluster',
        fixText: `Use each machine's own address, both in --initial-cluster${value} and in --initial-advertise-peer-urls.`,
      }
    },
  },
]
