// Checks event patterns against closed lists: the kinds that the version of etcd has, the values of
// enumerations, and the names of hosts and members. A pattern with anything else is an input error.

import { findClosestName } from '../../base/text/suggest.ts'
import { type EtcdVersion, hasV3Api, isEtcdExecutable } from '../../base/version.ts'
import type { Action } from '../../world/actions/action.ts'
import { ACTION_KINDS } from '../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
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
  eventDomainsOf,
  eventFieldsOf,
  eventNeedsOf,
  type Feature,
} from '../../world/trace/event-schema.ts'
import { listLaunches, mayServeV2 } from './launches.ts'
import type { Scenario } from './scenario.ts'

/** Why something can never match, and what to write instead. */
interface Impossibility {
  /** A clause, such as `the field never has the value "x"`. */
  readonly reason: string
  readonly hint: string
}

type Configuration = Pick<Scenario, 'etcdVersion' | 'discovery' | 'machines' | 'steps'>

/** An `open` scenario may get further steps. A `closed` one has all its steps. */
type Knowledge = 'open' | 'closed'

export const FEATURE_NAMES: Readonly<Record<Feature, string>> = {
  'etcd-0.4': 'etcd 0.4',
  'etcd-3': 'etcd 3.4 or later',
  'v2-api': 'the v2 API',
}

/** Matches the value of `--name` or `ETCD_NAME`, and the names in an initial cluster. */
const MEMBER_NAME = /(?<=(?:-name|ETCD_NAME)[= ])\S+|(?<=[=, ])\w[\w.-]*(?==https?:)/g
const MAX_LISTED = 12

export class Vocabulary {
  private readonly configuration: Configuration
  private readonly knowledge: Knowledge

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
        missing === 'v2-api'
          ? 'For v3 keys, use kv.changed or lease.expired.'
          : 'Change etcd-version, or use another kind from docs/reference/events.md.',
    }
  }

  private checkField(kind: string, field: string, value: PatternValue): Impossibility | undefined {
    if (field === 'action.kind') return this.checkActionKind(value)
    if (field === 'machine' && listMachines({ machine: value }).length > 0) return undefined
    if (field === 'machine' || field === 'action.machine') return this.checkString('host', value)
    // The source of a journal line, unlike a program, has the name of its executable.
    if (field === 'program' && value !== 'etcd' && isEtcdExecutable(String(value)))
      return { reason: `the program that "${value}" runs is called "etcd"`, hint: 'Use "etcd".' }
    const domain = eventDomainsOf(kind).get(field)
    if (domain === undefined) return undefined
    if (eventFieldsOf(kind)?.get(field) !== 'texts') return this.checkString(domain, value)
    // On a list, `contains` matches a whole element.
    const elements = Object.values(value ?? []).flat()
    return elements.map((element) => this.checkString(domain, element)).find(Boolean)
  }

  /** The kind of an action can differ from the key of its step: `isolate` is a `partition`. */
  private checkActionKind(value: PatternValue): Impossibility | undefined {
    const problem = this.checkString(ACTION_KINDS, value)
    const kinds = [...new Set(this.actions.map(({ kind }) => kind))]
    const isTypo = findClosestName(String(value), ACTION_KINDS) !== undefined
    if (problem === undefined || isTypo || kinds.length === 0) return problem
    const hint = `The actions of this scenario have the kinds ${kinds.join(', ')}. You can also name a step with \`as\`, and match \`action.id\`.`
    return { ...problem, hint }
  }

  private checkString(domain: Domain, value: PatternValue): Impossibility | undefined {
    const text = JSON.stringify(value)
    const requireAmong = (known: readonly string[] | undefined, reason: string) =>
      known === undefined || known.some((one) => matchesValue(value, one))
        ? undefined
        : { reason, hint: suggest(value, known) }
    if (value === null) return undefined
    if (typeof domain !== 'string')
      return requireAmong(domain, `the field never has the value ${text}`)
    // An empty string stands for a value that the member does not know.
    if (value === '') return undefined
    if (domain === 'member-name')
      return requireAmong(this.memberNames, `${text} is not the name of a member in this scenario`)
    // An event has the dialled address instead of a name if no host has that address.
    if (domain !== 'host' || text.includes('.')) return undefined
    const { machines, discovery } = this.configuration
    const hosts = [
      ...machines.map(({ name }) => name),
      'operator',
      ...(discovery === null ? [] : DISCOVERY_HOSTS),
    ]
    return requireAmong(hosts, `${text} is not a host of this scenario`)
  }

  /** The names that members can have. Undefined if user-data or a later step may choose others. */
  private get memberNames(): readonly string[] | undefined {
    const { machines } = this.configuration
    // User-data may take a name from the machine's ID, hostname or address.
    const isNamedAtBoot = machines.some(({ bare, etcd }) => !bare && etcd === undefined)
    if (this.knowledge === 'open' || isNamedAtBoot) return undefined
    const settings = listLaunches(this.configuration)
      .flatMap(({ args, env }) => [...args, ...[...env].flat()])
      .join(' ')
    if (/-config\b|ETCD_CONFIG/.test(settings)) return undefined
    const named = settings.match(MEMBER_NAME) ?? []
    return [...machines.map(({ name }) => name), ...named, 'default']
  }

  private has(feature: Feature): boolean {
    const { etcdVersion, machines, discovery } = this.configuration
    if (feature !== 'v2-api') {
      const fits = (version: EtcdVersion) => hasV3Api(version) === (feature === 'etcd-3')
      return (
        fits(etcdVersion) || listLaunches(this.configuration).some((one) => fits(one.etcdVersion))
      )
    }
    if (!hasV3Api(etcdVersion) || (discovery !== null && !isV3Registry(discovery))) return true
    // A later step can start etcd with any settings on a bare machine.
    if (this.knowledge === 'open' && machines.some(({ bare }) => bare)) return true
    return listLaunches(this.configuration).some(mayServeV2)
  }

  private get actions(): readonly Action[] {
    return this.configuration.steps.flatMap(({ actions }) => actions.map(withoutTrigger))
  }
}

function suggest(value: PatternValue, candidates: readonly string[]): string {
  const known = [...new Set(candidates)].filter((candidate) => candidate !== '')
  const text = String(value)
  const closest = findClosestName(text, known)
  if (closest !== undefined) return `Did you mean "${closest}"?`
  return known.length > 0 && known.length <= MAX_LISTED
    ? `Use one of ${known.join(', ')}.`
    : 'Check the spelling. `etcdsim inspect trace FILE` shows the values that occur.'
}
