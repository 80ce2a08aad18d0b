import type { TraceEvent } from '../../../../world/trace/event.ts'
import type { RunFacts, Start } from '../../facts/facts.ts'
import { hostOf, isLoopback, ownerOf } from '../../facts/members.ts'
import { type Fix, inTurn, startAgain } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** An etcd that is to find its cluster by a discovery service gets no answer from it. */
export const noServiceResponse: DiagnosisRule = {
  names: ['no-discovery-service', 'service-unreachable'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'waits' && symptom.kind !== 'ended') return []
      const { start, machine } = symptom
      const { discovery } = start.config
      const host = hostOf(discovery)
      // A token on one of the machines is another trouble, and so is a URL that is none.
      const isElsewhere = ownerOf(facts, discovery) !== undefined || isLoopback(discovery)
      if (!/^https?:\/\/[^/<]/.test(discovery) || isElsewhere) return []
      const common = { machine, at: start.at, seq: start.seq, explains: on(symptoms, machine) }
      const { service } = facts
      if (!service.includes(host)) {
        return [{ ...common, ...notInStory(facts, start), name: 'no-discovery-service' }]
      }
      // Members of 0.4 end, and are told of by what their client said last.
      const failure = symptom.kind === 'waits' ? lastFailure(facts, start) : undefined
      if (failure === undefined) return []
      return [
        {
          ...common,
          name: 'service-unreachable',
          sentence: `${machine} has not got through to the discovery service since ${formatTime(start.at)}, and without it finds no cluster. It tries again and again, after longer and longer pauses.`,
          remedyParams: [host],
          remedy: `Give it a way to ${host}, then start etcd again: that ends its pause.`,
          isProven: true,
          fixes: [
            inTurn([[{ kind: 'discovery', state: 'up' }, { kind: 'heal' }], [startAgain(start)]]),
          ],
        },
      ]
    }),
}

/** The story has no discovery service, or has it under another name. */
function notInStory(
  { service, starts, edition }: RunFacts,
  { machine, config: { discovery } }: Start,
): Pick<Finding, 'sentence' | 'remedy' | 'remedyParams' | 'isProven' | 'fixes'> {
  const host = hostOf(discovery)
  const [own] = service
  const asks = `${machine} asks ${host} for its cluster`
  if (own === undefined) {
    const size = new Set(
      starts.filter(({ config }) => config.discovery === discovery).map((one) => one.machine),
    ).size
    const fix: Fix = { kind: 'rebuild', changes: [{ kind: 'service', url: discovery, size }] }
    // Without a size a token is for three.
    const sized = edition === '0.4' || size === 3 ? '' : `, size: ${size}`
    return {
      sentence: `${asks}, as its discovery URL says, and this story has no discovery service: nobody answers.`,
      remedyParams: [discovery, size],
      remedy: `Add \`discovery: { url: ${discovery}${sized} }\` to the story.`,
      isProven: true,
      fixes: [fix],
    }
  }
  const url = discovery.replace(host, own)
  return {
    sentence: `${asks}, and the discovery service of this story is ${own}.`,
    remedyParams: [host],
    remedy: `Write ${own} in place of ${host} into the discovery URL.`,
    isProven: true,
    fixes: [
      {
        kind: 'rebuild',
        changes: [
          { kind: 'user-data', machine, find: discovery, put: url },
          { kind: 'flags', machine, from: 0, flags: { discovery: url } },
        ],
      },
    ],
  }
}

type Failed = Extract<TraceEvent, { readonly kind: 'http.failed' }>

/** How the last request to the service failed; undefined when it was answered, or is on its way. */
function lastFailure({ events }: RunFacts, start: Start): Failed | undefined {
  const last = events.findLast(
    ({ machine, seq, event }) =>
      machine === start.machine &&
      seq > start.seq &&
      ((event.kind === 'http.failed' && event.to.startsWith('discovery')) ||
        (event.kind === 'http.responded' && event.from.startsWith('discovery'))),
  )?.event
  return last?.kind === 'http.failed' ? last : undefined
}
