import { saySpan } from '../../base/text/format-time.ts'
import { sayNames } from '../../base/text/name-list.ts'
import { minutes } from '../../base/time.ts'
import type { Situation, Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import {
  type Change,
  type Cure,
  FRESH_TOKEN,
  inTurn,
  startAgain,
  stopEtcd,
  withToken,
} from './fix.ts'
import { addressOf, hostOf, isLoopback, lastOn, ownerOf } from './members.ts'
import { isAlmost, tokenOf } from './separate-cluster.ts'
import { endings, on, type Symptom, sayAt } from './symptom.ts'

/** Failures that an address or a token can explain. */
const isHurt = ({ kind }: Symptom): boolean =>
  /^(?:ended|waits|apart|unheard|no-quorum|refused)$/.test(kind)

/** Longer than cloud-init needs, even where it waits for its data. */
const BOOT_US = minutes(10)

const inData = (machine: string, find: string, put: string): Change => ({
  kind: 'user-data',
  machine,
  find,
  put,
})

/** An enabled unit brought etcd up before cloud-init had written its settings. */
export const startedTooEarly: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    const { machine } = symptom
    const start = lastOn(situation, machine)
    const written = situation.wanted.get(machine)
    if (symptom.kind !== 'unheard' || start?.byHand !== null || written === undefined) return []
    const isBare = [...start.config.peerListen, ...start.config.peerUrls].some(isLoopback)
    if (!isBare || written.seq <= start.begun || written.at > start.at + BOOT_US) return []
    const { at, seq } = start
    const later = symptoms.filter((one) => one.at >= at && isHurt(one))
    // Members of 0.4 that are led to themselves end, and do not find each other again.
    const isWrecked = situation.edition === '0.4' && endings(later).length > 0
    const unit = situation.edition === '0.4' ? 'etcd' : 'etcd2'
    const all = [...new Set(situation.starts.map((one) => one.machine))]
    const advice = `Enable nothing that requires etcd ("command: start" is enough)`
    const anew: Cure = {
      kind: 'anew',
      changes: [...withToken(situation, all), inData('*', 'enable: true\n', '\n')],
    }
    return [
      {
        name: 'started-too-early',
        machine,
        at,
        seq,
        sentence: `An enabled unit started the etcd of ${machine} at ${sayAt(at)}, before cloud-init had written its settings: it runs with the default ones, and gives out or listens on 127.0.0.1.`,
        remedy: isWrecked
          ? `${advice}. Now copy the keys, and begin again with a new token: the others call themselves in place of ${machine}, and end.`
          : `Restart it ("systemctl restart ${unit}"): the settings are there by now. ${advice}, or it comes back at the next boot.`,
        explains: isWrecked ? later : on(later, machine),
        isProven: true,
        cures: isWrecked ? [anew] : [inTurn([[stopEtcd(start)]]), anew],
      },
    ]
  })

/** Several machines have one address, or give out that of another one. */
export const sharedAddress: Suspect = (situation, symptoms) => {
  const { starts, addresses } = situation
  const machines = [...new Set(starts.map(({ machine }) => machine))]
  const ownersOf = (host: string): readonly string[] =>
    [...addresses].filter(([, own]) => own.includes(host)).map(([machine]) => machine)
  const hosts = new Set(starts.flatMap(({ config }) => config.peerUrls.map(hostOf)))
  return [...hosts].flatMap((host): readonly Finding[] => {
    const given = starts.filter(({ config }) => config.peerUrls.some((url) => hostOf(url) === host))
    const users = [...new Set(given.map(({ machine }) => machine))]
    const owners = ownersOf(host)
    const hurt = on(symptoms, ...users).filter(isHurt)
    const strangers = users.filter((machine) => !owners.includes(machine))
    const [first] = given.filter(({ machine }) => owners.length > 1 || strangers.includes(machine))
    if (first === undefined || isLoopback(host) || owners.length === 0 || hurt.length === 0)
      return []
    const facts = { at: first.at, seq: first.seq, explains: hurt, isProven: true }
    const token = withToken(situation, machines)
    if (owners.length > 1 && users.length > 1) {
      const changes = [...token, inData('*', '$private_ipv4', '$public_ipv4')]
      return [
        {
          ...facts,
          name: 'shared-address',
          machine: first.machine,
          also: users,
          sentence: `${sayNames(users)} ${users.length === 2 ? 'both' : 'all'} have the address ${host}, and give it out as their own: whoever calls it reaches itself. So it is with the NAT interface of virtual machines.`,
          remedy: `Write $public_ipv4 in place of $private_ipv4, or the address at which the others reach each machine, and begin again with a new token.`,
          cures: [{ kind: 'anew', changes }],
        },
      ]
    }
    const [owner = ''] = owners
    if (strangers.length === 0 || owners.length > 1) return []
    return [
      {
        ...facts,
        name: 'foreign-address',
        machine: strangers[0] ?? '',
        also: strangers,
        sentence: `${sayNames(strangers)} ${strangers.length === 1 ? 'gives' : 'give'} out ${host} as ${strangers.length === 1 ? 'its' : 'their'} peer address, and that is ${owner}.`,
        remedy: `Write $private_ipv4 in place of ${host} into the user-data, so that each machine gives out its own address, and begin again with a new token.`,
        cures: [{ kind: 'anew', changes: [...token, ...ownAddresses(situation, strangers, host)] }],
      },
    ]
  })
}

/** Each machine's own address where that of another one stood. */
const ownAddresses = (
  situation: Situation,
  machines: readonly string[],
  host: string,
): readonly Change[] =>
  machines.flatMap((machine): readonly Change[] => {
    const own = addressOf(situation, machine)
    const start = lastOn(situation, machine)
    const flags = Object.entries({ ...start?.byHand?.env }).flatMap(([name, value]) =>
      value.includes(host) ? [[flagOf(name), value.replaceAll(host, own)] as const] : [],
    )
    const args = (start?.byHand?.args ?? []).flatMap((arg) => {
      const [, flag, value = ''] = /^--?([^=]+)=(.*)$/.exec(arg) ?? []
      return flag !== undefined && value.includes(host)
        ? [[flag, value.replaceAll(host, own)] as const]
        : []
    })
    const all = Object.fromEntries([...flags, ...args])
    return [
      inData(machine, host, own),
      ...(Object.keys(all).length === 0
        ? []
        : [{ kind: 'flags', machine, from: 0, flags: all } as const]),
    ]
  })

const flagOf = (variable: string): string =>
  variable
    .replace(/^ETCD_/, '')
    .toLowerCase()
    .replaceAll('_', '-')

/** Machines that were to be one cluster have several tokens, so that they do not find each other. */
export const tokensDiffer: Suspect = (situation, symptoms) => {
  const lonely = symptoms.filter(
    (one): one is Extract<Symptom, { readonly start: Start }> =>
      (one.kind === 'apart' || one.kind === 'waits') && one.start.config.discovery !== '',
  )
  const groups = new Map<string, Set<string>>()
  for (const { machine, config } of situation.starts) {
    const token = tokenOf(config.discovery)
    groups.set(token, (groups.get(token) ?? new Set()).add(machine))
  }
  const tokens = [...groups.keys()]
  const machines = [...new Set(situation.starts.map(({ machine }) => machine))]
  const [first] = lonely
  const isEach = tokens.length === machines.length
  // Where one cluster has come to be, whoever waits beside it may be another one.
  const isNobodyWell = new Set(lonely.map(({ machine }) => machine)).size === machines.length
  const isMisspelt = tokens.some((one) => tokens.some((other) => isAlmost(one, other)))
  if (first === undefined || tokens.length < 2 || isMisspelt || !(isEach || isNobodyWell)) return []
  const sides = [...groups.values()].map((all) => sayNames([...all]))
  const who = isEach
    ? `${sayNames(machines)} have a discovery token each`
    : `${sides[0]} got one discovery token, and ${sides.slice(1).join(' and ')} another`
  return [
    {
      name: 'tokens-differ',
      machine: first.machine,
      also: machines,
      at: first.start.at,
      seq: first.start.seq,
      sentence: `${who}, and one token is one cluster: so they do not find each other.`,
      remedy: `Ask for one token ("curl https://discovery.etcd.io/new?size=${machines.length}") and give it to all of them.`,
      explains: lonely,
      isProven: true,
      cures: [{ kind: 'anew', changes: withToken(situation, machines) }],
    },
  ]
}

/** The discovery URL leads to a machine that is itself to find its cluster by it. */
export const discoveryOnMember: Suspect = (situation, symptoms) =>
  endings(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const { discovery } = start.config
    const owner = discovery === '' ? undefined : ownerOf(situation, discovery)
    const isToJoin = situation.starts.some(
      (one) => one.machine === owner && one.config.discovery === discovery,
    )
    if (owner === undefined || !isToJoin) return []
    const url = `https://discovery.etcd.io/${FRESH_TOKEN}`
    const changes: readonly Change[] = [
      inData('*', discovery, url),
      { kind: 'flags', machine, from: 0, flags: { discovery: url } },
    ]
    return [
      {
        name: 'discovery-on-member',
        machine,
        at: start.at,
        seq: start.seq,
        sentence: `The discovery URL leads to ${owner}, which is to find its cluster by the same URL: nobody can answer there before the cluster is there.`,
        remedy:
          'Use the public service ("curl https://discovery.etcd.io/new"), or an etcd that runs already and is no part of this cluster.',
        explains: on(symptoms, machine),
        isProven: true,
        cures: [{ kind: 'anew', changes }],
      },
    ]
  })

/** Heartbeats that come later than a leader is waited for: everybody stands for election again and again. */
export const lateHeartbeats: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'unsteady') return []
    const members = situation.starts.filter(
      ({ lineage, end }) => lineage === symptom.lineage && end === null,
    )
    const start = members.find(({ config }) => config.electionUs < 3 * config.heartbeatUs)
    if (start === undefined) return []
    const { heartbeatUs, electionUs } = start.config
    const flag = situation.edition === '0.4' ? 'peer-election-timeout' : 'election-timeout'
    const value = `${(heartbeatUs / 1000) * 10}`
    return [
      {
        name: 'election-too-soon',
        machine: start.machine,
        at: start.at,
        seq: start.seq,
        sentence: `A leader that is not heard for ${saySpan(electionUs)} is given up, and its heartbeats come every ${saySpan(heartbeatUs)} only.`,
        remedy: `Write ${flag}: ${value} on every machine: ten heartbeats.`,
        explains: symptoms.filter((one) => one.kind === 'unsteady' || one.kind === 'slow'),
        isProven: true,
        cures: [inTurn([members.map((one) => startAgain(one, { [flag]: value }))])],
      },
    ]
  })

/** 0.4: a member that has joined with its loopback address leads the leader to itself, which ends it. */
export const loopbackJoiner: Suspect = (situation, symptoms) =>
  situation.starts.flatMap((start): readonly Finding[] => {
    const { machine, config, founded, at, seq } = start
    const [url = ''] = config.peerUrls
    const isListed = [...situation.lists.values()].some(
      (list) => list.get(config.name)?.url === url,
    )
    const hurt = symptoms.filter((one) => one.at >= at && isHurt(one))
    if (situation.edition !== '0.4' || founded || !isLoopback(url) || !isListed) return []
    if (hurt.length === 0) return []
    const own = addressOf(situation, machine)
    const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
    const all = [...new Set(situation.starts.map((one) => one.machine))]
    return [
      {
        name: 'unreachable-peer-address',
        machine,
        at,
        seq,
        sentence: `${machine} has joined with ${url} as its peer address: there the leader finds itself, takes its own messages for those of another one, and ends.`,
        remedy: `Begin again, and start ${machine} with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`,
        explains: hurt,
        isProven: true,
        cures: [
          {
            kind: 'anew',
            changes: [...withToken(situation, all), { kind: 'flags', machine, from: 0, flags }],
          },
        ],
      },
    ]
  })
