// Finds where a scenario file, and the user-data that it refers to, configure each machine.

import { createSourceText } from '../../../base/text/source.ts'
import {
  findYamlEntry,
  parseYaml,
  type YamlNode,
  type YamlScalar,
} from '../../../base/text/yaml.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import type { ScenarioSource } from '../../scenario/source.ts'
import { normalizeText } from './diff.ts'
import {
  type ClusterText,
  expandAddresses,
  type Section,
  type UserDataSection,
} from './edit-files.ts'

export function locateInScenario({ machines }: Scenario, source: ScenarioSource): ClusterText {
  const { file } = source
  const read = (path: string) => normalizeText(source.texts.get(path) ?? '')
  const text = read(file)
  const { document } = parseYaml(createSourceText(file, text))
  return {
    read,
    restoreAddresses: (value) => value,
    locate(name) {
      const machine = machines.find((own) => own.name === name)
      if (machine === undefined) return undefined
      const declaration = itemsOf(get(document, 'machines')).find(
        (node) => scalarOf(get(node, 'name')) === name,
      )
      const starts = itemsOf(get(document, 'steps'))
        .map((step) => get(step, 'start'))
        .filter((start) => scalarOf(get(start, 'machine')) === name)
      const launches = [get(declaration, 'etcd'), ...starts]
      const configFiles = entriesOf(get(declaration, 'etcd', 'files'))
      const words = [
        ...(declaration === undefined ? itemsOf(get(document, 'cluster', 'flags')) : []),
        ...launches.flatMap((launch) => [
          ...entriesOf(get(launch, 'env')),
          ...itemsOf(get(launch, 'flags')),
        ]),
      ]
      // With a configuration file, etcd ignores its flags and variables.
      const sections = (configFiles.length > 0 ? configFiles : words).map(
        ({ at: { from, to } }): Section => ({ file, from, to, hasKeys: configFiles.length > 0 }),
      )
      const node = get(declaration ?? get(document, 'cluster'), 'user-data')
      const userData =
        node?.kind !== 'scalar' || starts.length > 0
          ? undefined
          : machine.userDataFile === null
            ? toInlineSection(file, text, resolveAlias(document, text, node))
            : toFileSection(source.pathOf(machine.userDataFile), read)
      const addresses = [machine.privateIpv4, machine.publicIpv4 ?? machine.privateIpv4]
      return { sections, userData, expand: (_, written) => expandAddresses(written, addresses) }
    },
  }
}

const get = (node: YamlNode | undefined, ...keys: readonly string[]): YamlNode | undefined =>
  keys.reduce((own, key) => own && findYamlEntry(own, key)?.value, node)

const itemsOf = (node: YamlNode | undefined): readonly YamlNode[] =>
  node?.kind === 'list' ? node.items : []

const entriesOf = (node: YamlNode | undefined): readonly YamlNode[] =>
  node?.kind === 'map' ? node.entries.map(({ value }) => value) : []

const scalarOf = (node: YamlNode | undefined) => (node?.kind === 'scalar' ? node.value : undefined)

/**
 * Resolves a YAML alias to the user-data that it refers to. The position of the alias node itself
 * covers only `*name`.
 */
function resolveAlias(document: YamlNode, text: string, node: YamlScalar): YamlScalar {
  if (text[node.at.from] !== '*') return node
  const anchor = text.lastIndexOf(`&${text.slice(node.at.from + 1, node.at.to)}`, node.at.from)
  const target = [get(document, 'cluster'), ...itemsOf(get(document, 'machines'))]
    .map((machine) => get(machine, 'user-data'))
    .find(
      (other) => other !== undefined && other.at.from >= anchor && scalarOf(other) === node.value,
    )
  return target?.kind === 'scalar' ? target : node
}

/** Makes a whole file the user-data of a machine. */
export function toFileSection(file: string, read: ClusterText['read']): UserDataSection {
  const text = read(file)
  return { file, from: 0, to: text.length, text, embed: (userData) => userData }
}

/**
 * Returns the section for user-data that is written inline in the scenario. After an edit, a
 * literal block keeps its header and indentation, and any other scalar becomes a JSON string.
 */
function toInlineSection(file: string, text: string, { at, value }: YamlScalar): UserDataSection {
  const userData = String(value)
  if (text[at.from] !== '|')
    return {
      file,
      from: at.from,
      to: at.to,
      text: userData,
      embed: (edited) => JSON.stringify(edited),
    }
  const from = text.indexOf('\n', at.from) + 1
  const block = text.slice(from).split('\n', userData.trimEnd().split('\n').length).join('\n')
  const depthOf = (lines: string) => /^ *(?=[^ \n])/m.exec(lines)?.[0].length ?? 0
  const margin = ' '.repeat(depthOf(block) - depthOf(userData))
  return {
    file,
    from,
    to: from + block.length,
    text: `${userData.trimEnd()}\n`,
    embed: (edited) => edited.trimEnd().replace(/^(?=.)/gm, margin),
  }
}
