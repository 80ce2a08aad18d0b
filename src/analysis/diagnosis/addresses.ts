import { sayNames } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import type { MemberChange } from '../../etcd/client/member-change.ts'
import { elsewhere } from './commands/retry-endpoint.ts'
import type { Listed, Situation, Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import {
  type Change,
  type Cure,
  inTurn,
  memberMove,
  startAgain,
  stopEtcd,
  withToken,
} from './fix.ts'
import { addressOf, hostOf, isLoopback, ownerOf, placeOf, portOf, runningOn } from './members.ts'
import { barredPlace, isHeard, isHidden } from './reachability.ts'
import { endings, on, sayAt } from './symptom.ts'

/** The others cannot call a member at the address that the list has for it. */
export const movedAddress: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    const start = runningOn(situation, symptom.machine)
    if (symptom.kind !== 'unheard' || start === undefined) return []
    const { machine, at, seq, listed } = symptom
    if (isHeard(situation, listed, start)) return []
    const facts = { machine, at, seq, explains: [symptom] }
    const { peerUrls, peerListen } = start.config
    if (isLoopback(listed.url) || peerListen.every(isHidden)) {
      // Members of 0.4 that call themselves in place of another one panic.
      const later = symptoms.filter((one) => one.at >= at && /^(?:ended|no-quorum)$/.test(one.kind))
      const wrecked = situation.edition === '0.4' ? later : []
      const ended = endings(wrecked).map((one) => one.start)
      const explains = [symptom, ...wrecked]
      return [{ ...facts, explains, ...hidden(situation, start, listed, ended) }]
    }
    const own = situation.addresses.get(machine) ?? []
    const hosts = [...own, hostOf(listed.url)]
    const isMoved = own[0] !== undefined && !own.includes(hostOf(listed.url))
    // It gives out what the list has: there is nothing to update.
    if (!isMoved && peerUrls.includes(listed.url)) return []
    const urls = isMoved ? [`http://${own[0]}:${portOf(peerListen[0] ?? '')}`] : peerUrls
    const place = isMoved ? `had the address ${own[0]}` : `listened on ${peerListen.join(', ')}`
    const change: MemberChange = { kind: 'update', member: machine, hosts, peerUrls: urls }
    return [
      {
        ...facts,
        name: 'moved-address',
        sentence: `The list has ${listed.url} for ${machine}, which has ${place} since ${sayAt(at)}. The others cannot call it; it works only as long as it calls them.`,
        remedy: `"member update" ${machine} to ${urls.join(', ')}. --initial-advertise-peer-urls is read at the first start only.`,
        cures: [inTurn([[memberMove(situation, start.lineage, change)]])],
      },
    ]
  })

type Hidden = Pick<Finding, 'name' | 'sentence' | 'remedy' | 'cures'>

/** A member that gives out its loopback address, or listens on it. */
function hidden(
  situation: Situation,
  start: Start,
  { url }: Listed,
  ended: readonly Start[],
): Hidden {
  const { machine, lineage, byHand } = start
  const name = 'unreachable-peer-address'
  const sentence = isLoopback(url)
    ? `${machine} gave out ${url} as its peer address: there each of the others finds itself, not ${machine}.`
    : `${machine} listens for the others on ${start.config.peerListen.join(', ')}, where only ${machine} itself can call it.`
  const own = addressOf(situation, machine)
  if (situation.edition === '0.4') {
    const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
    return byHand === null
      ? {
          name,
          sentence,
          remedy: `Write "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" into its cloud-config, and boot it again.`,
          cures: [inTurn([[startAgain(start, flags)]]), withOthers(situation, start)],
        }
      : {
          name,
          sentence,
          remedy: `Start it with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`,
          cures: [
            inTurn([
              [stopEtcd(start)],
              [startAgain(start, flags), ...ended.map((one) => startAgain(one))],
            ]),
          ],
        }
  }
  const peerUrls = [`http://${own}:${portOf(url)}`]
  const change: MemberChange = {
    kind: 'update',
    member: machine,
    hosts: [own, hostOf(url)],
    peerUrls,
  }
  const flags = { 'listen-peer-urls': `http://0.0.0.0:${portOf(url)}` }
  const update = isLoopback(url) ? [[memberMove(situation, lineage, change)]] : []
  return {
    name,
    sentence,
    remedy: `Start ${machine} with --listen-peer-urls=${flags['listen-peer-urls']}${isLoopback(url) ? `, and "member update" it to ${peerUrls[0]}` : ''}.`,
    cures: [inTurn([...update, [stopEtcd(start)], [startAgain(start, flags)]])],
  }
}

/** Starts an etcd again by its unit, and then the others, which may have called themselves meanwhile. */
function withOthers({ starts }: Situation, start: Start): Cure {
  const others = starts.filter(({ end, machine }) => end === null && machine !== start.machine)
  return {
    kind: 'now',
    moves: [start, ...others].map((one, turn) => {
      return { afterUs: turn * seconds(15), does: stopEtcd(one) }
    }),
  }
}

/** Everybody gives out the address of their own loopback. */
export const loopbackAdvertised: Suspect = (situation, symptoms) => {
  const { starts, edition } = situation
  const all = starts.filter(
    ({ config }) => config.peerUrls.some(isLoopback) && config.discovery !== '',
  )
  const machines = [...new Set(all.map(({ machine }) => machine))]
  const [first] = all
  // Who has written it well elsewhere is told of the place that counts.
  const isTwice = situation.flaws.some(
    ({ code, message }) => code.endsWith('_SET_TWICE') && message.includes('PEER'),
  )
  if (first === undefined || machines.length < 2 || isTwice) return []
  const isOld = edition === '0.4'
  const settings = machines.map((machine): Change => {
    const host = addressOf(situation, machine)
    const own = `http://${host}:2380`
    const flags = isOld
      ? { addr: `${host}:4001`, 'peer-addr': `${host}:7001` }
      : { 'initial-advertise-peer-urls': own, 'listen-peer-urls': own }
    return { kind: 'flags', machine, from: 0, flags }
  })
  const changes = [...withToken(situation, machines), ...settings]
  const finding: Finding = {
    name: 'unreachable-peer-address',
    machine: first.machine,
    also: machines,
    at: first.at,
    seq: first.seq,
    sentence: `${sayNames(machines)} ${machines.length === 2 ? 'both' : 'all'} give out ${first.config.peerUrls[0]} as their peer address. ${isOld ? 'It leads each of them to itself.' : 'To the discovery service that is one member, which came several times.'}`,
    remedy: isOld
      ? 'Write "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" into the cloud-config, and begin again with a new token.'
      : 'Give each an address of its own (--initial-advertise-peer-urls=http://ADDRESS:2380), and begin again with a new token.',
    explains: on(symptoms, ...machines),
    isProven: true,
    cures: [{ kind: 'anew', changes }],
  }
  return [finding]
}

/** A call goes to a port on which no etcd listens for clients, though one runs there. */
export const wrongPort: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'refused') return []
    const { machine, asked, at, seq } = symptom
    const start = runningOn(situation, machine)
    const port = portOf(asked.url)
    if (start === undefined || start.config.clientListen.some((one) => portOf(one) === port))
      return []
    const isPeer = start.config.peerListen.some((one) => portOf(one) === port)
    if (asked.failure !== 'refused' && !(isPeer && asked.status === 404)) return []
    const where = isPeer ? ', where members speak with each other' : ''
    return [
      {
        name: 'wrong-port',
        machine,
        at,
        seq,
        sentence: `"${asked.id}" calls ${machine} on port ${port || '80'}${where}, and its etcd listens for clients on ${start.config.clientListen.join(', ')}.`,
        remedy: `Call ${start.config.clientUrls.join(' or ')} instead.`,
        explains: [symptom],
        cures: elsewhere(situation, asked, start.config.clientUrls[0] ?? ''),
      },
    ]
  })

/** A client calls where no packet of its own arrives, or where nobody has started an etcd. */
export const deafAddress: Suspect = (situation, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    if (symptom.kind !== 'refused' || symptom.asked.status !== null) return []
    const { machine, asked, at, seq } = symptom
    const place = barredPlace(situation, asked) ?? placeOf(asked.url)
    const barred = situation.barred.get(asked.via)?.get(place)
    const owner = ownerOf(situation, place) ?? machine
    const start = runningOn(situation, machine)
    const isForClients = start?.config.clientListen.some((one) => portOf(one) === portOf(place))
    // What keeps members from each other is told of them, not of whoever looks into it.
    if (barred !== undefined && isForClients !== true) return []
    const facts = { machine, at, seq, explains: [symptom], isProven: true }
    if (barred?.why === 'firewall') {
      const open = { kind: 'firewall', from: '*', to: '*', port: null, action: 'open' } as const
      return [
        {
          ...facts,
          name: 'firewall',
          sentence: `A firewall keeps ${asked.via} from ${place}, where ${owner} listens for clients.`,
          remedy: `Open port ${portOf(place)} of ${owner} for its clients.`,
          cures: [inTurn([[{ kind: 'heal' }, open]])],
        },
      ]
    }
    if (barred !== undefined) {
      return [
        {
          ...facts,
          name: 'wrong-port',
          sentence: `${place} is a private address of another region: ${asked.via} has no way there.`,
          remedy: `Call ${machine} by its public address, and let it listen and advertise there.`,
          cures: [],
        },
      ]
    }
    if (situation.starts.some((start) => start.machine === machine)) return []
    return [
      {
        ...facts,
        name: 'not-running',
        sentence: `"${asked.id}" calls ${machine}, and no etcd has ever been started there.`,
        remedy: `Start one there, or call a machine that has one. A unit is only started at boot when it is enabled.`,
        cures: [],
      },
    ]
  })

/** A client of the second version's API meets an etcd that does not speak it. */
export const v2Off: Suspect = (situation, symptoms) => {
  const hit = symptoms.filter((one) => one.kind === 'refused' && one.asked.status === 404)
  return [...new Set(hit.map(({ machine }) => machine))].flatMap((machine): readonly Finding[] => {
    const start = runningOn(situation, machine)
    if (start === undefined || !start.config.traits.includes('v2-off')) return []
    return [
      {
        name: 'v2-api-off',
        machine,
        at: start.at,
        seq: start.seq,
        sentence: `The client uses the v2 API, which is off by default since etcd 3.4: every path answers "404 page not found".`,
        remedy: `Start etcd on every member with --enable-v2 (or ETCD_ENABLE_V2=true), or let the client speak v3, as etcdctl does.`,
        explains: on(hit, machine),
        isProven: true,
        cures: [inTurn([[stopEtcd(start)], [startAgain(start, { 'enable-v2': 'true' })]])],
      },
    ]
  })
}

/** Two processes write into one data directory. */
export const sharedDirectory: Suspect = ({ starts }, symptoms) =>
  starts.flatMap((start): readonly Finding[] => {
    const { machine, config, at, seq } = start
    const other = starts.find(
      (one) =>
        one.machine === machine &&
        one.config.dataDir === config.dataDir &&
        one.seq < seq &&
        (one.end === null || one.end.at > at),
    )
    if (other === undefined) return []
    const flags = { 'data-dir': `${config.dataDir}-2` }
    return [
      {
        name: 'shared-directory',
        machine,
        at,
        seq,
        sentence: `Two etcds on ${machine} use one data directory, ${config.dataDir}: the second came at ${sayAt(at)}.`,
        remedy: 'Stop one of them, or give each a --data-dir of its own.',
        explains: symptoms.filter((one) => one.kind === 'violated' || one.machine === machine),
        cures: [{ kind: 'anew', changes: [{ kind: 'flags', machine, from: at, flags }] }],
      },
    ]
  })
