import { toPlainValue } from '../../base/text/yaml.ts'
import { mergeBases } from '../../harness/scenario/extends.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { readWrittenDocument } from '../../harness/scenario/written.ts'
import { formatDocument } from '../../search/document.ts'
import { SCENARIO_FILE } from '../playground/documents.ts'
import type { CustomScenario } from '../playground/embedded.ts'

/** Merges a scenario with its bases for a saved page, whose reader sees and edits only one text. */
export function withoutBases(custom: CustomScenario): CustomScenario {
  const { name, file = name } = custom
  const edits = { ...custom.edits }
  const text = edits[SCENARIO_FILE]
  if (text === undefined) return custom
  const read = (path: string) => {
    delete edits[path]
    return custom.edits[path]
  }
  const written = readWrittenDocument(file, text)
  const merged = mergeBases(written, { read })
  if (merged === written) return custom
  const input = toPlainValue(merged.tree) as ScenarioInput
  const { yaml } = formatDocument({ input, identity: { name, file }, edits: [], files: new Map() })
  return { ...custom, edits: { ...edits, [SCENARIO_FILE]: yaml } }
}
