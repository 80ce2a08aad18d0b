import { tryParseJson } from '../../base/json.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import { createIssue, type DocumentPath } from './errors/issues.ts'
import { bytesReaderOf, type FileReader, readIncludedFile } from './included-file.ts'
import type { ResolveContext } from './resolve/context.ts'
import { type StepShape, stepSchema } from './schema.ts'

/**
 * Reads a steps file with one JSON object per line. Recorded sessions have too many steps to parse
 * quickly as YAML. Only the first invalid line is reported.
 */
export function readStepsFile(
  context: Pick<ResolveContext, 'errors'> & FileReader,
  file: string | undefined,
): readonly StepShape[] {
  if (file === undefined) return []
  const path: DocumentPath = ['steps-file']
  const bytes = readIncludedFile(context, path, file, bytesReaderOf(context)) ?? ''
  const steps: StepShape[] = []
  for (const [index, line] of decodeUtf8(bytes).split('\n').entries()) {
    if (line === '') continue
    const step = stepSchema.safeParse(tryParseJson(line))
    if (!step.success) {
      const data = { path: file, line: index + 1 }
      context.errors.push(createIssue('SCENARIO_BAD_STEP_LINE', path, data))
      return steps
    }
    steps.push(step.data)
  }
  return steps
}
