import { Document, isMap, visit } from 'yaml'
import { formatRfc3339 } from '../../base/date.ts'
import { formatDuration, formatDurationRange } from '../../base/text/duration.ts'
import type { Bytes } from '../../sim/network/http.ts'
import {
  type DatasourceConfig,
  DEFAULT_NETWORK,
  type DiscoveryConfig,
  type MachineConfig,
  type NetworkConfig,
} from '../../world/runtime/config.ts'
import { machineIdOf } from '../../world/runtime/machine-id.ts'
import { machinesAt, movesIn } from './address-changes.ts'
import type { Scenario } from './scenario.ts'
import type { ScenarioInput } from './schema.ts'
import { writeRule } from './steps/firewall-rule.ts'
import { writeExpectation } from './write-assertions.ts'
import { writeStep } from './write-step.ts'
import { stepsOrFile, WrittenFiles } from './written-files.ts'

/** A scenario as files. */
export interface WrittenScenario {
  readonly yaml: string
  /** Files beside it, by name. */
  readonly files: ReadonlyMap<string, Bytes>
}

/**
 * Writes a scenario as a file that is read as the same scenario again, but for its own name, the names
 * of user-data files and the places of expectations.
 *
 * @example
 * ```ts
 * import { seconds, Simulation, writeScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = Simulation.start(loadScenario('scenarios/new-cluster.yaml'))
 * run.runUntil(seconds(15))
 * run.apply({ kind: 'crash', machine: 'm1', disk: 'kept' })
 * const { yaml, files } = writeScenario(run.recorded())
 * ```
 */
export function serializeScenario(scenario: Scenario): WrittenScenario {
  const beside = new WrittenFiles()
  const document = new Document(inputOf(scenario, beside), { aliasDuplicateObjects: false })
  visit(document, {
    // One line for each machine, step and expectation; a text of several lines needs a block.
    Collection: (_, node, path) => {
      const isEntry = path.length >= 4 || (path.length === 3 && isMap(node))
      if (isEntry && !hasLines(node.toJSON())) node.flow = true
    },
    Scalar: (_, node) => {
      if (typeof node.value === 'string' && ODD.test(node.value)) node.type = 'QUOTE_DOUBLE'
    },
  })
  const yaml = document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: 1e9 })
  return { yaml: yaml.replace(new RegExp(ODD, 'gu'), escaped), files: beside.files }
}

/** Characters that a text file does not hold as they are; in double quotes they have another form. */
const ODD = /(?![\t\n])[\p{Cc}\p{Cs}\u2028\u2029\ufeff\ufffd]/u

const escaped = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

const hasLines = (value: unknown): boolean => JSON.stringify(value).includes('\\n')

function inputOf(scenario: Scenario, beside: WrittenFiles): ScenarioInput {
  const { title, source, edition, seed, startUs, network, discovery, machines } = scenario
  const { steps, bugs, expect, story, endsAt } = scenario
  const named = new Map(machines.map((machine) => [machine.name, machine]))
  const moves = movesIn(steps)
  return {
    title,
    ...(story.why === '' ? {} : { why: story.why }),
    ...(source === null ? {} : { source }),
    edition,
    seed,
    ...(scenario.anySeed ? {} : { 'any-seed': false }),
    ...(scenario.fails === null ? {} : { fails: scenario.fails }),
    start: formatRfc3339(startUs, 6),
    ...present('network', networkInput(network)),
    ...(discovery === null ? {} : { discovery: discoveryInput(discovery, edition) }),
    machines: machines.map((machine) => machineInput(machine, beside)),
    ...stepsOrFile(
      beside,
      steps.flatMap((step) => {
        const placed = moves.length === 0 ? named : machinesAt(named, moves, step.at)
        return writeStep({ edition, machines: [...placed.values()], beside }, step)
      }),
    ),
    ...listed('bugs', [...bugs]),
    ...listed('expect', expect.map(writeExpectation)),
    ...listed(
      'story',
      story.steps.map(({ step, say, when, clauses = [], known = false }) => ({
        step,
        say,
        when: { ...when },
        ...listed(
          'clauses',
          clauses.map((clause) => ({ text: clause.text, when: { ...clause.when } })),
        ),
        ...(known ? { known } : {}),
      })),
    ),
    ...(story.remember === '' ? {} : { remember: story.remember }),
    ends: formatDuration(endsAt),
  }
}

const present = <K extends string, V extends object>(key: K, value: V): { [P in K]?: V } =>
  Object.keys(value).length === 0 ? {} : ({ [key]: value } as { [P in K]?: V })

const listed = <K extends string, V>(key: K, list: readonly V[]): { [P in K]?: V[] } =>
  list.length === 0 ? {} : ({ [key]: list } as { [P in K]?: V[] })

const RANGES = [
  ['latency', 'latency'],
  ['between-regions', 'betweenRegions'],
  ['loopback', 'loopback'],
  ['service-time', 'serviceTime'],
  ['start-time', 'startTime'],
  ['boot-time', 'bootTime'],
  ['sync-time', 'syncTime'],
] as const

function networkInput(network: NetworkConfig): NonNullable<ScenarioInput['network']> {
  const ranges = RANGES.flatMap(([word, key]) => {
    const range = formatDurationRange(network[key])
    return range === formatDurationRange(DEFAULT_NETWORK[key]) ? [] : [[word, range]]
  })
  const links = network.links.map(({ from, to, latency }) => {
    return { from, to, latency: formatDurationRange(latency) }
  })
  return {
    ...Object.fromEntries(ranges),
    ...listed('links', links),
    ...listed('firewall', network.firewall.map(writeRule)),
  }
}

function discoveryInput(
  discovery: DiscoveryConfig,
  edition: Scenario['edition'],
): NonNullable<ScenarioInput['discovery']> {
  const { ip, names, tokens, service, size, members, furtherIps, publicUrl } = discovery
  const [token = '', ...further] = tokens
  return {
    url: `${placeOf(discovery)}/${token}`,
    ...listed('names', [...names]),
    ...listed('tokens', further),
    ...(service === undefined ? {} : { service: service.kind }),
    // Edition 0.4 has no word for it: its services know their one size.
    ...(size === undefined || edition === '0.4' ? {} : { size }),
    ...(members === undefined ? {} : { members }),
    ...(furtherIps === undefined ? {} : { 'further-ips': [...furtherIps] }),
    ...(publicUrl === undefined ? {} : { 'public-url': publicUrl }),
    ip,
  }
}

/** What stands before a token, with the address in place of a name: the names are told apart. */
function placeOf({ ip, service, publicUrl }: DiscoveryConfig): string {
  if (service?.kind === 'registry')
    return `http://${ip}:${service.port}/v2/keys${service.directory}`
  return publicUrl?.startsWith(`http://${ip}:`) === true ? publicUrl : `http://${ip}`
}

function machineInput(
  machine: MachineConfig,
  beside: WrittenFiles,
): ScenarioInput['machines'][number] {
  const { name, machineId, privateIpv4, publicIpv4, names, region } = machine
  const { provider, bootsAt, bare } = machine
  const sources = (machine.datasources ?? []).map((source) => datasourceInput(source, beside))
  return {
    name,
    ...(privateIpv4 === '' ? {} : { 'private-ipv4': privateIpv4 }),
    ...(publicIpv4 === null ? {} : { 'public-ipv4': publicIpv4 }),
    ...(names === undefined ? {} : { names: [...names] }),
    ...(region === undefined ? {} : { region }),
    ...(provider === undefined ? {} : { provider }),
    ...(machineId === machineIdOf(name) ? {} : { 'machine-id': machineId }),
    ...(bootsAt === null ? {} : { boots: formatDuration(bootsAt) }),
    ...(bare ? { bare } : {}),
    ...documentInput(machine.userData, beside),
    ...listed('datasources', sources),
  }
}

type DatasourceInput = NonNullable<ScenarioInput['machines'][number]['datasources']>[number]

function datasourceInput(source: DatasourceConfig, beside: WrittenFiles): DatasourceInput {
  const { provider, userData, path, url, availableAt, answers, metaDataAnswers } = source
  const { recoversAt } = source
  return {
    provider: provider as DatasourceInput['provider'],
    ...documentInput(userData, beside),
    ...(path === undefined ? {} : { path }),
    ...(url === undefined ? {} : { url }),
    ...(availableAt === undefined
      ? {}
      : { available: availableAt === null ? 'never' : formatDuration(availableAt) }),
    ...(answers === undefined ? {} : { answers }),
    ...(metaDataAnswers === undefined ? {} : { 'meta-data-answers': metaDataAnswers }),
    ...(recoversAt === undefined ? {} : { recovers: formatDuration(recoversAt) }),
  }
}

const documentInput = (text: string | null, beside: WrittenFiles): { 'user-data'?: string } =>
  text === null ? {} : { 'user-data': beside.document(text) }
