import type { KnownProblem } from './discovery/diagnosis.ts'
import { diagnoseAll } from './discovery/registry.ts'
import type { RunFacts } from './facts/facts.ts'
import { mainLineage } from './facts/members.ts'
import type { Finding, Suspect } from './finding.ts'
import {
  type Change,
  type Fix,
  type Flags,
  FRESH_TOKEN,
  inTurn,
  rejoinEmpty,
  withToken,
} from './fixes/fix.ts'
import { fixesForFlaw } from './rules/config/user-data.ts'
import { on, type Symptom } from './symptom.ts'

/** Told although nobody is hurt: what was meant otherwise. */
const NOTES: ReadonlySet<string> = new Set(['full-cluster', 'invalid-cloud-config'])

/** Problems of a document; they count as much as what `validate` says of it. */
const OF_DOCUMENTS: ReadonlySet<string> = new Set([
  ...['invalid-cloud-config', 'no-private-address', 'token-placeholder', 'no-user-data'],
])

/** Problems that machines suffer from which cannot put them right. */
const OF_OTHERS: ReadonlySet<string> = new Set([
  ...['unreachable-peer-address', 'firewall', 'duplicate-name', 'rival-cluster'],
])

/** What can show a known problem; without any of it nothing is looked for. */
const TELLING: ReadonlySet<string> = new Set([
  ...['discovery.refused', 'config.flawed', 'config.rejected', 'datasource.failed', 'dial.barred'],
])

/** What is known of discovery and user-data. */
export const known: Suspect = (facts, symptoms) => {
  const { events, now } = facts
  const isConnectivitySymptom = symptoms.some(({ kind }) =>
    /^(?:ended|not-started|waits|unheard|no-quorum)$/.test(kind),
  )
  if (!isConnectivitySymptom && !events.some(({ event }) => TELLING.has(event.kind))) return []
  const timeOf = (seq: number): number => events.find((one) => one.seq === seq)?.t ?? 0
  return diagnoseAll(events, now).map((problem): Finding => {
    const isSeen = OF_OTHERS.has(problem.name)
    const { name, machine, evidence } = problem
    const [first = 0] = evidence
    // Who is to correct it is not always who suffers from it: that one is in the evidence.
    const seen = events.flatMap(({ seq, machine: own, event }) => {
      const isCaller = event.kind === 'dial.barred' && event.to === machine
      return isSeen && own !== null && (evidence.includes(seq) || isCaller) ? [own] : []
    })
    const explains = on(symptoms, machine, ...seen).filter((one) => fits(facts, problem, one))
    return {
      ...problem,
      ...inOwnWords(facts, problem),
      at: timeOf(first),
      seq: first,
      explains,
      isNote: NOTES.has(name),
      isProven: OF_DOCUMENTS.has(name),
      fixes: curesOf(facts, name, machine, explains),
    }
  })
}

/** A refused document is told as `validate` tells it: the parser's own line and words lead astray. */
function inOwnWords(
  { mistakeIn }: RunFacts,
  { name, machine, sentence }: KnownProblem,
): Partial<Pick<Finding, 'sentence' | 'remedy'>> {
  const isRefused = name === 'invalid-cloud-config' && sentence.includes('is not valid')
  const mistake = isRefused ? mistakeIn(machine) : undefined
  if (mistake === undefined) return {}
  const { line, what, remedy } = mistake
  return {
    sentence: `The user-data of ${machine} is not valid, so nothing of it was applied, and etcd was never started. Line ${line}: ${what}`,
    remedy: `${remedy} Then boot ${machine} again.`,
  }
}

function fits(
  { starts, flaws }: RunFacts,
  { name, sentence }: KnownProblem,
  { kind, machine }: Symptom,
): boolean {
  if (kind === 'barred') return name === 'firewall'
  // Settings for the other etcd are unknown keys, too.
  const isForOther = flaws.some((one) => one.machine === machine && /_OTHER_ETCD$/.test(one.code))
  if (name === 'invalid-cloud-config' && isForOther) return false
  if (/^(?:refused|unheard|unsteady|slow)$/.test(kind)) return false
  // A setting that is left out keeps no unit from being started.
  const isSetting = /under "coreos: (?!units)/.test(sentence)
  if (name === 'invalid-cloud-config' && kind === 'not-started') return !isSetting
  if (name !== 'no-private-address') return true
  // A variable that is empty explains an address without a host, and nothing else.
  const own = starts.filter((start) => start.machine === machine)
  return own.every(({ config, words }) =>
    /:\/\/:|:\/\/$|"":|^:|no host/m.test(
      [...config.peerUrls, ...config.clientUrls, ...config.peerListen, words].join('\n'),
    ),
  )
}

function curesOf(
  facts: RunFacts,
  name: string,
  machine: string,
  explains: readonly Symptom[],
): readonly Fix[] {
  const { starts } = facts
  const unhealthy = [...new Set([machine, ...explains.map((one) => one.machine)])]
  const all = [...new Set(starts.map((start) => start.machine))]
  const anew = (...changes: readonly Change[]): Fix => ({ kind: 'rebuild', changes })
  const own = starts.find((start) => start.machine === machine)?.config
  switch (name) {
    case 'stale-token':
    case 'dead-cluster':
      return [anew(...withToken(facts, unhealthy))]
    case 'burnt-token':
    case 'registered-before':
      return [anew(...withToken(facts, all))]
    case 'duplicate-name':
      return [
        anew(
          ...withToken(facts, unhealthy),
          replaced('*', `--name=${own?.name ?? ''}`, ''),
          replaced('*', `  name: ${own?.name ?? ''}\n`, '\n'),
        ),
      ]
    case 'no-private-address': {
      const changes = facts.flaws
        .filter((flaw) => flaw.machine === machine && isEmptied(flaw))
        .flatMap((flaw): readonly Change[] => {
          const variable = /\$(?:public|private)_ipv4/.exec(flaw.message)?.[0]
          if (variable !== undefined) {
            const all = facts.addresses.get(machine) ?? []
            const own = all.find((address) => address !== '') ?? ''
            return [replaced(machine, variable, own)]
          }
          return fixesForFlaw(flaw, facts).flatMap((fix) =>
            fix.kind === 'rebuild' ? fix.changes : [],
          )
        })
      return changes.length === 0 ? [] : [anew(...changes)]
    }
    case 'invalid-cloud-config':
      return [anew(...unhealthy.map((one) => ({ kind: 'autofix' as const, machine: one })))]
    case 'token-placeholder':
      return [anew(replaced(machine, '<token>', FRESH_TOKEN))]
    case 'rival-cluster': {
      const main = starts.find((start) => start.lineage === mainLineage(facts))?.config
      const isOther = own !== undefined && main !== undefined && own.discovery !== main.discovery
      if (isOther) return [anew(replaced(machine, own.discovery, main.discovery))]
      const start = starts.findLast((one) => one.machine === machine)
      const lineage = mainLineage(facts)
      return start === undefined ? [] : [rejoinEmpty(facts, lineage, start, 'not-at-all')]
    }
    case 'service-unreachable':
      return [inTurn([[{ kind: 'discovery', state: 'up' }, { kind: 'heal' }]])]
    case 'firewall': {
      const open = { kind: 'firewall', from: '*', to: '*', port: null, action: 'open' } as const
      return [inTurn([[{ kind: 'heal' }, open]])]
    }
    case 'incomplete-cluster':
      return [anew({ kind: 'token-size', size: all.length }, ...withToken(facts, all))]
    case 'unreachable-peer-address':
      return publicAddresses(facts, withToken(facts, all))
    default:
      return []
  }
}

const isEmptied = ({ code }: RunFacts['flaws'][number]): boolean =>
  /_(?:EMPTY_ADDRESS|UNKNOWN_VARIABLE)$/.test(code)

const replaced = (machine: string, find: string, put: string): Change => ({
  kind: 'user-data',
  machine,
  find,
  put,
})

/** Listens everywhere, and gives out one address. */
const reachableAt = (own: string): Flags => ({
  'listen-peer-urls': 'http://0.0.0.0:2380',
  'listen-client-urls': 'http://0.0.0.0:2379',
  'initial-advertise-peer-urls': `http://${own}:2380`,
  'advertise-client-urls': `http://${own}:2379`,
})

function publicAddresses(facts: RunFacts, token: readonly Change[]): readonly Fix[] {
  if (facts.edition === '3.4') {
    const flags = [...facts.addresses].flatMap(([machine, [, own]]): readonly Change[] =>
      own === undefined ? [] : [{ kind: 'flags', machine, from: 0, flags: reachableAt(own) }],
    )
    return [{ kind: 'rebuild', changes: [...token, ...flags] }]
  }
  const aws = 'initial-advertise-peer-urls="http://${COREOS_EC2_IPV4_'
  const changes = [
    ...token,
    // Both addresses: a write through a follower is sent on to the leader's client address.
    replaced('*', 'addr: $private_ipv4', 'addr: $public_ipv4'),
    replaced('*', `${aws}LOCAL}`, `${aws}PUBLIC}`),
    replaced(
      '*',
      `${aws.replace('initial-advertise', 'listen')}LOCAL}`,
      'listen-peer-urls="http://0.0.0.0',
    ),
  ]
  // Between regions a round trip takes longer than the heartbeat of 50 ms with which 0.4 begins.
  const timeoutFlags = 'peer-heartbeat-interval: 250\npeer-election-timeout: 1250\npeer-addr:'
  return [
    { kind: 'rebuild', changes },
    { kind: 'rebuild', changes: [...changes, replaced('*', 'peer-addr:', timeoutFlags)] },
  ]
}

/** The beginning says what was done, and the end what came of it. */
const shortened = (text: string): string =>
  text.length <= 200 ? text : `${text.slice(0, 70)} … ${text.slice(-100)}`

const UNKNOWN_REMEDY =
  'etcdsim knows no cause for it: read the lines before with "etcdsim journal".'

function silent(symptom: Extract<Symptom, { readonly kind: 'waits' }>): Finding {
  const { machine, at, seq } = symptom
  const sentence = `The etcd of ${machine} runs, and has found no cluster yet.`
  const common = { name: 'unexplained', machine, at, seq, sentence, remedy: UNKNOWN_REMEDY }
  return { ...common, explains: [symptom], fixes: [] }
}

/** Nobody knows why: the last words of the program, and no guess. */
export const unexplained: Suspect = ({ starts, startupFailures }, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    const { machine, at, seq } = symptom
    if (symptom.kind === 'waits') return [silent(symptom)]
    if (symptom.kind !== 'ended' && symptom.kind !== 'not-started') return []
    const words = shortened(symptom.kind === 'ended' ? symptom.start.words : symptom.words)
    const ends = [...starts.filter(({ end }) => end !== null && !end.isMeant), ...startupFailures]
    const times = ends.filter((one) => one.machine === machine).length
    const what =
      times === 0 ? `No etcd runs on ${machine}` : `The etcd of ${machine} ended by itself`
    return [
      {
        name: 'unexplained',
        machine,
        at,
        seq,
        sentence: `${what}${times > 1 ? ` ${times} times` : ''}.${words === '' ? '' : ` Its last words: "${words}".`}`,
        remedy: UNKNOWN_REMEDY,
        explains: [symptom],
        fixes: [],
      },
    ]
  })
