import { readFileSync } from 'node:fs'
import type { Plugin } from 'esbuild'
import { CAUSE_NAMES } from '../../src/analysis/diagnosis/registry.ts'

const EXPORT = /^export (?:const|function) (\w+)/gm

/**
 * Leaves out of the page what it never asks for: a tenth of its weight.
 *
 * The page gives its runs no expectations, so nothing there judges a claim or asks for a diagnosis; only the names of
 * diagnoses must be known, to read stories. No storm is made up there, no schema is written, and no snapshot for a
 * real etcd: the functions of zod and of bcrypt are there in name only.
 */
export const leftOut: Plugin = {
  name: 'left-out',
  setup({ onLoad }) {
    onLoad({ filter: LEFT_OUT }, ({ path }) => ({
      contents: [...readFileSync(path, 'utf8').matchAll(EXPORT)]
        .map(([, name]) => `export const ${name} = ${name === 'CAUSE_NAMES' ? names : 'nothing'}`)
        .concat('function nothing() {}')
        .join('\n'),
    }))
  },
}

const names = JSON.stringify(CAUSE_NAMES)

const LEFT_OUT =
  /[\\/](explain[\\/]cause[\\/](suspects|diagnosis)\.ts|run[\\/]cure[\\/]troubles\.ts|run[\\/]claim[\\/]claim-(found|state|history)\.ts|run[\\/]storm-ground\.ts|fault[\\/](guest|storm|workload)\.ts|check[\\/]linearizability[\\/](keys-)?linearizability\.ts|zod[\\/]v4[\\/]core[\\/](to-json-schema|json-schema-processors)\.js|bcryptjs[\\/]index\.js)$/
