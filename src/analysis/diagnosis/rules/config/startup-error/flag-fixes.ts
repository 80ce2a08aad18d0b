import type { EtcdConfigured } from '../../../../../etcd/shared/event.ts'
import type { RunFacts, StartStep } from '../../../facts/facts.ts'
import { hostOf, mainClusterId, placeOf, portOf } from '../../../facts/members.ts'
import { type Fix, type Flags, inTurn, startAgain, withFlags } from '../../../fixes/fix.ts'
import type { Symptom } from '../../../symptom.ts'

/** What a refused setting means, and the flags that mend it; no flags: nothing can be tried. */
interface Refusal {
  /** False: the words may as well be an effect of something else. True when left out. */
  readonly isProven?: boolean
  readonly name: string
  readonly sentence: string
  readonly remedy: string
  readonly remedyParams?: readonly unknown[]
  readonly problemKey?: string
  readonly flags?: Flags
  /** In place of flags where more than this machine has to change. */
  readonly fixes?: readonly Fix[]
}

/** An etcd that refused its settings; `byHand` is the step that started it, if one did. */
export interface Refused {
  readonly facts: RunFacts
  readonly machine: string
  readonly byHand: StartStep | null
  /** Null when it has not come so far as to read its settings. */
  readonly config: EtcdConfigured | null
}

/** Words of a refusal, and what they mean; undefined when they mean something else this time. */
export interface ErrorPattern {
  readonly words: RegExp
  readonly describe: (refused: Refused, match: readonly string[]) => Refusal | undefined
}

/** The value of a flag as a step or the user-data gave it, by flag, variable or option. */
export function given({ facts, machine, byHand, config }: Refused, flag: string): string {
  if (byHand === null) {
    const known = config === null ? '' : readBy(config, flag)
    return known === '' ? written(facts, machine, flag) : known
  }
  const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`
  const place =
    byHand?.args.findIndex((arg) => arg.replace(/^--?/, '').split('=')[0] === flag) ?? -1
  const arg = byHand?.args[place] ?? ''
  return arg.includes('=') ? arg.slice(arg.indexOf('=') + 1) : (byHand?.env[variable] ?? '')
}

function written({ documents, addresses }: RunFacts, machine: string, flag: string): string {
  const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`
  const places = [`^\\s+${flag.replaceAll('-', '[-_]')}: *`, `\\s--?${flag}=`, `${variable}=`]
  const [own = '', other = own] = addresses.get(machine) ?? []
  const value = new RegExp(`(?:${places.join('|')})"?([^"\\s]+)`, 'm').exec(
    documents.get(machine) ?? '',
  )?.[1]
  return (value ?? '').replaceAll('$private_ipv4', own).replaceAll('$public_ipv4', other)
}

/** The value that counted, where a unit has started it. */
function readBy({ cluster, name, peerUrls }: EtcdConfigured, flag: string): string {
  if (flag === 'initial-cluster') return cluster
  if (flag === 'name') return name
  return flag === 'initial-advertise-peer-urls' ? peerUrls.join(',') : ''
}

/** All flags that hold URLs. */
export const URL_FLAGS: readonly string[] = [
  ...['initial-cluster', 'listen-peer-urls', 'initial-advertise-peer-urls'],
  ...['listen-client-urls', 'advertise-client-urls'],
]

const withPort = (url: string, port: string): string =>
  portOf(url) === '' ? `${url}:${port}` : url

/** The same for the list of members, where URLs lack their port there, too. */
export function withPorts(refused: Refused): Flags {
  const cluster = given(refused, 'initial-cluster')
  const corrected = cluster
    .split(',')
    .map((pair) => {
      const [name = '', url = ''] = pair.split('=')
      return `${name}=${withPort(url, '2380')}`
    })
    .join(',')
  return cluster === '' || corrected === cluster ? {} : { 'initial-cluster': corrected }
}

/** What somebody most likely meant; undefined when nobody can tell. */
export function correctedValue(facts: RunFacts, flag: string, value: string): string | undefined {
  if (flag === 'initial-cluster-state') return mainClusterId(facts) === '' ? 'new' : 'existing'
  if (flag.endsWith('-urls')) {
    const port = flag.includes('peer') ? '2380' : '2379'
    const urls = value.split(',').map((url) => withPort(`http://${placeOf(url.trim())}`, port))
    return urls.every((url) => portOf(url) !== '') ? urls.join(',') : undefined
  }
  if (/^(?:yes|on|enabled?)$/i.test(value)) return 'true'
  return /^(?:no|off|disabled?)$/i.test(value) ? 'false' : undefined
}

/** Flags with URLs that lack their scheme, with it: whoever forgot it once did so everywhere. */
export const correctedUrls = (refused: Refused): Flags =>
  Object.fromEntries(
    URL_FLAGS.flatMap((flag) => {
      const value = given(refused, flag)
      if (!flag.endsWith('-urls') || value === '' || value.includes('://')) return []
      const corrected = correctedValue(refused.facts, flag, value)
      return corrected === undefined ? [] : [[flag, corrected]]
    }),
  )

/** Flags by which a member listens on a URL, and gives it out. */
export const peerFlags = (url: string): Flags => ({
  'listen-peer-urls': url,
  'initial-advertise-peer-urls': url,
})

/** The entry of a list that leads to a machine; undefined when none does. */
export const entryOf = ({ facts, machine }: Refused, cluster: string): string | undefined =>
  cluster
    .split(',')
    .find((pair) => (facts.addresses.get(machine) ?? []).includes(hostOf(pair.split('=')[1] ?? '')))

/** An etcd that ended by itself, or never began. */
export type Failed = Extract<Symptom, { readonly kind: 'ended' | 'not-started' }>

/** Starts the etcd with other settings; whoever never was a member is made anew with them in its user-data. */
export function restartFixes({ starts }: RunFacts, symptom: Failed, flags: Flags): readonly Fix[] {
  const { machine } = symptom
  const { byHand } = symptom.kind === 'ended' ? symptom.start : symptom
  if (byHand !== null) return [inTurn([[withFlags(byHand, flags)]])]
  const hasServed = starts.some((start) => start.machine === machine && start.serving !== null)
  return hasServed && symptom.kind === 'ended'
    ? [inTurn([[startAgain(symptom.start, flags)]])]
    : [{ kind: 'rebuild', changes: [{ kind: 'flags', machine, from: 0, flags }] }]
}

/** Gives all machines whose `--initial-cluster` has a text another one in its place, and makes them anew. */
export const relisted = ({ starts }: RunFacts, find: string, put: string): readonly Fix[] => [
  {
    kind: 'rebuild',
    changes: starts
      .filter(({ config }) => config.cluster.includes(find))
      .map(({ machine, config }) => {
        const flags = { 'initial-cluster': config.cluster.replaceAll(find, put) }
        return { kind: 'flags', machine, from: 0, flags }
      }),
  },
]

/** The etcds that exited or never started, each with its settings and its last message. */
export const failedStarts = (
  facts: RunFacts,
  symptoms: readonly Symptom[],
): readonly { readonly symptom: Failed; readonly refused: Refused; readonly words: string }[] =>
  symptoms
    .filter((one): one is Failed => one.kind === 'ended' || one.kind === 'not-started')
    .map((symptom) => {
      const { byHand, words } = symptom.kind === 'ended' ? symptom.start : symptom
      const config = symptom.kind === 'ended' ? symptom.start.config : null
      return { symptom, words, refused: { facts, machine: symptom.machine, byHand, config } }
    })
