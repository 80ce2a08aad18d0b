// Reduces what a scenario's own text has of its user-data: documents that are written inline, the
// items of `allow-skipped`, and the files that it includes.

import { unlessInvalid } from '../../../base/errors.ts'
import { isRecord } from '../../../base/json.ts'
import { memoize } from '../../../base/memoize.ts'
import { REDACTED } from '../../../base/text/redact.ts'
import { createSourceText } from '../../../base/text/source.ts'
import { parseYaml, type YamlNode, type YamlScalar } from '../../../base/text/yaml.ts'
import { replaceScalars } from '../../../base/text/yaml-edit.ts'
import { itemOfCommand } from '../../../machine/init/omission.ts'
import { ADDRESS, readSetup } from '../../../machine/init/setup.ts'
import { listAssignments, listCommands } from '../../../machine/init/unit-commands.ts'
import type { Scenario } from '../scenario.ts'
import { decodeDocument, encodeDocument } from '../serialize/companion-files.ts'
import { maskCommand } from './mask.ts'
import { reduceUserData } from './reduce.ts'

type Read = (file: string) => string | undefined

/** Returns the items of a document's commands, by the place of each command. */
const listItems = memoize((userData: string): ReadonlyMap<string, string> => {
  const { files, units } = readSetup(userData)
  const items = units.flatMap((unit) =>
    listAssignments(unit, files).flatMap((line, position) =>
      listCommands(line, unit, files).map(
        (command, at) =>
          [`${unit.name} ${position} ${at}`, itemOfCommand(line.key, command)] as const,
      ),
    ),
  )
  return new Map(items)
})

const readValue = (value: string, read: Read): string =>
  value.includes('\n') ? value : (unlessInvalid(() => read(value)) ?? '')

const IPV4 = /\b\d+(\.\d+){3}\b/g

/**
 * Returns an item of `allow-skipped` as a run prints it. An item that the user has written with its
 * secret becomes that of the same command in the reduced user-data.
 *
 * @param values - The values of the scenario's `user-data` keys.
 */
export function reduceItem(item: string, values: readonly string[], read: Read): string {
  if (!/^Exec\w+=|:\/\//.test(item)) return item
  const isSame = (other: string) => other.replace(IPV4, '') === item.replace(IPV4, '')
  for (const value of new Set(values)) {
    const userData = readValue(value, read)
    const reduced = listItems(reduceUserData(userData))
    if ([...reduced.values()].some(isSame)) return item
    for (const [place, original] of listItems(userData)) {
      if (!isSame(original)) continue
      // Each machine has its own address in place of the stand-in.
      const written = item.match(IPV4) ?? []
      const own = written.filter((_, at) => original.match(IPV4)?.[at] === ADDRESS)
      return reduced.get(place)?.replaceAll(ADDRESS, () => own.shift() ?? ADDRESS) ?? item
    }
  }
  return maskCommand(item)
}

/** Returns the values of the `user-data` keys in the settings of machines or in steps. */
export const listUserData = (value: unknown): readonly string[] =>
  Object.entries(isRecord(value) || Array.isArray(value) ? value : {}).flatMap(([key, item]) =>
    key === 'user-data' && typeof item === 'string' ? item : listUserData(item),
  )

function findScalars(node: YamlNode, key: string, isInside = false): readonly YamlScalar[] {
  if (node.kind === 'scalar') return isInside ? [node] : []
  if (node.kind === 'list') return node.items.flatMap((item) => findScalars(item, key, isInside))
  // In an assertion, it would be the name of a key in etcd.
  return (node.kind === 'map' ? node.entries : []).flatMap((entry) =>
    /^(expect|properties)$/.test(entry.key) ? [] : findScalars(entry.value, key, entry.key === key),
  )
}

/**
 * Returns a scenario's text without secrets. Every line keeps its number.
 *
 * @param rename - Returns the name under which the result refers to a file of user-data.
 * @param inherited - The values of all `user-data` keys, if the text is one of several that are merged.
 */
export function reduceScenarioText(
  text: string,
  read: Read,
  rename = (file: string) => file,
  inherited?: readonly string[],
): string {
  if (!/user-data|allow-skipped/.test(text)) return text
  const { document } = parseYaml(createSourceText('', text))
  const userData = findScalars(document, 'user-data')
  const values = inherited ?? userData.map(({ raw }) => raw)
  const toEdit = ({ at, raw }: YamlScalar, value: string) => ({ ...at, text: raw, value })
  const edits = [
    ...userData.map((one) =>
      toEdit(one, /\n|^\{/.test(one.raw) ? reduceUserData(one.raw) : rename(one.raw)),
    ),
    ...findScalars(document, 'allow-skipped').map((one) =>
      toEdit(one, reduceItem(one.raw, values, read)),
    ),
  ]
  return replaceScalars(
    text,
    edits.sort((a, b) => a.from - b.from),
  )
}

/** Returns machines with the user-data that a scenario's text gives them, for a file that its author saves. */
export function withOwnUserData(
  { machines }: Scenario,
  text: string,
  read: Read,
): Scenario['machines'] {
  const originals = findScalars(parseYaml(createSourceText('', text)).document, 'user-data').map(
    ({ raw }) => readValue(raw, read),
  )
  return machines.map((machine) => {
    const { userData, userDataFile } = machine
    const own = userDataFile
      ? read(userDataFile)
      : originals.find((one) => reduceUserData(one) === userData)
    return { ...machine, userData: own ?? userData }
  })
}

const NOTICE = `# The user-data of this scenario is reduced: "${REDACTED}" stands for secrets and for what is not simulated.\n`

/** Says in a scenario's text that its user-data is not fit for a real machine, if that is so. */
export const withNotice = (text: string, files: Iterable<string> = []): string =>
  !text.includes(NOTICE) && [text, ...files].some((one) => one.includes(REDACTED))
    ? text.replace(/\n?$/, `\n${NOTICE}`)
    : text

/**
 * Returns a copy of a scenario and of its files that may leave the user's machine. A file of
 * user-data that has changed gets another name, such as `node.reduced.bu`.
 *
 * @param files - The texts of the included files, by name.
 */
export function reduceScenarioFiles(text: string, files: ReadonlyMap<string, string>) {
  const copies = new Map(files)
  const read: Read = (file) => files.get(file)
  const rename = (file: string): string => {
    const reduced = reduceUserData(read(file) ?? '')
    if (reduced === (read(file) ?? '')) return file
    const name = file.replace(/(\.\w+)?$/, '.reduced$1')
    copies.delete(file)
    copies.set(name, reduced)
    return name
  }
  const stepsFiles = findScalars(parseYaml(createSourceText('', text)).document, 'steps-file')
  for (const { raw: file } of stepsFiles)
    copies.set(
      file,
      (read(file) ?? '').replace(/.+/g, (line) => reduceScenarioText(line, read, rename)),
    )
  return {
    text: withNotice(reduceScenarioText(text, read, rename), copies.values()),
    files: copies,
  }
}

/** Like `reduceScenarioFiles`, for files with one character per byte. */
export function reduceSerialized(yaml: string, files: ReadonlyMap<string, string>) {
  const convert = (some: ReadonlyMap<string, string>, change: (text: string) => string) =>
    new Map([...some].map(([name, content]) => [name, change(content)]))
  const reduced = reduceScenarioFiles(yaml, convert(files, decodeDocument))
  return { yaml: reduced.text, files: convert(reduced.files, encodeDocument) }
}
