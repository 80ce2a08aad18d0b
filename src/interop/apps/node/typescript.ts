// Compiles TypeScript with the settings of the nearest tsconfig.json.
//
// Sucrase only removes types, and so keeps the line numbers of stack traces. It supports neither
// decorators nor namespaces, so esbuild compiles the files that have them. Only TypeScript itself
// can emit decorator metadata.

import { createRequire } from 'node:module'
import { dirname, sep } from 'node:path'
import type { TransformFailure } from 'esbuild'
import type { TsConfigResult } from 'get-tsconfig'
import { throwIssue } from '../../../base/errors.ts'
import { loadEsbuild, loadGetTsconfig, loadSucrase } from './compiler-packages.ts'

export const isTypeScript = (file: string): boolean => /\.[cm]?ts$/.test(file)

/** These patterns may also match in a string or comment: see `findSyntax`. */
const DECORATOR = /(?<=(?:^|[(,;}]|\{\s|\b(?:export|default)\s|=\s)[ \t]*)@[\w$(]/gm
const NAMESPACE = /(?<=(?:^|;)[ \t]*(?:export\s+)?)(?:namespace|module)\s+[\w$.]+\s*\{/gm

/**
 * Returns the line of the first match of a pattern that is outside strings and comments. Only in
 * those does an inserted section sign cause no syntax error.
 */
function findSyntax(source: string, pattern: RegExp): number | undefined {
  for (const { index } of source.matchAll(pattern)) {
    const before = source.slice(0, index)
    try {
      loadSucrase().transform(`${before}§${source.slice(index)}`, { transforms: ['typescript'] })
    } catch {
      return before.split('\n').length
    }
  }
  return undefined
}

/** The targets for which `useDefineForClassFields` is off by default. */
const BEFORE_ES2022 = /^es(?:[356]|201\d|202[01])$/i

const tsconfigCache = new Map<string, string>()

function findTsconfig(file: string): TsConfigResult | null {
  const { getTsconfig } = loadGetTsconfig()
  try {
    return getTsconfig(dirname(file), 'tsconfig.json', tsconfigCache)
  } catch (error) {
    // The file of an installed package often extends one that was not published with it.
    if (file.split(sep).includes('node_modules')) return null
    return throwBadModule(file, `Cannot read its tsconfig.json: ${(error as Error).message}`)
  }
}

/** Returns the paths that `paths` and `baseUrl` give for a specifier in a TypeScript file. */
export function matchTsconfigPaths(specifier: string, importer: string): readonly string[] {
  const tsconfig = isTypeScript(importer) ? findTsconfig(importer) : null
  return (tsconfig && loadGetTsconfig().createPathsMatcher(tsconfig)?.(specifier)) ?? []
}

interface JavaScript {
  readonly code: string
  /** True if the code may import names that are only types, as decorator metadata does. */
  readonly importsTypes?: boolean
}

/** @throws {SimError} TESTING_BAD_MODULE or TESTING_NEEDS_ESBUILD. */
export function compileTypeScript(source: string, file: string): JavaScript {
  const {
    target = 'esnext',
    useDefineForClassFields = !BEFORE_ES2022.test(target),
    experimentalDecorators = false,
    emitDecoratorMetadata = false,
  } = findTsconfig(file)?.config.compilerOptions ?? {}
  const decoratorLine = findSyntax(source, DECORATOR)
  const line = decoratorLine ?? findSyntax(source, NAMESPACE)
  if (line === undefined) {
    const options = { filePath: file, disableESTransforms: useDefineForClassFields }
    return loadSucrase().transform(source, { ...options, transforms: ['typescript'] })
  }
  const compilerOptions = { useDefineForClassFields, experimentalDecorators }
  const needsMetadata =
    decoratorLine !== undefined && experimentalDecorators && emitDecoratorMetadata
  const code = needsMetadata ? compileWithMetadata(source, file, compilerOptions) : undefined
  if (code !== undefined) return { code, importsTypes: true }
  const { transformSync } = loadEsbuild(`${file}:${line}`)
  try {
    return transformSync(source, {
      loader: 'ts',
      target: 'node20',
      tsconfigRaw: { compilerOptions },
      logLevel: 'silent',
    })
  } catch (error) {
    const [first] = (error as Partial<TransformFailure>).errors ?? []
    if (!first?.location) throw error
    return throwBadModule(`${file}:${first.location.line}`, first.text)
  }
}

/** The part of the API of TypeScript 6 and earlier that is used here. */
interface Compiler {
  readonly ModuleKind: { readonly Preserve?: number; readonly ESNext: number }
  transpileModule?(source: string, options: object): { readonly outputText: string }
}

/** Returns undefined if the file's project has no `typescript` package with a compiler API. */
function compileWithMetadata(source: string, file: string, options: object): string | undefined {
  let compiler: Compiler
  try {
    compiler = createRequire(file)('typescript')
  } catch {
    return undefined
  }
  const output = compiler.transpileModule?.(source, {
    compilerOptions: {
      ...options,
      emitDecoratorMetadata: true,
      target: 'es2022',
      module: compiler.ModuleKind.Preserve ?? compiler.ModuleKind.ESNext,
    },
  })
  // Decorator metadata reads imported classes at load time. In an import cycle, NestJS's
  // `forwardRef` needs a class that is not yet initialized to read as undefined, as in CommonJS, so
  // declare classes with `var`.
  return output?.outputText.replace(/^let(?= [\w$]+ = (?:[\w$]+ = )?class\b)/gm, 'var')
}

export function throwBadModule(location: string, problem: string): never {
  return throwIssue({
    code: 'TESTING_BAD_MODULE',
    message: `${location}: ${problem.replace(/\.$/, '')}.`,
    hint: 'Correct the file or, if it uses JSX, compile the application and start its JavaScript.',
  })
}
