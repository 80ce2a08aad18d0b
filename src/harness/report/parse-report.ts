import * as z from 'zod'
import { KNOWN_BUGS, type KnownBugName } from '../../analysis/invariants/known-bugs.ts'
import { throwIssue } from '../../base/errors.ts'
import { DIAGNOSES, type DiagnosisName } from '../scenario/diagnoses.ts'
import type { Report } from './report.ts'

const text = z.string()
const texts = z.array(text)
const optionalText = text.exactOptional()
const settings = z.array(z.object({ subject: text, text }))

const failureSchema = z.object({
  kind: z.enum([
    'expectation',
    'step',
    'system',
    'invariant',
    'property',
    'narration',
    'limit',
    'test',
    'warning',
  ]),
  name: text,
  signature: text,
  message: text,
  expected: optionalText,
  received: optionalText,
  nearest: optionalText,
  hint: optionalText,
  knownBug: z
    .object({
      name: z.enum(Object.keys(KNOWN_BUGS) as KnownBugName[]),
      cause: z.object({ at: z.int(), text }),
    })
    .exactOptional(),
  at: z.int(),
  location: z
    .object({
      file: text,
      line: z.int(),
      column: z.int(),
      excerpt: text,
      isInherited: z.literal(true).exactOptional(),
    })
    .nullable(),
})

const eventSchema = z.object({
  seq: z.int(),
  t: z.int(),
  actor: text,
  text,
  quote: optionalText,
  repeats: z.object({ count: z.int(), lastAt: z.int().nullable() }).exactOptional(),
  isError: z.literal(true).exactOptional(),
  isMinor: z.boolean(),
})

const writeSchema = z.object({
  t: z.int(),
  writer: text,
  operation: z.enum(['put', 'delete']),
  key: text,
  value: optionalText,
  revision: z.int(),
  api: z.enum(['v2', 'v3']),
  isUnacknowledged: z.literal(true).exactOptional(),
  isDeciding: z.literal(true).exactOptional(),
})

const memberSchema = z.object({
  name: text,
  id: text.nullable(),
  isLearner: z.boolean(),
  peerUrls: texts,
  leadsTo: text,
  state: text,
  data: text,
  obstacles: texts,
})

const reportSchema: z.ZodType<Report> = z.object({
  at: z.int(),
  failures: z.array(failureSchema),
  notes: texts,
  isHealthy: z.boolean(),
  outcome: text,
  diagnoses: z.array(
    z.object({
      name: z.enum(Object.keys(DIAGNOSES) as DiagnosisName[]),
      machines: texts,
      at: z.int(),
      until: z.int().exactOptional(),
    }),
  ),
  events: z.array(eventSchema),
  writes: z.array(writeSchema).exactOptional(),
  clusters: z.array(
    z.object({ clusterId: text.nullable(), listedBy: texts, members: z.array(memberSchema) }),
  ),
  otherMachines: settings,
  dataDirs: settings.default([]),
  registries: z.array(z.object({ token: text, entries: texts })),
  settings,
  links: z.array(z.object({ message: text, anchor: text })),
})

/**
 * Reads the report in the footer of a trace file.
 * @throws {SimError} TRACE_BAD_END.
 */
export function parseReport(value: unknown, file: string): Report {
  const { data, error } = reportSchema.safeParse(value)
  if (data !== undefined) return data
  return throwIssue({
    code: 'TRACE_BAD_END',
    file,
    message: `The footer has a missing or invalid "${['report', ...(error.issues[0]?.path ?? [])].join('.')}".`,
    hint: 'Regenerate the trace and do not edit its last line.',
  })
}
