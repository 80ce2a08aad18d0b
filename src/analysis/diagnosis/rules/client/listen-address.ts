import type { ClientRequest } from '../../facts/facts.ts'
import { isLoopback, placeOf, portOf, runningOn } from '../../facts/members.ts'
import { isHidden } from '../../facts/reachability.ts'
import { clientFlags, type Flags, inTurn, startAgain, stopEtcd } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/** A call that an etcd refuses which listens on the port that was called, on other addresses. */
interface Unheard {
  readonly machine: string
  readonly asked: ClientRequest
  /** Where it listens on that port; at least one. */
  readonly places: readonly string[]
  /** With which it would hear everybody. */
  readonly flags: Flags
}

type Description = Pick<Finding, 'name' | 'sentence' | 'remedy' | 'remedyParams'>

/** @param tell What is said of a call; undefined for what is no such trouble. */
const unheardCalls =
  (describe: (call: Unheard) => Description | undefined): DiagnosisRule['detect'] =>
  (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'refused' || symptom.asked.failure !== 'refused') return []
      const { machine, asked } = symptom
      const start = runningOn(facts, machine)
      const port = portOf(asked.url)
      const places = start?.config.clientListen.filter((place) => portOf(place) === port) ?? []
      if (start === undefined || places.length === 0) return []
      const flags = clientFlags(facts, machine, port)
      const described = describe({ machine, asked, places, flags })
      if (described === undefined) return []
      const fix = inTurn([[stopEtcd(start)], [startAgain(start, flags)]])
      const common = { machine, at: start.at, seq: start.seq, explains: [symptom] }
      return [{ ...described, ...common, isProven: true, fixes: [fix] }]
    })

/** A client outside calls an etcd that hears its own machine only. */
export const listensToItself: DiagnosisRule = {
  names: ['listens-on-loopback'],
  detect: unheardCalls(({ machine, asked, places, flags }) => {
    if (!places.some(isHidden) || asked.via === machine) return undefined
    const written = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
    return {
      name: 'listens-on-loopback',
      sentence: `The etcd of ${machine} listens on ${places.join(', ')}: it can only be reached from ${machine} itself, not from ${asked.via}.`,
      remedyParams: [flags],
      remedy: `Start it with ${written.join(' and ')}.`,
    }
  }),
}

/** A program on the machine itself, such as fleet, calls an etcd that listens on another address only. */
export const listensElsewhere: DiagnosisRule = {
  names: ['listen-address-mismatch'],
  detect: unheardCalls(({ machine, asked, places, flags }) => {
    if (!isLoopback(asked.url)) return undefined
    return {
      name: 'listen-address-mismatch',
      sentence: `The etcd of ${machine} listens for clients on ${places.join(', ')} only: whoever calls ${placeOf(asked.url)} on ${machine} itself, as fleet and etcdctl do, is refused.`,
      remedyParams: [flags],
      remedy: `Let it listen on all addresses: listen-client-urls=${flags['listen-client-urls']}.`,
    }
  }),
}
