import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { Random } from '../../src/base/random.ts'
import type { EtcdVersion } from '../../src/base/version.ts'
import { toPortablePath } from '../../src/harness/files/platform.ts'
import { Instrumenter } from '../tools/stryker.ts'

export const SOURCE_DIR = fileURLToPath(new URL('../../src/etcd/', import.meta.url))

const V3: readonly EtcdVersion[] = ['3.5', '3.6']

type Target = readonly [files: RegExp, versions: readonly EtcdVersion[]]

/** The files to mutate, relative to `SOURCE_DIR`, and the etcd versions that run them. */
export const AREAS = {
  /** Discovery, boot, membership and expiry. */
  lifecycle: [
    [/^(discovery\/v04\/|v04\/(boot\/|apply\/(apply-membership|cluster-config)))/, ['0.4']],
    [/^(discovery\/(v2|service)\/|server\/api\/v2-members|v2store\/expiry)/, ['3.5']],
    [/^discovery\/v3\//, ['3.6']],
    [/^(discovery\/registration|server\/boot\/|raft\/membership|lease\/)/, V3],
    [/^server\/apply\/(conf-change|membership)\.ts/, V3],
    [
      /^server\/api\/(strict-reconfig-check|promotion|v3\/(cluster|promotion|lease-expiry))\.ts/,
      V3,
    ],
  ],
  /** Raft and the stores. */
  data: [
    [/^(raft|mvcc)\//, V3],
    [/^server\/(api|apply)\/v3\/(watch|watchable-store|leases|mutex|election|kv)\.ts/, V3],
    [/^goraft\//, ['0.4']],
    [/^v2store\//, ['0.4', '3.4']],
  ],
} as const satisfies Record<string, readonly Target[]>

export type Area = keyof typeof AREAS

/** These change mostly messages and type tags, whose mutants are harmless or trivial to find. */
const EXCLUDED_MUTATORS = [
  'StringLiteral',
  'Regex',
  'ObjectLiteral',
  'ArrayDeclaration',
  'OptionalChaining',
]

/** One mechanical change to a source file. */
export interface Mutant {
  /** `file:line:column:n`, where n tells apart the mutants that start at one position. */
  readonly id: string
  readonly file: string
  /** The replaced range, as offsets into the file. */
  readonly start: number
  readonly end: number
  readonly original: string
  readonly replacement: string
}

export const versionsOf = (file: string): readonly EtcdVersion[] =>
  Object.values(AREAS)
    .flat()
    .find(([pattern]) => pattern.test(file))?.[1] ?? V3

export const readSource = (file: string): string => readFileSync(SOURCE_DIR + file, 'utf8')

const ignore = (): void => undefined
const isEnabled = (): boolean => false
const SILENT_LOGGER = {
  ...{ trace: ignore, debug: ignore, info: ignore, warn: ignore, error: ignore, fatal: ignore },
  ...{ isTraceEnabled: isEnabled, isDebugEnabled: isEnabled, isInfoEnabled: isEnabled },
  ...{ isWarnEnabled: isEnabled, isErrorEnabled: isEnabled, isFatalEnabled: isEnabled },
}

/** Returns all mutants that Stryker finds in a file. */
export async function listMutants(file: string, content = readSource(file)): Promise<Mutant[]> {
  const { mutants } = await new Instrumenter(SILENT_LOGGER).instrument(
    [{ name: file, content, mutate: true }],
    { plugins: null, excludedMutations: EXCLUDED_MUTATORS, ignorers: [] },
  )
  const lineStarts = [0, ...[...content.matchAll(/\n/g)].map(({ index }) => index + 1)]
  const counts = new Map<string, number>()
  return mutants
    .filter(({ status }) => status !== 'Ignored')
    .map(({ location, replacement }) => {
      const [start = 0, end = 0] = [location.start, location.end].map(
        ({ line, column }) => (lineStarts[line] ?? 0) + column,
      )
      const position = `${file}:${location.start.line + 1}:${location.start.column + 1}`
      counts.set(position, (counts.get(position) ?? 0) + 1)
      const id = `${position}:${counts.get(position)}`
      return { id, file, start, end, original: content.slice(start, end), replacement }
    })
}

/** Draws mutants at random. A smaller sample with the same seed is the start of a larger one. */
export async function sampleMutants(
  area: Area,
  count: number,
  seed: string,
): Promise<readonly Mutant[]> {
  const random = new Random(`mutants ${seed}`)
  const files = readdirSync(SOURCE_DIR, { recursive: true, encoding: 'utf8' })
    .map(toPortablePath)
    .filter((file) => file.endsWith('.ts') && AREAS[area].some(([pattern]) => pattern.test(file)))
    .sort()
  const all: Mutant[] = []
  for (const file of files) all.push(...(await listMutants(file)))
  return random.shuffle(all).slice(0, count)
}

/**
 * Returns a file's text with the mutant in it. An expression goes through the global identity
 * function `keepValue`, because a parenthesis could continue the line before.
 */
export function applyMutant(content: string, mutant: Mutant): string {
  const { start, end, replacement } = mutant
  const code = shapeOf(mutant) === 'expression' ? `keepValue(${replacement})` : replacement
  return content.slice(0, start) + code + content.slice(end)
}

function shapeOf({ replacement }: Mutant): 'block' | 'case' | 'statement' | 'expression' {
  if (replacement === '{}') return 'block'
  if (/^(case |default:)/.test(replacement)) return 'case'
  return /^(for \(|;$)/.test(replacement) ? 'statement' : 'expression'
}

/** Matches code that may have a side effect: a call, an assignment, a function or a suspension. */
const IMPURE = /[\w)\]>.]\(|(?<![=!<>])=(?!=)|<<=|>>=|\+\+|--|\b(await|yield|delete)\b/

/**
 * Returns a file's text with a call of the global `probeMutant(id, value, mutated)` at each mutant.
 * It returns `value`, so the code behaves as before. `mutated` computes what the mutant would give
 * instead, and is passed only if that has no side effect.
 */
export function addProbes(content: string, mutants: readonly Mutant[]): string {
  // Among insertions at one offset, inner ranges close first and open last.
  const nested = mutants.toSorted((a, b) => b.end - b.start - (a.end - a.start))
  const insertions = nested.flatMap((mutant, depth) => {
    const { start, end, original, replacement } = mutant
    const call = `probeMutant(${JSON.stringify(mutant.id)}`
    const open = (at: number, text: string) => ({ at, order: depth, text })
    const close = (text: string) => ({ at: end, order: -1 - depth, text })
    const shape = shapeOf(mutant)
    if (shape === 'block') return open(start + 1, `${call});`)
    if (shape === 'case') return open(start + original.indexOf(':') + 1, `${call});`)
    if (shape === 'statement') return [open(start, `{ ${call});`), close('}')]
    const isPure = !IMPURE.test(original) && !IMPURE.test(replacement)
    return [open(start, `${call}, `), close(isPure ? `, () => (${replacement}))` : ')')]
  })
  return insertions
    .sort((a, b) => b.at - a.at || b.order - a.order)
    .reduce((text, { at, text: code }) => text.slice(0, at) + code + text.slice(at), content)
}
