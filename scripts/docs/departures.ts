// Reads departures.yaml, the table of known departures from real etcd, for docs/fidelity.md and
// the differential tests.

import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { z } from 'zod'
import { ETCD_VERSIONS, type EtcdVersion } from '../../src/base/version.ts'
import { code, table } from './markdown.ts'

const directionSchema = z.enum(['safer', 'stricter', 'neutral'])

const HEADINGS: Readonly<Record<z.infer<typeof directionSchema>, string>> = {
  safer: 'Safer than etcd: a scenario can pass where etcd fails',
  stricter: 'Stricter than etcd: a scenario can fail where etcd works',
  neutral: 'Neutral: wording, counts and details of timing',
}

const departureSchema = z.strictObject({
  direction: directionSchema,
  releases: z.array(z.enum(ETCD_VERSIONS)).min(1).optional(),
  when: z.string(),
  etcd: z.string(),
  simulator: z.string(),
  evidence: z.enum(['measured', 'source']),
})

const read = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8')

const AREAS = z
  .record(z.string(), z.record(z.string(), departureSchema))
  .parse(parse(read('departures.yaml')))

/**
 * Returns whether the table lists a departure for a version, so that a differential test may excuse it.
 * @throws {Error} unless exactly one row has the ID.
 */
export function isKnownDeparture(id: string, version: EtcdVersion): boolean {
  const [row, ...others] = Object.values(AREAS).flatMap((rows) => rows[id] ?? [])
  if (row === undefined || others.length > 0) {
    throw new Error(`scripts/docs/departures.yaml must have exactly one row with the ID "${id}".`)
  }
  return row.releases?.includes(version) ?? version !== '0.4'
}

const MARKER =
  '<!-- The rest is generated from scripts/docs/departures.yaml by `npm run golden`. Do not edit. -->'

/** Returns a heading and a table for each area that has departures in a direction. */
function areaSections(direction: keyof typeof HEADINGS): readonly string[] {
  return Object.entries(AREAS).flatMap(([area, departures]) => {
    const rows = Object.entries(departures)
      .filter(([, row]) => row.direction === direction)
      .map(([id, { releases, when, etcd, simulator, evidence }]) => [
        `${when} (${code(id)})`,
        releases?.join(', ') ?? 'All',
        evidence === 'measured' ? `**Measured:** ${etcd}` : etcd,
        simulator,
      ])
    if (rows.length === 0) return []
    return [`#### ${area}`, table(['Departure', 'Releases', 'etcd', 'etcdsim'], rows)]
  })
}

/** Returns docs/fidelity.md with its generated part brought up to date. */
export function fidelityPage(): string {
  const [handwritten] = read('../../docs/fidelity.md').split(MARKER)
  const sections = directionSchema.options.flatMap((direction) => [
    `### ${HEADINGS[direction]}`,
    ...areaSections(direction),
  ])
  return `${handwritten}${[MARKER, ...sections].join('\n\n')}\n`
}
