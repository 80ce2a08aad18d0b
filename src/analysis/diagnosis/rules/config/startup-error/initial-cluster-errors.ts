import { addressOf, hostOf, mainClusterId, ownerOf, portOf } from '../../../facts/members.ts'
import {
  type ErrorPattern,
  entryOf,
  given,
  peerFlags,
  type Refused,
  relisted,
} from './flag-fixes.ts'

/** Captures the URL that `--initial-cluster` has for the member's name, and the URL that the member advertises. */
export const LISTED_URL_NOT_ADVERTISED =
  /--initial-cluster has \S*?=(\S+) but missing from --initial-advertise-peer-urls=(\S+)/

/** Checks whether the URL listed under a member's name is another machine's (`owner`), while its own is listed as `own`. */
export function nameClash(
  refused: Refused,
  listed: string,
): { readonly owner: string; readonly own: string } | undefined {
  const owner = ownerOf(refused.facts, listed)
  const own = entryOf(refused, given(refused, 'initial-cluster'))?.split('=')[0]
  return owner === undefined || owner === refused.machine || own === undefined
    ? undefined
    : { owner, own }
}

/**
 * What etcd 3.4 says when `--initial-cluster` does not fit to the member itself. Source: etcd v3.4.23,
 * etcdserver/config.go.
 */
export const INITIAL_CLUSTER_PATTERNS: readonly ErrorPattern[] = [
  {
    words: /couldn't find local name "(.*?)" in the initial cluster/,
    describe(refused, [, name = '']) {
      const entry = entryOf(refused, given(refused, 'initial-cluster'))
      const own = entry?.split('=')[0]
      const url = given(refused, 'initial-advertise-peer-urls')
      // Whoever joins has to be added first; that is told by another cause.
      const isJoiner = refused.config?.begins === 'existing' && mainClusterId(refused.facts) !== ''
      if (own === undefined && isJoiner) return undefined
      if (own === undefined && url !== '') {
        const list = `${given(refused, 'initial-cluster')},${name}=${url}`
        return {
          name: 'name-not-listed',
          sentence: `${refused.machine} is not among the members of its own --initial-cluster.`,
          remedyParams: [list],
          remedy: `Write all members into it, on every machine the same: --initial-cluster=${list}.`,
          flags: { 'initial-cluster': list },
        }
      }
      return {
        name: 'name-not-listed',
        sentence: `The etcd of ${refused.machine} is called "${name}", and --initial-cluster has no such name${own === undefined ? '' : `: there its address is that of "${own}"`}.`,
        remedy: `Write one name into --name and into the entry of ${refused.machine} in --initial-cluster.`,
        ...(own === undefined ? {} : { flags: { name: own } }),
      }
    },
  },
  {
    words: LISTED_URL_NOT_ADVERTISED,
    describe(refused, [, listed = '', advertised = '']) {
      const { facts, machine } = refused
      // The duplicate-name rule reports this case.
      if (nameClash(refused, listed) !== undefined) return undefined
      if (listed === advertised.replace('http:', 'https:')) {
        return {
          name: 'addresses-differ',
          sentence: `--initial-cluster has https:// for ${machine}, and its peer address is ${advertised}: without certificates it speaks plain HTTP.`,
          remedyParams: ['scheme', advertised],
          remedy: `Write ${advertised} for ${machine} into --initial-cluster of every machine, and empty the data directories of those that have run with the other one.`,
          fixes: relisted(facts, listed, advertised),
        }
      }
      const sentence = `--initial-cluster has ${listed} for ${machine}, and --initial-advertise-peer-urls says ${advertised}.`
      const addresses = facts.addresses.get(machine) ?? []
      if (!addresses.includes(hostOf(listed)) && addresses.includes(hostOf(advertised))) {
        return {
          name: 'addresses-differ',
          sentence: `${sentence} The second is right.`,
          remedyParams: ['list', advertised],
          remedy: `Write ${advertised} into --initial-cluster, on every machine, and begin again with empty disks.`,
          fixes: relisted(facts, listed, advertised),
        }
      }
      return {
        name: 'addresses-differ',
        sentence,
        remedyParams: ['advertise', listed],
        remedy: `Write the same URL into both, such as --initial-advertise-peer-urls=${listed}.`,
        flags: peerFlags(listed),
      }
    },
  },
  {
    words: /--initial-advertise-peer-urls has (\S+) but missing from --initial-cluster=(\S+)/,
    describe(refused, [, advertised = '', whole = '']) {
      const name = whole.split('=')[0] ?? ''
      const listed = given(refused, 'initial-cluster')
        .split(',')
        .flatMap((pair) => (pair.startsWith(`${name}=`) ? [pair.slice(name.length + 1)] : []))
      const { machine } = refused
      return {
        name: 'addresses-differ',
        sentence: `${machine} gives out ${advertised} as its peer address, and --initial-cluster does not have it.`,
        remedyParams: listed.length === 0 ? [advertised] : [advertised, name, listed],
        remedy:
          listed.length === 0
            ? `Write ${advertised} into the entry of ${machine} in --initial-cluster.`
            : `Give out what the list has: --initial-advertise-peer-urls=${listed.join(',')}; or write ${name}=${advertised} into the --initial-cluster of every machine.`,
        ...(listed.length === 0
          ? {}
          : { flags: { 'initial-advertise-peer-urls': listed.join(',') } }),
      }
    },
  },
  {
    words: /failed to resolve \S+ to match --initial-cluster=/,
    describe(refused) {
      const flags = ['initial-advertise-peer-urls', 'initial-cluster'].flatMap((flag) => {
        const value = given(refused, flag)
        return value === '' ? [] : [[flag, [...new Set(value.split(','))].join(',')] as const]
      })
      return {
        name: 'addresses-differ',
        sentence: `One peer address of ${refused.machine} is written twice, in --initial-cluster or in --initial-advertise-peer-urls, and etcd counts them.`,
        remedyParams: flags,
        remedy: `Write it once: ${flags.map(([flag, value]) => `--${flag}=${value}`).join(' and ')}.`,
        flags: Object.fromEntries(flags),
      }
    },
  },
  {
    words: /initial cluster (\S+) has duplicate url/,
    describe({ facts, machine }, [, cluster = '']) {
      const owners = new Map(
        facts.starts.map((start) => [start.config.name, addressOf(facts, start.machine)]),
      )
      const pairs = cluster.split(',').map((pair) => {
        const [name = '', url = ''] = pair.split('=')
        const owner = owners.get(name)
        return [name, owner === undefined ? url : `http://${owner}:${portOf(url)}`] as const
      })
      const own = pairs.find(([, url]) => hostOf(url) === addressOf(facts, machine))?.[1]
      const list = pairs.map((pair) => pair.join('=')).join(',')
      return {
        name: 'one-address-for-all',
        sentence:
          '--initial-cluster has one URL for several members, and each needs one that leads to it alone.',
        remedyParams: [list],
        problemKey: 'initial-cluster',
        remedy: `Write the address of each machine: --initial-cluster=${list}, and the same into --initial-advertise-peer-urls.`,
        ...(own === undefined
          ? {}
          : { flags: { 'initial-cluster': list, 'initial-advertise-peer-urls': own } }),
      }
    },
  },
]
