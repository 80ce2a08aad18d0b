import { sayNames } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import type { Situation, Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import { foundTogether, inTurn, withToken } from './fix.ts'
import { joinFormed } from './joining/sequential-join.ts'
import { hostOf, isLoopback, mainLineage, placeOf, urlsIn } from './members.ts'
import { isAlmost, tokenOf } from './separate-cluster.ts'
import { on, type Symptom } from './symptom.ts'

/** What etcd 3.4 says about a token that nobody has made. */
const UNKNOWN = /Key not found \(|unable to GET cluster size|size key not found|token not found/i

type Lost = Extract<Symptom, { readonly kind: 'ended' | 'apart' | 'waits' }>

/** A machine was given a token that the others do not have, or that does not exist at all. */
export const unknownToken: Suspect = (situation, symptoms) =>
  symptoms
    .filter((one): one is Lost => /^(?:ended|apart|waits)$/.test(one.kind))
    .flatMap(({ kind, start }): readonly Finding[] => {
      const { machine, config, at, seq } = start
      const token = tokenOf(config.discovery)
      const isUnknown = !situation.tokens.includes(token) && UNKNOWN.test(start.words)
      if (token === '' || /[<>]/.test(token) || (kind !== 'apart' && !isUnknown)) return []
      const right = [...situation.tokens, ...others(situation.starts, start)].find((one) =>
        isAlmost(one, token),
      )
      if (right === undefined && !isUnknown) return []
      // Whoever has the right token may wait for this one.
      const waiting = symptoms.filter(
        (one) => one.kind === 'waits' && tokenOf(one.start.config.discovery) === right,
      )
      const explains = [...on(symptoms, machine), ...waiting]
      const facts = { machine, at, seq, explains, isProven: true }
      if (right === undefined && config.discovery.includes('/v2/keys/')) {
        return [{ ...facts, ...withoutSize(config.discovery, situation.addresses.size, machine) }]
      }
      if (right === undefined) {
        return [
          {
            ...facts,
            name: 'unknown-token',
            sentence: `The discovery service knows no token ${token}: nobody has asked for it, or it was thrown away.`,
            remedy:
              'Ask for a token ("curl https://discovery.etcd.io/new?size=3") and give its whole URL to every machine.',
            cures: [{ kind: 'anew', changes: withToken(situation, [machine]) }],
          },
        ]
      }
      return [
        {
          ...facts,
          name: 'misspelt-token',
          sentence: `The token of ${machine} is not that of the others, but almost: it has ${token}, and they have ${right}.`,
          remedy: `Copy the whole discovery URL to ${machine}, empty its data directory, and start it again.`,
          cures: [{ kind: 'anew', changes: withToken(situation, [machine], right) }],
        },
      ]
    })

/** On a discovery service of one's own nobody says for whom a token is, unless one does so. */
function withoutSize(
  discovery: string,
  size: number,
  machine: string,
): Pick<Finding, 'name' | 'sentence' | 'remedy' | 'cures'> {
  const url = `${discovery.replace(/\/+$/, '')}/_config/size`
  const request = { kind: 'request', id: 'cure:size', via: machine, method: 'PUT', url } as const
  const headers = [['Content-Type', 'application/x-www-form-urlencoded']] as const
  const asked = { headers, body: `value=${size}`, redirects: 1, timeoutUs: seconds(5) }
  return {
    name: 'unknown-token',
    sentence: `The discovery service of your own has no size for the token ${tokenOf(discovery)}: nobody has written _config/size, so etcd does not know for how many machines it is.`,
    remedy: `Write it first: "curl -X PUT ${url} -d value=${size}".`,
    cures: [inTurn([[{ ...request, ...asked }]])],
  }
}

const others = (starts: readonly Start[], own: Start): readonly string[] =>
  starts.filter(({ at }) => at < own.at).map(({ config }) => tokenOf(config.discovery))

/** Whether the list of one founder has the machine of another one, at whatever port and with whatever scheme. */
const isNamedBy = (one: Start, other: Start): boolean =>
  urlsIn(other.config.cluster).some((url) =>
    one.config.peerUrls.some(
      (own) =>
        placeOf(url) === placeOf(own) ||
        (one.machine !== other.machine && hostOf(url) === hostOf(own)),
    ),
  )

/** Founders that name each other and do not agree on the whole list or on `--initial-cluster-token`. */
export const rivalFounders: Suspect = (situation, symptoms) => {
  const founders = situation.starts.filter(
    ({ founded, end, config }) =>
      founded && end === null && config.discovery === '' && !config.peerUrls.every(isLoopback),
  )
  const told = new Set<Start>()
  return founders.flatMap((first): readonly Finding[] => {
    if (told.has(first)) return []
    const all = founders.filter(
      (one) => one === first || (isNamedBy(one, first) && isNamedBy(first, one)),
    )
    const lineages = [...new Set(all.map(({ lineage }) => lineage))]
    const groups = lineages
      .map((lineage) => all.filter((one) => one.lineage === lineage))
      .sort((a, b) => b.length - a.length)
    const [most, least] = [groups[0]?.[0], groups.at(-1)?.[0]]
    if (lineages.length < 2 || most === undefined || least === undefined) return []
    for (const one of all) told.add(one)
    return [disagreement(situation, symptoms, { all, most, least })]
  })
}

interface Founders {
  readonly all: readonly Start[]
  /** One of those who agree with most others, and one of those who agree with fewest. */
  readonly most: Start
  readonly least: Start
}

function disagreement(
  situation: Situation,
  symptoms: readonly Symptom[],
  founders: Founders,
): Finding {
  const { all, most, least } = founders
  const names = sayNames(all.map(({ machine }) => machine))
  const lineages = new Set(all.map(({ lineage }) => lineage))
  return {
    name: 'founders-disagree',
    machine: least.machine,
    also: [most, ...all].map(({ machine }) => machine),
    at: least.at,
    seq: least.seq,
    sentence:
      most.config.cluster === least.config.cluster
        ? `${names} were started with the same members and different --initial-cluster-token: their clusters have different ids, and each drops what the other sends.`
        : `${names} were started with different lists, so that they have founded ${lineages.size} clusters in place of one: --initial-cluster ${sayDifference(founders)}.`,
    ...uniting(situation, all),
    explains: symptoms.filter(
      (one) =>
        // A call that is refused has a reason of its own.
        (all.some(({ machine }) => machine === one.machine) &&
          !/^(?:refused|rejected|unanswered)$/.test(one.kind)) ||
        ('lineage' in one && lineages.has(one.lineage)),
    ),
    isProven: true,
  }
}

/** Where some of them are a cluster already, it has keys: then the others join it. */
function uniting(situation: Situation, all: readonly Start[]): Pick<Finding, 'remedy' | 'cures'> {
  const main = mainLineage(situation)
  const formed = all.filter(({ lineage }) => lineage === main)
  const apart = all.filter(({ lineage }) => lineage !== main)
  if (formed.length > 0 && apart.length > 0) return joinFormed(situation, main, apart)
  const { list, cure } = foundTogether(situation, all)
  return {
    remedy: `Stop them, empty their data directories, and start all with the same --initial-cluster-token and the same list: --initial-cluster=${list}.`,
    cures: [cure],
  }
}

/** What only one of two lists has, and who was started with it. */
function sayDifference({ all, most, least }: Founders): string {
  const [here, there] = [most, least].map(({ config }) => config.cluster.split(','))
  const only = (own: readonly string[] = [], others: readonly string[] = []): string =>
    own.filter((pair) => !others.includes(pair)).join(' and ')
  const ownersOf = ({ config }: Start): string =>
    sayNames(all.filter((one) => one.config.cluster === config.cluster).map((one) => one.machine))
  const sides = [
    [ownersOf(most), only(here, there)],
    [ownersOf(least), only(there, here)],
  ]
  return sides
    .map(([owners, pairs]) => `of ${owners} ${pairs === '' ? 'has not' : `has ${pairs}`}`)
    .sort((a, b) => Number(a.endsWith(' has not')) - Number(b.endsWith(' has not')))
    .join(', that ')
}

/** 0.4: a machine took the members behind its token for dead, and founded a second cluster beside them. */
export const secondCluster: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'apart' || situation.edition !== '0.4') return []
    const { machine, config, lineage, at, seq } = symptom.start
    const running = situation.starts.filter(({ end }) => end === null)
    const first = running.find(
      (one) =>
        one.founded &&
        one.lineage !== lineage &&
        one.config.discovery !== '' &&
        tokenOf(one.config.discovery) === tokenOf(config.discovery),
    )
    if (first === undefined) return []
    const sideOf = (own: string): readonly Start[] => running.filter((one) => one.lineage === own)
    const [old, young] = [sideOf(first.lineage), sideOf(lineage)]
    const [them, us] = [old, young].map((side) => sayNames(side.map((one) => one.machine)))
    const bugs = [...new Set([...situation.bugs, ...situation.planted])]
    const why = bugs.length === 0 ? '' : ` The planted bug lets it do so: ${bugs.join(', ')}.`
    const all = young.map((one) => one.machine)
    return [
      {
        name: 'second-cluster',
        machine,
        also: all,
        at,
        seq,
        sentence: `${machine} reached nobody under its token and founded a second cluster, though the first one lives. Now ${them} are one cluster and ${us} another, and both take writes.${why}`,
        remedy: `Mending the network leaves both alive. Copy what only ${us} ${all.length === 1 ? 'has' : 'have'}, then start ${all.length === 1 ? 'it' : 'them'} with empty disks: so they join the first cluster.`,
        explains: on(symptoms, ...all),
        isProven: true,
        cures: [
          inTurn([
            [{ kind: 'heal' }],
            all.map((one) => ({ kind: 'crash', machine: one, disk: 'wiped' })),
            ...all.map((one) => [{ kind: 'boot', machine: one } as const]),
          ]),
        ],
      },
    ]
  })
