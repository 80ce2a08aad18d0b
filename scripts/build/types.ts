import { execFileSync } from 'node:child_process'
import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { scenarioJsonSchema } from '../../src/harness/scenario/schema.ts'
import { askedTypes } from './asked-types.ts'
import type { BundlePlace } from './bundle.ts'
import { type JsonSchema, typeOf } from './schema-type.ts'

/**
 * Writes the declarations that the package's entries lead to, and no others. `ScenarioInput` is written out: as the
 * schema has it, users would need the library behind the schema.
 */
export function writeTypes(place: BundlePlace): void {
  const types = join(place.dist, 'types')
  compile(place, '../src', {
    noEmit: false,
    emitDeclarationOnly: true,
    rewriteRelativeImportExtensions: true,
    outDir: 'types',
    rootDir: '../src',
  })
  const schema = join(types, 'scenario', 'schema.d.ts')
  // What Zod makes of the schema is plain JSON.
  const input = typeOf(scenarioJsonSchema() as JsonSchema)
  writeFileSync(schema, `/** ${ABOUT_INPUT} */\nexport type ScenarioInput = ${input}\n`)
  const left = askedTypes(ENTRIES.map((entry) => join(types, entry)))
  for (const file of filesIn(types)) if (!left.has(file)) rmSync(file)
  for (const [file, text] of left) writeFileSync(file, text)
  // Nothing is missing.
  compile(place, 'types', { skipLibCheck: false })
}

const ENTRIES = ['index.d.ts', 'node.d.ts', 'testing/testing.d.ts', 'testing/fast-check.d.ts']

const ABOUT_INPUT =
  'What a person writes: the value of a scenario file. Spans and times are texts with a unit, such as `1.5s`.'

/** Runs the compiler over a folder, whose path begins in `dist`. */
function compile({ root, dist }: BundlePlace, folder: string, options: object): void {
  const project = join(dist, 'tsconfig.json')
  const compilerOptions = { incremental: false, tsBuildInfoFile: null, ...options }
  const config = { extends: '../tsconfig.json', compilerOptions, include: [folder] }
  writeFileSync(project, JSON.stringify(config))
  execFileSync('npx', ['tsc', '--project', project], { cwd: root, stdio: 'inherit' })
  rmSync(project)
}

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
