import { tryParseJson } from '../../base/json.ts'
import { isUtf16, UTF16_ISSUE } from '../../base/text/encoding.ts'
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
  const text = decodeUtf8(bytes)
  for (const [index, written] of text.split('\n').entries()) {
    // This also removes a byte order mark.
    const line = written.trim()
    if (line === '') continue
    const step = stepSchema.safeParse(tryParseJson(line))
    if (!step.success) {
      const data = { path: file, line: index + 1 }
      const issue = createIssue('SCENARIO_BAD_STEP_LINE', path, data)
      context.errors.push(isUtf16(text) ? { ...issue, ...UTF16_ISSUE, code: issue.code } : issue)
      return steps
    }
    steps.push(step.data)
  }
  return steps
}
