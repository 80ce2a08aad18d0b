import { seconds } from '../../../../base/time.ts'
import type { MemberChange } from '../../../../etcd/client/member-change.ts'
import type { Listed, RunFacts, Start } from '../../facts/facts.ts'
import { addressOf, hostOf, isLoopback, portOf, runningOn } from '../../facts/members.ts'
import { isHeard, isHidden } from '../../facts/reachability.ts'
import { type Fix, inTurn, memberMove, startAgain, stopEtcd } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** The others cannot call a member at the address that the list has for it. */
export const movedAddress: DiagnosisRule = {
  names: ['moved-address', 'unreachable-peer-address'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const start = runningOn(facts, symptom.machine)
      if (symptom.kind !== 'unheard' || start === undefined) return []
      const { machine, at, seq, listed } = symptom
      if (isHeard(facts, listed, start)) return []
      const common = { machine, at, seq, explains: [symptom] }
      const { peerUrls, peerListen } = start.config
      if (isLoopback(listed.url) || peerListen.every(isHidden)) {
        // Members of 0.4 that call themselves in place of another one panic.
        const later = symptoms.filter(
          (one) => one.at >= at && isOneOf(one.kind, 'ended', 'no-quorum'),
        )
        const wrecked = facts.edition === '0.4' ? later : []
        const ended = endings(wrecked).map((one) => one.start)
        const explains = [symptom, ...wrecked]
        return [{ ...common, explains, ...hidden(facts, start, listed, ended) }]
      }
      const own = facts.addresses.get(machine) ?? []
      const hosts = [...own, hostOf(listed.url)]
      const isMoved = own[0] !== undefined && !own.includes(hostOf(listed.url))
      // It gives out what the list has: there is nothing to update.
      if (!isMoved && peerUrls.includes(listed.url)) return []
      const urls = isMoved ? [`http://${own[0]}:${portOf(peerListen[0] ?? '')}`] : peerUrls
      const place = isMoved ? `had the address ${own[0]}` : `listened on ${peerListen.join(', ')}`
      const change: MemberChange = { kind: 'update', member: machine, hosts, peerUrls: urls }
      return [
        {
          ...common,
          name: 'moved-address',
          sentence: `The list has ${listed.url} for ${machine}, which has ${place} since ${formatTime(at)}. The others cannot call it; it works only as long as it calls them.`,
          remedyParams: [urls],
          remedy: `"member update" ${machine} to ${urls.join(', ')}. --initial-advertise-peer-urls is read at the first start only.`,
          fixes: [inTurn([[memberMove(facts, start.clusterId, change)]])],
        },
      ]
    }),
}

type Hidden = Pick<Finding, 'name' | 'sentence' | 'remedy' | 'remedyParams' | 'fixes'>

/** A member that gives out its loopback address, or listens on it. */
function hidden(facts: RunFacts, start: Start, { url }: Listed, ended: readonly Start[]): Hidden {
  const { machine, clusterId, byHand } = start
  const name = 'unreachable-peer-address'
  const sentence = isLoopback(url)
    ? `${machine} gave out ${url} as its peer address: there each of the others finds itself, not ${machine}.`
    : `${machine} listens for the others on ${start.config.peerListen.join(', ')}, where only ${machine} itself can call it.`
  const own = addressOf(facts, machine)
  if (facts.edition === '0.4') {
    const flags = { addr: `${own}:4001`, 'peer-addr': `${own}:7001` }
    return byHand === null
      ? {
          name,
          sentence,
          remedyParams: ['cloud-config'],
          remedy: `Write "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" into its cloud-config, and boot it again.`,
          fixes: [inTurn([[startAgain(start, flags)]]), withOthers(facts, start)],
        }
      : {
          name,
          sentence,
          remedy: `Start it with -addr=${flags.addr} and -peer-addr=${flags['peer-addr']}.`,
          fixes: [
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
  const update = isLoopback(url) ? [[memberMove(facts, clusterId, change)]] : []
  return {
    name,
    sentence,
    remedyParams: [flags, isLoopback(url)],
    remedy: `Start ${machine} with --listen-peer-urls=${flags['listen-peer-urls']}${isLoopback(url) ? `, and "member update" it to ${peerUrls[0]}` : ''}.`,
    fixes: [inTurn([...update, [stopEtcd(start)], [startAgain(start, flags)]])],
  }
}

/** Starts an etcd again by its unit, and then the others, which may have called themselves meanwhile. */
function withOthers({ starts }: RunFacts, start: Start): Fix {
  const others = starts.filter(({ end, machine }) => end === null && machine !== start.machine)
  return {
    kind: 'now',
    moves: [start, ...others].map((one, turn) => {
      return { afterUs: turn * seconds(15), does: stopEtcd(one) }
    }),
  }
}
