// The events, names and values that a scenario can produce. A pattern that uses anything else can
// never match, so `never` would pass whatever happens.
//
// `world/trace/event-schema.ts` says what each kind of event needs and what its fields hold. The
// same checks run twice: when the scenario is parsed, as far as they can be decided, and after the
// run (`run/assertions/vacuous.ts`), when all steps and generated names are known.

import type { ReadKey } from '../../analysis/requests/outcome.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import {
  capabilitiesOf,
  type EtcdVersion,
  hasV3Api,
  parseEtcdVersion,
  V3_VERSIONS,
} from '../../base/version.ts'
import type { Action } from '../../world/actions/action.ts'
import {
  ACTION_KINDS,
  hasProperty,
  isFault,
  isRequestAction,
} from '../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import { APP_PROGRAM } from '../../world/app-call.ts'
import { isV3Registry } from '../../world/config.ts'
import { DISCOVERY_HOSTS, isDiscoveryHost } from '../../world/host-roles.ts'
import {
  type EventPattern,
  listMachines,
  matchesValue,
  type PatternValue,
} from '../../world/pattern.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import {
  type Domain,
  EVENT_KINDS,
  eventDomainsOf,
  eventFieldsOf,
  eventNeedsOf,
  type Feature,
  type Format,
} from '../../world/trace/event-schema.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { findStartablePrograms } from './programs.ts'
import type { Scenario } from './scenario.ts'

/** Why something can never match, and what to write instead. */
export interface Impossibility {
  /** A clause, such as `no step writes the value "1"`. */
  readonly reason: string
  readonly hint: string
}

type Configuration = Pick<Scenario, 'etcdVersion' | 'discovery' | 'machines' | 'steps'>

/**
 * How much is known about the run. An `open` scenario may get further steps. A `closed` one has all
 * its steps, but may still get requests from external clients. After the run, this is a function
 * that returns the recorded events of the given kinds.
 */
type Knowledge = 'open' | 'closed' | ((kinds: ReadonlySet<string>) => Iterable<TraceRecord>)

const FEATURE_NAMES: Readonly<Record<Feature, string>> = {
  etcd: 'etcd',
  'etcd-0.4': 'etcd 0.4',
  'etcd-3': 'etcd 3.4 or later',
  'v2-api': 'the v2 API',
  discovery: 'discovery',
  srv: 'DNS discovery',
  proxy: 'a v2 proxy',
  tls: 'TLS',
  systemd: 'a machine with user-data or an etcd service',
  'user-data': 'a machine that reads user-data',
  upgrade: 'more than one version of etcd',
  fault: 'a fault',
  crash: 'a `crash` step',
  pause: 'a `pause` step',
  wipe: 'a step that wipes a disk',
  'clock-skew': 'a `clock-skew` step',
  join: 'a `join` or `replace-member` step',
  workload: 'a `workload` step',
  etcdctl: 'an `etcdctl` step, or a request to the v3 API',
  snapshot: 'an `etcdctl snapshot` step',
  request: 'a client',
  lease: 'a lease',
  removal: 'a step that removes a member',
  app: 'an application of a test',
}

const ALTERNATIVES: Readonly<Partial<Record<Feature, string>>> = {
  'v2-api': 'For v3 keys, use kv.changed or lease.expired.',
  crash: 'For the exit of a process, use process.exited.',
}

const FORMAT_NAMES: Readonly<Record<Format, string>> = {
  host: 'a host of this scenario',
  'member-name': 'the name of a member in this scenario',
  id: 'an ID that occurs in this run',
  'step-name': 'the name of a request step',
  unit: 'a unit of this scenario',
  program: 'a program of this scenario',
  url: 'a URL of this scenario',
  address: 'an address of this scenario',
  key: 'a key that this scenario writes',
  role: 'a role that this version of etcd reports',
  'minor-version': 'a minor version of this scenario',
  'cluster-version': 'a cluster version of this scenario',
  setting: 'a value that occurs in this scenario',
}

/** The pattern that every string of a format matches, and the hint for a string that does not. */
const SYNTAX: Readonly<Partial<Record<Format, readonly [RegExp, string]>>> = {
  id: [/^[\da-f]{1,16}$/, 'An ID is hexadecimal. Select a member with "machine" or "peerMachine".'],
  unit: [/\.[a-z]+$/, 'Include the suffix, as in etcd.service.'],
  url: [/:/, 'Write the whole URL, as in http://10.10.10.1:2380, or use "contains".'],
}

/** The keys of a workload, with either API. */
const WORKLOAD_KEY = /^\/?k(\/|$)/
/** The event kinds that only a simulated machine emits. The operator's host never does. */
const MACHINE_KIND = /^(machine|config|datasource|unit)\./
const MAX_LISTED = 12

export class Vocabulary {
  private readonly configuration: Configuration
  private readonly knowledge: Knowledge
  private cachedActions: readonly Action[] | undefined
  private cachedWords: readonly string[] | undefined

  constructor(configuration: Configuration, knowledge: Knowledge) {
    this.configuration = configuration
    this.knowledge = knowledge
  }

  /** Returns the fields of a well-formed pattern that no event can match. */
  checkPattern(pattern: EventPattern): readonly (Impossibility & { readonly field: string })[] {
    const { kind, ...fields } = pattern
    // The discovery service has its own etcd version and configuration.
    if (listMachines(pattern).some(isDiscoveryHost)) return []
    const missing = this.checkKind(kind)
    if (missing !== undefined) return [{ field: 'kind', ...missing }]
    return Object.entries(fields).flatMap(([field, value]) => {
      const problem = this.checkField(kind, field, value)
      return problem === undefined ? [] : [{ field, ...problem }]
    })
  }

  /** Explains why no event of this kind can occur. Returns undefined if one can. */
  checkKind(kind: string): Impossibility | undefined {
    const missing = eventNeedsOf(kind).find((feature) => !this.has(feature))
    if (missing === undefined) return undefined
    const hasCustomProgram = this.actions.some(
      (action) => action.kind === 'start' && !isEtcd(action.program),
    )
    if (hasCustomProgram) return undefined
    return {
      reason: `${kind} events need ${FEATURE_NAMES[missing]}, which this scenario does not have`,
      hint:
        ALTERNATIVES[missing] ??
        'Add that to the scenario, or use another kind from docs/reference/events.md.',
    }
  }

  /** Explains why a key can never exist. Returns undefined if it can. */
  checkKey(key: string): Impossibility | undefined {
    return this.checkString('key', key)
  }

  /**
   * Explains why a watch or a read can never find its key. Returns undefined if it can. Reading a
   * missing key can be intentional, so it is reported only if the key looks misspelt.
   */
  checkRead({ key, isPrefix, isWatch }: ReadKey): Impossibility | undefined {
    const keys = [...this.listed('key'), ...this.observed('key')]
    const isWritten = keys.some((one) => (isPrefix ? one.startsWith(key) : one === key))
    if (isWritten || this.hasGeneratedRequests) return undefined
    if (isWatch) {
      const hint = 'Correct the key, or write it once to show that the watch works.'
      return { reason: `nothing writes the watched key "${key}"`, hint }
    }
    const candidates = isPrefix ? keys.map((one) => one.slice(0, key.length)) : keys
    const intended = findClosestName(
      key,
      candidates.filter((one) => !isSiblingKey(key, one)),
    )
    if (intended === undefined) return undefined
    const hint = `Did you mean "${intended}"? If the key is meant to be missing, give it a less similar name.`
    return { reason: `nothing writes the key "${key}"`, hint }
  }

  /** Explains why no key can have this value. Returns undefined if one can, or if that is unknown. */
  checkValue(value: PatternValue): Impossibility | undefined {
    const values = this.writtenWords
    if (this.hasGeneratedRequests || values.some((one) => matchesValue(value, one)))
      return undefined
    return {
      reason: `no step writes the value ${JSON.stringify(value)}`,
      hint: suggest(value, values),
    }
  }

  private checkField(kind: string, field: string, value: PatternValue): Impossibility | undefined {
    if (field === 'action.kind') return this.checkString(ACTION_KINDS, value)
    if (field === 'machine' && value === 'operator' && MACHINE_KIND.test(kind)) {
      return {
        reason: `the operator has no ${kind} events`,
        hint: 'Name a machine of the scenario.',
      }
    }
    if (field === 'machine' && listMachines({ machine: value }).length > 0) return undefined
    if (field === 'machine' || field === 'action.machine') return this.checkString('host', value)
    if (field === 'port') return this.checkPort(value)
    if (field.includes('.')) return this.checkNestedField(kind, field)
    const domain = eventDomainsOf(kind).get(field)
    if (domain === undefined) return undefined
    if (eventFieldsOf(kind)?.get(field) !== 'texts') return this.checkString(domain, value)
    // On a list, `contains` matches a whole element.
    const elements = Object.values(value ?? []).flat()
    return elements.map((element) => this.checkString(domain, element)).find(Boolean)
  }

  private checkPort(port: PatternValue): Impossibility | undefined {
    const { etcdVersion, discovery } = this.configuration
    // The discovery service has ports of its own.
    if (typeof port !== 'number' || this.knowledge === 'open' || discovery !== null)
      return undefined
    const { clientPort, peerPort } = capabilitiesOf(etcdVersion)
    const isKnown = [clientPort, peerPort, 80, 443].includes(port) || this.words.includes(`${port}`)
    if (isKnown || this.hasAction('raw-request')) return undefined
    const hint = `etcd ${etcdVersion} listens on ${clientPort} and ${peerPort} by default.`
    return { reason: `nothing in this scenario uses port ${port}`, hint }
  }

  /** After the run, reports a dotted name that none of the events of the kind has. */
  private checkNestedField(kind: string, field: string): Impossibility | undefined {
    if (typeof this.knowledge === 'string') return undefined
    const [outer = '', inner = ''] = field.split('.')
    const nested = [...this.knowledge(new Set([kind]))].map(({ event }) =>
      Reflect.get(event, outer),
    )
    const names = nested.flatMap((value) => Object.keys(value ?? {}))
    if (names.length === 0 || names.includes(inner)) return undefined
    return { reason: `no ${kind} event has a field "${field}"`, hint: suggest(inner, names) }
  }

  private checkString(domain: Domain, value: PatternValue): Impossibility | undefined {
    const text = JSON.stringify(value)
    const isAmong = (strings: readonly string[]) => strings.some((one) => matchesValue(value, one))
    if (value === null) return undefined
    if (typeof domain !== 'string') {
      if (isAmong(domain)) return undefined
      return { reason: `the field never has the value ${text}`, hint: suggest(value, domain) }
    }
    // An empty string stands for a value that the member does not know.
    if (value === '') return undefined
    const reason = `${text} is not ${FORMAT_NAMES[domain]}`
    const [syntax, hint = ''] = SYNTAX[domain] ?? []
    // On etcd 0.4, the ID of a member is its name.
    const isName = domain === 'id' && !hasV3Api(this.configuration.etcdVersion)
    if (typeof value === 'string' && syntax?.test(value) === false && !isName)
      return { reason, hint }
    if (!this.canDecide(domain, value)) return undefined
    const listed = isName
      ? this.listed('member-name')
      : this.listed(domain).filter((one) => syntax?.test(one) ?? true)
    if (isAmong(listed) || this.canGenerate(domain, value)) return undefined
    const observed = this.observed(domain)
    if (isAmong(observed)) return undefined
    // Any word with a dot may be a dialled address, but is a poor suggestion for a host.
    const likely = domain === 'host' ? listed.filter((one) => !one.includes('.')) : listed
    return { reason, hint: suggest(value, [...observed, ...likely]) }
  }

  /**
   * Returns the strings of a format that occur in the configuration. The result may include strings
   * of other formats.
   */
  private listed(format: Format): readonly string[] {
    const { machines, discovery } = this.configuration
    const names = machines.map(({ name }) => name)
    switch (format) {
      case 'host': {
        // An event has the dialled address instead of a name if no host has that address.
        const addresses = this.words.filter((word) => /^\w[\w-]*(\.[\w-]+)+$/.test(word))
        const unknown = addresses.filter(
          (address) => !listStrings(machines.map(addressesOf)).includes(address),
        )
        return [...names, 'operator', ...(discovery === null ? [] : DISCOVERY_HOSTS), ...unknown]
      }
      case 'minor-version':
        return this.knowledge === 'open' ? V3_VERSIONS : this.versions
      case 'cluster-version':
        return this.listed('minor-version').map((version) => `${version}.0`)
      case 'role':
        return this.has('etcd-0.4')
          ? ['stopped', 'initialized', 'follower', 'candidate', 'leader', 'snapshotting']
          : []
      case 'step-name':
        return this.actions.flatMap((action) =>
          isRequestAction(action) || action.kind === 'workload' ? action.id : [],
        )
      case 'program': {
        const userData = machines.map(({ userData, datasources }) => [userData, datasources])
        return [
          APP_PROGRAM,
          ...findStartablePrograms(machines, this.actions).known,
          ...listWords(userData),
        ]
      }
      case 'unit':
        return ['etcd.service', ...this.words]
      case 'member-name': {
        const launches = this.actions.filter(({ kind }) =>
          ['start', 'boot', 'reboot', 'etcdctl'].includes(kind),
        )
        const settings = launches.map((action) =>
          'args' in action ? [action.args, 'env' in action && action.env] : action,
        )
        return [...listWords([machines, settings]), 'default']
      }
      case 'address': {
        const { clientPort, peerPort } = capabilitiesOf(this.configuration.etcdVersion)
        const defaults = listStrings(machines.map(addressesOf)).flatMap((host) =>
          [clientPort, peerPort].flatMap((port) => [`${host}:${port}`, `http://${host}:${port}`]),
        )
        return [...defaults, ...this.words.flatMap((word) => word.match(/[\w.-]+:\d+/g) ?? [])]
      }
      case 'key':
        return this.writtenWords.flatMap(withParentDirectories)
      case 'id':
      case 'url':
      case 'setting':
        return this.words
    }
  }

  /** Returns false if the run may still produce strings of the format that are not `listed`. */
  private canDecide(format: Format, value: PatternValue): boolean {
    if (typeof this.knowledge !== 'string' || format === 'role' || format.endsWith('version'))
      return true
    // Whether an event has the address of a host or its name depends on the routes at that time.
    if (format === 'host') return typeof value !== 'string' || !value.includes('.')
    if (this.knowledge === 'open') return false
    if (format === 'step-name') return !this.hasAction('workload', 'join', 'replace-member')
    return (format === 'member-name' || format === 'unit') && !this.has('user-data')
  }

  /** Returns true for a string that the run could have generated, whether or not it did. */
  private canGenerate(format: Format, value: PatternValue): boolean {
    if (typeof value !== 'string') return false
    if (format === 'key') return this.hasAction('workload') && WORKLOAD_KEY.test(value)
    if (format === 'setting') return this.words.some((word) => word.endsWith(`=${value}`))
    return format === 'url' && this.has('user-data') && this.canBuildUrl(value)
  }

  /**
   * Returns true if user-data could build the URL from a variable such as `$private_ipv4`. The
   * variable gives only the host, so the port and the path must be written out or be a default.
   */
  private canBuildUrl(url: string): boolean {
    const [, host = '', rest] = /^https?:\/\/([^/:]+)([/:].*)$/.exec(url) ?? []
    if (rest === undefined || !this.words.includes(host)) return false
    const { clientPort, peerPort } = capabilitiesOf(this.configuration.etcdVersion)
    const isDefault = [`:${clientPort}`, `:${peerPort}`].includes(rest)
    return isDefault || this.words.some((word) => word.endsWith(rest))
  }

  /** Returns the strings of a format that occur in the events of the run. */
  private observed(format: Format): readonly string[] {
    if (typeof this.knowledge === 'string') return []
    const fieldsOf = (kind: string) => [...eventDomainsOf(kind)].filter(([, one]) => one === format)
    const fields = new Map(EVENT_KINDS.map((kind) => [kind, fieldsOf(kind)]))
    const kinds = EVENT_KINDS.filter((kind) => fieldsOf(kind).length > 0)
    const strings = new Set<string>()
    for (const { event } of this.knowledge(new Set(kinds))) {
      for (const [field] of fields.get(event.kind) ?? []) {
        for (const text of listStrings(Reflect.get(event, field))) strings.add(text)
      }
    }
    return format === 'key' ? [...strings].flatMap(withParentDirectories) : [...strings]
  }

  /** Returns false if the scenario is known not to have the feature. */
  private has(feature: Feature): boolean {
    const { etcdVersion, machines, discovery } = this.configuration
    const isOpen = this.knowledge === 'open'
    // A later step can start etcd with any settings on a bare machine.
    const mentions = (setting: RegExp): boolean =>
      (isOpen && machines.some(({ bare }) => bare)) || this.words.some((word) => setting.test(word))
    const mayApply = (...kinds: readonly Action['kind'][]) => isOpen || this.hasAction(...kinds)
    // Applications and the clients of `serve` send requests that are not steps.
    const isBeforeRun = typeof this.knowledge === 'string'
    switch (feature) {
      case 'etcd':
        return true
      case 'etcd-0.4':
      case 'etcd-3':
        return hasV3Api(etcdVersion) === (feature === 'etcd-3')
      case 'v2-api': {
        const isEnabled = !hasV3Api(etcdVersion) || mentions(/enable.v2/i)
        const isSupported = this.versions.some((version) => capabilitiesOf(version).hasV2Api)
        return (isEnabled && isSupported) || (discovery !== null && !isV3Registry(discovery))
      }
      case 'discovery':
        return discovery !== null || mentions(/discovery/i)
      case 'srv':
        return mentions(/discovery.srv/i)
      case 'proxy':
        return mentions(/proxy|discovery/i)
      case 'tls':
        return isBeforeRun || mentions(/https|tls|cert/i)
      case 'systemd':
        return machines.some(({ bare }) => !bare)
      case 'user-data':
        return machines.some(({ bare, etcd }) => !bare && etcd === undefined)
      case 'upgrade':
        return this.versions.length > 1 || mayApply('raw-request') || mentions(/downgrade/i)
      case 'fault':
        return isOpen || this.actions.some(isFault)
      case 'crash':
      case 'wipe':
        return mayApply(feature, 'crash', 'join', 'replace-member', 'workload')
      case 'join':
        return mayApply('join', 'replace-member', 'workload')
      case 'pause':
      case 'clock-skew':
      case 'workload':
        return mayApply(feature)
      case 'etcdctl':
        return mayApply('etcdctl', 'join', 'replace-member', 'workload')
      case 'snapshot':
        return isOpen || mentions(/^snapshot$/)
      case 'request':
        return (
          isBeforeRun ||
          discovery !== null ||
          this.has('join') ||
          this.actions.some((one) => hasProperty(one, 'traffic'))
        )
      case 'lease':
        return (
          isBeforeRun ||
          this.hasGeneratedRequests ||
          mentions(/^(lease|lock|elect)$|ttl/) ||
          this.actions.some((one) => one.kind === 'etcdctl' && one.keyRequest?.ttl !== undefined)
        )
      case 'removal':
        // The leader of etcd 0.4 removes a member that has been down for long.
        return (
          isBeforeRun ||
          !hasV3Api(etcdVersion) ||
          this.hasGeneratedRequests ||
          this.has('join') ||
          mentions(/^(remove|members)$|force.new.cluster/i)
        )
      case 'app':
        return isBeforeRun || this.hasAction('app-call', 'raw-request')
    }
  }

  private hasAction(...kinds: readonly Action['kind'][]): boolean {
    return this.actions.some(({ kind }) => kinds.includes(kind))
  }

  /** True if some requests are random, or have encoded keys and values. */
  private get hasGeneratedRequests(): boolean {
    return this.actions.some(isOpaqueTraffic)
  }

  private get actions(): readonly Action[] {
    this.cachedActions ??= this.configuration.steps.flatMap(({ actions }) =>
      actions.map(withoutTrigger),
    )
    return this.cachedActions
  }

  /** The words of the machines' settings and of the steps. */
  private get words(): readonly string[] {
    const { machines, discovery } = this.configuration
    if (this.cachedWords !== undefined) return this.cachedWords
    const variables = JSON.stringify([machines, this.actions]).match(/\bETCD_\w+/g)
    this.cachedWords = listWords([machines, discovery, this.actions, variables])
    return this.cachedWords
  }

  private get writtenWords(): readonly string[] {
    return [...new Set(this.actions.flatMap(listWrittenWords))]
  }

  /** The versions of etcd that the scenario names anywhere, also in an image tag. */
  private get versions(): readonly EtcdVersion[] {
    const named = this.words.flatMap((word) => parseEtcdVersion(word) ?? [])
    return [...new Set([this.configuration.etcdVersion, ...named])]
  }
}

/** Returns true if the requests of an action are random, or have encoded keys and values. */
export const isOpaqueTraffic = (action: Action): boolean =>
  action.kind === 'workload' ||
  action.kind === 'raw-request' ||
  (action.kind === 'request' && action.url.includes('/v3'))

/** Returns the words of a request that does not just read or delete. They include its keys and values. */
export const listWrittenWords = (action: Action): readonly string[] =>
  listWrittenTexts(action).flatMap(splitWords)

function listWrittenTexts(action: Action): readonly string[] {
  if (action.kind === 'etcdctl') {
    const { keyRequest, args, input } = action
    const operation = keyRequest?.operation ?? args[0] ?? ''
    const createsNothing = ['get', 'watch', 'delete', 'del'].includes(operation)
    return createsNothing ? [] : listStrings([keyRequest, args, input])
  }
  if (action.kind === 'raw-request' || action.kind === 'send')
    return listStrings(action.body).map(decodeUtf8)
  if (action.kind !== 'request' || ['GET', 'DELETE'].includes(action.method)) return []
  return action.url
    .replace(/^.*?\/v2\/keys/, '')
    .concat('&', action.body)
    .split(/[?&=]/)
    .map(decodeForm)
}

const addressesOf = ({ privateIpv4, publicIpv4 }: Scenario['machines'][number]) => [
  privateIpv4,
  publicIpv4,
]

/** Returns all strings in a value of plain data. */
function listStrings(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value]
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(listStrings)
    : []
}

/** Returns a text, its quoted parts and its words. */
const splitWords = (text: string): readonly string[] => [
  text,
  ...text.split('"'),
  ...text.split(/[\s"',=()]+/),
]

/** Returns the words of all strings in a value, and their parts, such as the host of a URL. */
function listWords(value: unknown): readonly string[] {
  const words = listStrings(value).flatMap(splitWords)
  return [...new Set(words.flatMap((word) => [word, ...word.split(/[^\w.@-]+/)]))]
}

function decodeForm(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '))
  } catch {
    return text
  }
}

/** Returns `/a` and `/a/b` for `/a/b`: writing a v2 key creates its directories. */
const withParentDirectories = (key: string): readonly string[] =>
  key.startsWith('/')
    ? key.split('/').map((_, index, parts) => parts.slice(0, index + 1).join('/') || '/')
    : [key]

/** Returns true for keys such as `/a` and `/b`, or `/a/1` and `/b/1`, that differ on purpose. */
function isSiblingKey(key: string, other: string): boolean {
  const stemOf = (text: string) => text.replace(/\d+|\b[a-z]{1,2}\b/gi, '')
  const isSlashOnly = key.replaceAll('/', '') === other.replaceAll('/', '')
  return !isSlashOnly && stemOf(key) === stemOf(other)
}

function suggest(value: PatternValue, candidates: readonly string[]): string {
  const known = [...new Set(candidates)].filter((candidate) => candidate !== '')
  const text = String(value)
  const closest = known.find((one) => one === `${text}.0`) ?? findClosestName(text, known)
  if (closest !== undefined) return `Did you mean "${closest}"?`
  return known.length > 0 && known.length <= MAX_LISTED
    ? `Use one of ${known.join(', ')}.`
    : 'Check the spelling. `etcdsim inspect trace FILE` shows the values that occur.'
}
