import { toPlainValue } from '../../base/text/yaml.ts'
import { mergeBases } from '../../harness/scenario/extends.ts'
import { listUserData } from '../../harness/scenario/reduce/scenario-text.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { readWrittenDocument } from '../../harness/scenario/written.ts'
import { formatDocument } from '../../search/document.ts'
import { SCENARIO_FILE } from '../playground/documents.ts'
import type { CustomScenario } from '../playground/embedded.ts'

/** Merges a scenario with its bases for a saved page, whose reader sees and edits only one text. */
export function withoutBases(custom: CustomScenario): CustomScenario {
  const { name, file = name } = custom
  const text = custom.edits[SCENARIO_FILE]
  if (text === undefined) return custom
  const inlined = new Set<string>()
  const read = (path: string) => {
    inlined.add(path)
    return custom.edits[path]
  }
  const written = readWrittenDocument(file, text)
  const merged = mergeBases(written, { read })
  if (merged === written) return custom
  const input = toPlainValue(merged.tree) as ScenarioInput
  for (const path of listUserData(input)) inlined.delete(path)
  const edits = Object.fromEntries(
    Object.entries(custom.edits).filter(([path]) => !inlined.has(path)),
  )
  const { yaml } = formatDocument({ input, identity: { name, file }, edits: [], files: new Map() })
  return { ...custom, edits: { ...edits, [SCENARIO_FILE]: yaml } }
}
