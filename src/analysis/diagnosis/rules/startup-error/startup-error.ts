// Diagnoses an etcd that rejects its configuration and exits at start-up.
//
// This file matches the error message against a list of patterns and defines the rule.
// flag-value-errors.ts and initial-cluster-errors.ts contribute more patterns, and flag-fixes.ts
// works out the corrected values.

import { hostOf, hostPortOf, portOf } from '../../../../base/address.ts'
import { flagOfVariable } from '../../../../base/text/flag-variable.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import { findClosestName } from '../../../../base/text/suggest.ts'
import type { EtcdConfigured } from '../../../../etcd/shared/event.ts'
import { argumentValue } from '../../facts/flags.ts'
import { addressOf, mainClusterId } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { perSymptom } from '../../rule.ts'
import { cite } from '../../statement.ts'
import { symptomsOn } from '../../symptom.ts'
import { IMAGE_LIMIT } from '../../text.ts'
import { configuredValue, correctedValue, type ErrorPattern, toFailedStart } from './flag-fixes.ts'
import { FLAG_VALUE_PATTERNS } from './flag-value-errors.ts'
import { describeFlagOfAnotherVersion, FLAGS_REPLACED_IN_3_4 } from './flag-versions.ts'
import { INITIAL_CLUSTER_PATTERNS } from './initial-cluster-errors.ts'

/** Whether etcd is configured to use this port for both clients and peers. */
const isClientAndPeerPort = (config: EtcdConfigured | null, port: string): boolean =>
  config !== null &&
  [config.clientListen, config.peerListen].every((listenAddresses) =>
    listenAddresses.some((address) => portOf(address) === port),
  )

/**
 * The errors with which etcd rejects its configuration. The first match wins, so a general pattern
 * comes after the specific ones.
 *
 * Source: etcd v3.4.23, embed/config.go, etcdmain/config.go, pkg/flags/flag.go,
 * etcdserver/config.go.
 */
const PATTERNS: readonly ErrorPattern[] = [
  ...INITIAL_CLUSTER_PATTERNS,
  ...FLAG_VALUE_PATTERNS,
  {
    pattern: /listen tcp (\S+): bind: cannot assign requested address/,
    describe(failure, [, hostPort = '']) {
      const { facts, machine, config } = failure
      const all = facts.addresses.get(machine) ?? []
      const own = all.filter((address) => address !== hostOf(hostPort)).join(' and ')
      const reason = all.includes(hostOf(hostPort))
        ? 'which the provider maps to it by NAT but which is not on any of its interfaces'
        : 'which is not one of its addresses'
      const isPeer = config?.peerListen.includes(hostPort) ?? !/(?:2379|4001)$/.test(hostPort)
      const flag = isPeer ? 'listen-peer-urls' : 'listen-client-urls'
      const scheme = configuredValue(failure, flag).includes(`https://${hostPort}`)
        ? 'https'
        : 'http'
      const url = `${scheme}://0.0.0.0:${portOf(hostPort)}`
      return {
        name: 'address-not-local',
        causeText: `${machine} is configured to listen on ${hostOf(hostPort)}, ${reason}. It has ${own}.`,
        fixText: `Start it with --${flag}=${url}, and leave the address that other machines connect to in the "advertise" flags.`,
      }
    },
  },
  {
    pattern: /listen tcp (\S+): bind: address already in use/,
    describe: ({ machine, config }, [, address = '']) => ({
      name: 'address-in-use',
      causeText: isClientAndPeerPort(config, portOf(address))
        ? `etcd on ${machine} is configured to use port ${portOf(address)} for both clients and peers.`
        : `Port ${portOf(address)} on ${machine} is already in use, by another process or by another listen URL of this etcd.`,
      fixText: isClientAndPeerPort(config, portOf(address))
        ? 'Use separate ports, such as 2379 for clients and 2380 for peers.'
        : 'Stop the other process ("ss -ltnp" shows it), or give this etcd its own ports, name and --data-dir.',
    }),
  },
  {
    pattern: /conflicting environment variable "?(ETCD_\w+)"? is shadowed/,
    describe(failure, [, variable = '']) {
      const flag = flagOfVariable(variable)
      // etcd reports only the first variable that conflicts with a flag, so look for the others.
      const { env = {}, args = [] } = failure.startAction ?? {}
      const others = Object.keys(env)
        .map(flagOfVariable)
        .filter((own) => own !== flag && argumentValue({ env, args }, own) !== undefined)
      const more =
        others.length === 0
          ? ''
          : ` The same conflict exists for ${formatNameList(others.map((own) => `--${own}`))}.`
      return {
        name: 'flag-env-conflict',
        causeText: `The flag --${flag} and the environment variable ${variable} are both set on ${failure.machine}, which etcd rejects since 3.4.${more}`,
        fixText: `Remove one of the two.`,
      }
    },
  },
  {
    pattern: /--advertise-client-urls is required when --listen-client-urls is set/,
    describe({ facts, machine }) {
      const url = `http://${addressOf(facts, machine)}:2379`
      return {
        name: 'missing-advertise-client-urls',
        causeText: `${machine} sets --listen-client-urls without --advertise-client-urls, the URLs that clients should connect to.`,
        fixText: `Add --advertise-client-urls=${url}.`,
      }
    },
  },
  {
    pattern: /flag provided but not defined: -+(\S+)/,
    describe(failure, [, flag = '']) {
      if (failure.facts.versionsWithFlag(flag).length > 0)
        return describeFlagOfAnotherVersion(failure, flag)
      const near = FLAGS_REPLACED_IN_3_4.get(flag) ?? findClosestName(flag, failure.facts.flags)
      const isFree = near !== undefined && configuredValue(failure, near) === ''
      return {
        name: 'unknown-flag',
        causeText: `etcd on ${failure.machine} was started with the unknown flag --${flag}.`,
        fixText: isFree
          ? `Use --${near} instead.`
          : 'Remove the flag, or correct it with "etcd --help".',
      }
    },
  },
  {
    pattern:
      /invalid (?:boolean )?value "(.*?)" for (?:flag )?-{0,2}(\S+?): (.*?)(?:\. See 'etcd|$)/,
    describe(failure, [, value = '', setting = '', reason = '']) {
      const { facts, machine } = failure
      const flag = flagOfVariable(setting)
      const corrected = correctedValue(facts, flag, value)
      return {
        name: 'invalid-flag-value',
        causeText: `etcd on ${machine} rejected the value "${value}" for ${setting}: ${reason}.`,
        fixText:
          corrected === undefined || corrected === value
            ? `Correct the value of --${flag}, which "etcd --help" describes.`
            : `Use ${corrected}.`,
      }
    },
  },
  {
    pattern: /error setting up initial cluster: (.*)/,
    describe(failure, [, reason = '']) {
      const cluster = configuredValue(failure, 'initial-cluster')
      const name = configuredValue(failure, 'name') || 'default'
      const list = `${name}=${cluster}`
      if (/["']/.test(cluster)) {
        const plain = cluster.replace(/["']/g, '')
        return {
          name: 'invalid-flag-value',
          causeText: `--initial-cluster on ${failure.machine} contains literal quotes (${cluster}), which etcd reads as part of the first name and the last URL.`,
          fixText: `Remove the quotes: --initial-cluster=${plain}.`,
        }
      }
      const withSchemes = cluster.replace(/=(?![a-z]+:\/\/)(?=[^,])/g, '=http://')
      if (withSchemes !== cluster) {
        return {
          name: 'invalid-flag-value',
          causeText: `--initial-cluster on ${failure.machine} is "${cluster}", but each URL needs a scheme.`,
          fixText: `Use --initial-cluster=${withSchemes}.`,
        }
      }
      if (reason.includes('must not contain a path')) {
        const short = cluster.replace(/(:\/\/[^/,]*)\/[^,]*/g, '$1')
        return {
          name: 'invalid-flag-value',
          causeText: `--initial-cluster on ${failure.machine} is "${cluster}", but peer URLs must not have a path, not even a trailing slash.`,
          fixText: `Remove the ${/:\d+\/[^/,]/.test(cluster) ? 'path' : 'trailing slash'}: --initial-cluster=${short}.`,
        }
      }
      return {
        name: 'invalid-flag-value',
        isGeneral: true,
        causeText: `etcd on ${failure.machine} cannot parse --initial-cluster "${cluster}": ${reason.replace(/: $/, '')}.`,
        fixText: `Give each member a name and a URL with a port, as in --initial-cluster=${cluster.includes('=') ? 'm1=http://10.10.10.1:2380' : list}.`,
      }
    },
  },
  {
    pattern: /address (\S+): (too many colons in address|missing port in address)/,
    describe({ machine }, [, address = '', reason]) {
      const hostPort = hostPortOf(address)
      return {
        name: 'invalid-flag-value',
        causeText: `etcd 0.4 expects addresses as host:port, but ${machine} has "${address}": ${reason}.`,
        fixText: `Use -addr=${hostOf(hostPort)}:4001 and -peer-addr=${hostOf(hostPort)}:7001.`,
      }
    },
  },
  {
    pattern: /fail joining the cluster via given peers/,
    describe(failure) {
      // The discovery rules handle peers that came from a discovery URL.
      if (configuredValue(failure, 'peers') === '') return undefined
      const peers = failure.facts.starts
        .filter(({ exit, servingSince }) => exit === null && servingSince !== null)
        .flatMap(({ config }) => config.peerUrls.map(hostPortOf))
      const { machine, facts } = failure
      if (mainClusterId(facts) === '' && facts.starts[0]?.machine === machine) {
        return {
          name: 'no-bootstrap-member',
          isProven: false,
          causeText: `${machine} was given peers to join (${configuredValue(failure, 'peers')}), but no member is running. In etcd 0.4, one machine must start without peers to bootstrap the cluster.`,
          fixText: `Remove "peers" on ${machine} so that it bootstraps a cluster for the others to join.`,
          dependants: facts.starts
            .filter(({ errorMessage }) => errorMessage.includes('via given peers'))
            .map((start) => start.machine),
        }
      }
      const hasRunningPeer = configuredValue(failure, 'peers')
        .split(',')
        .some((peer) => peers.includes(peer))
      return {
        name: 'peers-unreachable',
        isProven: false,
        causeText: `${failure.machine} could not join the cluster through any of its configured peers (${configuredValue(failure, 'peers')}).`,
        fixText: hasRunningPeer
          ? `Check that ${machine} can reach its peers, and that their cluster has a quorum.`
          : `Use the peer address of a running member${peers.length === 0 ? '' : `: -peers=${peers.join(',')}`}.`,
      }
    },
  },
  {
    pattern: /multiple discovery or bootstrap flags are set/,
    describe(failure) {
      const methods = [
        'initial-cluster',
        'discovery',
        'discovery-srv',
        'discovery-endpoints',
      ].filter((flag) => configuredValue(failure, flag) !== '')
      const names =
        methods.length < 2 ? '' : `: ${formatNameList(methods.map((flag) => `--${flag}`))}`
      return {
        name: 'conflicting-bootstrap-flags',
        causeText: `${failure.machine} is configured with more than one way to bootstrap${names}.`,
        fixText: 'Keep only one of them.',
      }
    },
  },
  {
    pattern: /expected IP in URL for binding \((\w+:\/\/:\d+)\)/,
    describe: ({ machine }, [, url = '']) => ({
      name: 'empty-address',
      causeText: `A listen URL on ${machine} has no host ("${url}"), as happens if a variable in it is unset when etcd starts.`,
      fixText:
        'Give the URL a host. For a variable from the metadata of Flatcar, add "EnvironmentFile=/run/metadata/flatcar" under [Service], and "Requires=coreos-metadata.service" and "After=coreos-metadata.service" under [Unit].',
    }),
  },
  {
    pattern: /expected IP in URL for binding \((\S+)\)/,
    describe: ({ machine }, [, url = '']) => ({
      name: 'hostname-in-listen-url',
      causeText: `${machine} is configured to listen on ${url}, but a listen URL needs an IP address, not a host name.`,
      fixText: `Use 0.0.0.0 instead of ${hostOf(url)} in the "listen" flags; only the "advertise" flags accept host names.`,
    }),
  },
  {
    pattern:
      /--election-timeout\[(\d+)ms\] should be at least as 5 times as --heartbeat-interval\[(\d+)ms\]/,
    describe: ({ machine }, [, election, heartbeat = '']) => ({
      name: 'election-timeout-too-short',
      causeText: `The election timeout on ${machine} (${election} ms) must be at least five times the heartbeat interval (${heartbeat} ms).`,
      fixText: `Start every member with --election-timeout=${Number(heartbeat) * 10}, which is ten heartbeat intervals.`,
    }),
  },
  {
    pattern: /error verifying flags, open (\S+): no such file or directory/,
    describe: ({ machine }, [, file = '']) => ({
      name: 'no-config-file',
      causeText: `The configuration file ${file} does not exist on ${machine}. ${IMAGE_LIMIT}`,
      fixText:
        'Create the file, or remove --config-file so that etcd uses flags and environment variables.',
    }),
  },
  {
    pattern: /KeyFile and CertFile must both be present\[key: (\S*), cert: (\S*)\]/,
    describe(failure, [, key = '', cert = '']) {
      const [given, missing] = key === '' ? ['cert-file', 'key-file'] : ['key-file', 'cert-file']
      const isPeer =
        configuredValue(failure, `peer-${given}`) === key + cert &&
        configuredValue(failure, `peer-${missing}`) === ''
      const prefix = isPeer ? 'peer-' : ''
      const path = `${(key + cert).replace(/\.\w+$/, '')}.${key === '' ? 'key' : 'crt'}`
      return {
        name: 'no-certificate',
        causeText: `${failure.machine} has --${prefix}${given}, but --${prefix}${missing} is missing.`,
        fixText: `Add --${prefix}${missing} with the path of that file, for example ${path}.`,
      }
    },
  },
  {
    pattern: /KeyFile and CertFile are not presented|must be provided for (client) url/,
    describe({ machine }, [, side = 'peer']) {
      const prefix = side === 'peer' ? 'peer-' : ''
      return {
        name: 'no-certificate',
        causeText: `etcd on ${machine} listens on an https:// ${side} URL, but has no certificate for it.`,
        fixText: `Install a certificate and its key, and name them in --${prefix}cert-file and --${prefix}key-file.`,
      }
    },
  },
  {
    pattern: /open (\S+): no such file or directory/,
    describe: ({ machine }, [, file]) => ({
      name: 'no-certificate',
      causeText: `etcd on ${machine} is configured to read ${file}, which does not exist. ${IMAGE_LIMIT}`,
      fixText:
        'Correct the path, or install the file before etcd starts (in a scenario, with "files").',
    }),
  },
  {
    pattern: /error verifying flags, (.*?)\. See 'etcd --help'/,
    describe: ({ machine }, [, reason = '']) => ({
      name: 'invalid-flag-value',
      isGeneral: true,
      causeText: `etcd on ${machine} rejected its configuration: ${reason}.`,
      fixText: 'Correct that setting, which "etcd --help" describes.',
    }),
  },
]

/**
 * etcd rejects its configuration at start-up. The first pattern that matches its error message
 * explains why.
 */
export const startupError = perSymptom(['exited', 'not-started'], (symptom, facts, symptoms) => {
  const failure = toFailedStart(facts, symptom)
  for (const { pattern, describe } of PATTERNS) {
    const match = pattern.exec(failure.errorMessage)
    const error = match === null ? undefined : describe(failure, match)
    if (error === undefined) continue
    const { causeText, fixText, dependants = [], ...described } = error
    return {
      isProven: true,
      problemKey: failure.errorMessage,
      ...described,
      // The text interprets the error of this exit, and the settings of the process that logged it.
      cause: cite(symptom)`${causeText}`,
      fix: advice(fixText),
      explains: symptomsOn(symptoms, symptom.machine, ...dependants).filter(
        ({ kind }) => kind !== 'no-quorum',
      ),
    }
  }
  return undefined
})
