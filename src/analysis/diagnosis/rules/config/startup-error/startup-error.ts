import { nearestName } from '../../../../../base/text/suggest.ts'
import type { EtcdConfigured } from '../../../../../etcd/shared/event.ts'
import { addressOf, hostOf, placeOf, portOf } from '../../../facts/members.ts'
import type { DiagnosisRule, Finding } from '../../../rule.ts'
import { on } from '../../../symptom.ts'
import { METADATA } from '../user-data.ts'
import {
  correctedUrls,
  correctedValue,
  type ErrorPattern,
  failedStarts,
  given,
  restartFixes,
  URL_FLAGS,
  withPorts,
} from './flag-fixes.ts'
import { FLAG_VALUE_PATTERNS } from './flag-value-errors.ts'
import { INITIAL_CLUSTER_PATTERNS } from './initial-cluster-errors.ts'

const CLIENT_PORT = { 'listen-client-urls': 'http://0.0.0.0:2379' } as const

/** Whether an etcd takes the same port twice. */
const isForBoth = (config: EtcdConfigured | null, port: string): boolean =>
  config !== null &&
  [config.clientListen, config.peerListen].every((places) =>
    places.some((place) => portOf(place) === port),
  )

const WITH_METADATA = `[Unit]\n${METADATA}[Service]\nEnvironmentFile=/run/metadata/flatcar\n`

/**
 * What etcd 3.4 says when it refuses its settings. Source: etcd v3.4.23, embed/config.go, etcdmain/config.go,
 * pkg/flags/flag.go, etcdserver/config.go.
 */
const PATTERNS: readonly ErrorPattern[] = [
  ...INITIAL_CLUSTER_PATTERNS,
  ...FLAG_VALUE_PATTERNS,
  {
    words: /listen tcp (\S+): bind: cannot assign requested address/,
    describe({ facts, machine, config }, [, place = '']) {
      const all = facts.addresses.get(machine) ?? []
      const own = all.filter((address) => address !== hostOf(place)).join(' and ')
      const why = all.includes(hostOf(place))
        ? 'which its provider leads to it, and which no interface of it has'
        : 'which is no address of its own'
      const isPeer = !/(?:2379|4001)$/.test(place)
      const flag = isPeer ? 'listen-peer-urls' : 'listen-client-urls'
      const url = `http://0.0.0.0:${portOf(place)}`
      // The other port is opened later, and would be refused next.
      const clients = config?.clientListen.filter((one) => hostOf(one) === hostOf(place)) ?? []
      const more = clients.map((one) => `http://0.0.0.0:${portOf(one)}`)
      return {
        name: 'address-not-local',
        sentence: `${machine} is to listen on ${hostOf(place)}, ${why}: it has ${own}.`,
        remedyParams: [flag, url],
        remedy: `Start it with --${flag}=${url}; what others call is said by the flags with "advertise".`,
        flags: {
          ...(more.length === 0 ? {} : { 'listen-client-urls': more.join(',') }),
          [flag]: url,
        },
      }
    },
  },
  {
    words: /listen tcp (\S+): bind: address already in use/,
    describe: ({ machine, config }, [, place = '']) => ({
      ...(isForBoth(config, portOf(place)) ? { flags: CLIENT_PORT } : {}),
      name: 'address-in-use',
      sentence: isForBoth(config, portOf(place))
        ? `The etcd of ${machine} is to listen on port ${portOf(place)} both for clients and for other members.`
        : `Another program of ${machine} listens on port ${portOf(place)} already, most likely an etcd that was started before.`,
      remedyParams: [isForBoth(config, portOf(place))],
      remedy: isForBoth(config, portOf(place))
        ? `Give clients a port of their own: --listen-client-urls=${CLIENT_PORT['listen-client-urls']}.`
        : `Stop the other one ("ss -ltnp" names it), or give this one ports, a name and a --data-dir of its own.`,
    }),
  },
  {
    words: /conflicting environment variable "?(ETCD_\w+)"? is shadowed/,
    describe(refused, [, variable = '']) {
      const flag = variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-')
      const value = given(refused, flag)
      return {
        name: 'flag-and-variable',
        sentence: `The flag --${flag} and the variable ${variable} are both set on ${refused.machine}, and etcd refuses to choose.`,
        remedy: `Remove one of the two.`,
        ...(value === '' ? {} : { flags: { [flag]: value } }),
      }
    },
  },
  {
    words: /--advertise-client-urls is required when --listen-client-urls is set/,
    describe({ facts, machine }) {
      const url = `http://${addressOf(facts, machine)}:2379`
      return {
        name: 'not-advertised',
        sentence: `${machine} is told where to listen for clients, and not under which address they find it.`,
        remedy: `Add --advertise-client-urls=${url}.`,
        flags: { 'advertise-client-urls': url },
      }
    },
  },
  {
    words: /flag provided but not defined: -+(\S+)/,
    describe(refused, [, flag = '']) {
      const near = nearestName(flag, refused.facts.flags)
      const isFree = near !== undefined && given(refused, near) === ''
      return {
        name: 'unknown-flag',
        sentence: `The etcd of ${refused.machine} is started with the flag --${flag}, which it does not know.`,
        remedyParams: [isFree ? near : null],
        remedy: isFree
          ? `Write --${near} in its place.`
          : `Correct its name or leave it out; "etcd --help" lists all flags.`,
        flags: { [flag]: null, ...(isFree ? { [near]: given(refused, flag) } : {}) },
      }
    },
  },
  {
    words: /invalid (?:boolean )?value "(.*?)" for (?:flag )?-{0,2}(\S+?): (.*?)(?:\. See 'etcd|$)/,
    describe(refused, [, value = '', setting = '', why = '']) {
      const { facts, machine } = refused
      const flag = setting
        .replace(/^ETCD_/, '')
        .toLowerCase()
        .replaceAll('_', '-')
      const corrected = correctedValue(facts, flag, value)
      return {
        name: 'wrong-value',
        sentence: `The etcd of ${machine} does not understand ${setting}, which is "${value}": ${why}.`,
        remedyParams: [corrected ?? flag],
        remedy:
          corrected === undefined
            ? `Correct it; "etcd --help" says what --${flag} takes.`
            : `Write ${corrected}.`,
        ...(corrected === undefined
          ? {}
          : { flags: { ...correctedUrls(refused), ...withPorts(refused), [flag]: corrected } }),
      }
    },
  },
  {
    words: /error setting up initial cluster: (.*)/,
    describe(refused, [, why = '']) {
      const cluster = given(refused, 'initial-cluster')
      const name = given(refused, 'name') || 'default'
      const list = `${name}=${cluster}`
      if (/["']/.test(cluster)) {
        const plain = cluster.replace(/["']/g, '')
        return {
          name: 'wrong-value',
          sentence: `--initial-cluster of ${refused.machine} has quotes in it, ${cluster}: etcd takes them for a part of the first name and the last address.`,
          remedyParams: ['quotes', plain],
          remedy: `Leave them out: --initial-cluster=${plain}.`,
          flags: { 'initial-cluster': plain },
        }
      }
      if (why.includes('must not contain a path')) {
        const short = cluster.replace(/\/+(?=,|$)/g, '')
        return {
          name: 'wrong-value',
          sentence: `The etcd of ${refused.machine} takes no URL with a path in --initial-cluster, and a slash at the end is one: "${cluster}".`,
          remedyParams: ['path', short],
          remedy: `Leave the slash out: --initial-cluster=${short}.`,
          flags: { 'initial-cluster': short },
        }
      }
      return {
        name: 'wrong-value',
        sentence: `The etcd of ${refused.machine} cannot read its --initial-cluster, "${cluster}": ${why.replace(/: $/, '')}.`,
        remedyParams: cluster.includes('=') ? [] : [list],
        remedy: `Write a name before each URL, as in --initial-cluster=${cluster.includes('=') ? 'm1=http://10.10.10.1:2380' : list}.`,
        ...(cluster.includes('=') ? {} : { flags: { 'initial-cluster': list } }),
      }
    },
  },
  {
    words: /address (\S+): (too many colons in address|missing port in address)/,
    describe({ machine }, [, address = '', why]) {
      const place = placeOf(address)
      return {
        name: 'wrong-value',
        sentence: `The addresses of etcd 0.4 are host and port, and ${machine} has "${address}": ${why}.`,
        remedyParams: [hostOf(place)],
        remedy: `Write -addr=${hostOf(place)}:4001 and -peer-addr=${hostOf(place)}:7001.`,
        flags: { addr: `${hostOf(place)}:4001`, 'peer-addr': `${hostOf(place)}:7001` },
      }
    },
  },
  {
    words: /fail joining the cluster via given peers/,
    describe(refused) {
      // Those that a token names are the business of others.
      if (given(refused, 'peers') === '') return undefined
      const peers = refused.facts.starts
        .filter(({ end, serving }) => end === null && serving !== null)
        .flatMap(({ config }) => config.peerUrls.map(placeOf))
      const { machine, facts } = refused
      if (peers.length === 0 && facts.starts[0]?.machine === machine) {
        return {
          name: 'no-bootstrap-member',
          isProven: false,
          sentence: `${machine} was given peers to join (${given(refused, 'peers')}), and no member runs anywhere: in etcd 0.4 one machine has to begin without any.`,
          remedy: `Leave "peers" out on ${machine}, which then founds the cluster; the others join it.`,
          flags: { peers: null },
        }
      }
      return {
        name: 'no-peer-answers',
        isProven: false,
        sentence: `None of the peers that ${refused.machine} was given (${given(refused, 'peers')}) lets it in.`,
        remedy: `Give it the peer address of a running member${peers.length === 0 ? '' : `: -peers=${peers.join(',')}`}.`,
        ...(peers.length === 0 ? {} : { flags: { peers: peers.join(',') } }),
      }
    },
  },
  {
    words: /multiple discovery or bootstrap flags are set/,
    describe: ({ machine }) => ({
      name: 'conflicting-bootstrap-flags',
      sentence: `${machine} is told its members twice: by --initial-cluster and by --discovery.`,
      remedy: 'Leave one of the two out.',
      flags: { discovery: null },
    }),
  },
  {
    words: /expected IP in URL for binding \((\w+:\/\/:\d+)\)/,
    describe: ({ machine }, [, url = '']) => ({
      name: 'empty-address',
      sentence: `The address on which ${machine} is to listen is empty ("${url}"): the variable in it has no value when etcd starts.`,
      remedy:
        'Below [Service] write "EnvironmentFile=/run/metadata/flatcar", and below [Unit] "Requires=coreos-metadata.service" and "After=coreos-metadata.service".',
      fixes: [
        {
          kind: 'rebuild',
          changes: [{ kind: 'user-data', machine, find: '[Service]\n', put: WITH_METADATA }],
        },
      ],
    }),
  },
  {
    words: /expected IP in URL for binding \((\S+)\)/,
    describe: ({ machine }, [, url = '']) => ({
      name: 'hostname-in-listen-url',
      sentence: `${machine} is to listen on ${url}, and etcd listens on addresses only, not on names.`,
      remedyParams: [hostOf(url)],
      remedy: `Write 0.0.0.0 in place of ${hostOf(url)} in the flags with "listen"; those with "advertise" take names.`,
      flags: {
        [placeOf(url).endsWith(':2379') ? 'listen-client-urls' : 'listen-peer-urls']:
          `http://0.0.0.0:${portOf(url)}`,
      },
    }),
  },
  {
    words:
      /--election-timeout\[(\d+)ms\] should be at least as 5 times as --heartbeat-interval\[(\d+)ms\]/,
    describe: ({ machine }, [, election, heartbeat = '']) => ({
      name: 'election-timeout-too-short',
      sentence: `${machine} is to give a leader up after ${election} ms, and heartbeats come every ${heartbeat} ms.`,
      remedyParams: [heartbeat],
      remedy: `Start every member with --election-timeout=${Number(heartbeat) * 10}: ten heartbeats.`,
      flags: { 'election-timeout': `${Number(heartbeat) * 10}` },
    }),
  },
  {
    words: /open (\S+\.ya?ml): no such file or directory/,
    describe: ({ machine }, [, file = '']) => ({
      name: 'no-config-file',
      sentence: `The etcd of ${machine} is to read its settings from ${file}, and there is no such file.`,
      remedy: 'Write the file, or leave --config-file out: then flags and variables count.',
      flags: { 'config-file': null },
    }),
  },
  {
    words:
      /KeyFile and CertFile|open (\S+): no such file or directory|must be provided for client url/,
    describe: (refused, [, file]) => ({
      name: 'no-certificate',
      sentence: `The etcd of ${refused.machine} is to speak TLS, and ${file === undefined ? 'has no certificate' : `there is no ${file}`}.`,
      remedy: 'Put certificate and key there and name both, or write http:// in place of https://.',
      flags: Object.fromEntries(
        URL_FLAGS.flatMap((flag) => {
          const value = given(refused, flag)
          return value.includes('https://') ? [[flag, value.replaceAll('https://', 'http://')]] : []
        }),
      ),
    }),
  },
]

/** etcd rejects its settings at start-up. The first pattern that matches its last message explains why. */
export const startupError: DiagnosisRule = {
  names: [
    'wrong-value',
    'full-disk',
    'unexpected-argument',
    'no-srv-record',
    'name-not-listed',
    'addresses-differ',
    'one-address-for-all',
    'address-not-local',
    'address-in-use',
    'flag-and-variable',
    'not-advertised',
    'unknown-flag',
    'no-bootstrap-member',
    'no-peer-answers',
    'conflicting-bootstrap-flags',
    'empty-address',
    'hostname-in-listen-url',
    'election-timeout-too-short',
    'no-config-file',
    'no-certificate',
  ],
  detect: (facts, symptoms) =>
    failedStarts(facts, symptoms).flatMap(({ symptom, refused, words }): readonly Finding[] => {
      const { machine, at, seq } = symptom
      for (const [index, pattern] of PATTERNS.entries()) {
        const match = pattern.words.exec(words)
        const refusal = match === null ? undefined : pattern.describe(refused, match)
        if (refusal === undefined) continue
        const { flags, fixes, isProven = true, remedyParams = [], ...described } = refusal
        return [
          {
            ...described,
            machine,
            at,
            seq,
            isProven,
            remedyParams: [index, ...remedyParams],
            explains: on(symptoms, machine),
            fixes: fixes ?? (flags === undefined ? [] : restartFixes(facts, symptom, flags)),
          },
        ]
      }
      return []
    }),
}
