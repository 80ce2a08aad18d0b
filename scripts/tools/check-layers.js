// Checks src/ against .dependency-cruiser.cjs.
//
// dependency-cruiser needs the TypeScript 5 of this folder. With TypeScript 7, it reads no TypeScript
// file and reports success; hence the check of the modules.

import { resolve } from 'node:path'
import { cruise, format } from 'dependency-cruiser'
import rules from '../../.dependency-cruiser.cjs'

process.chdir(resolve(import.meta.dirname, '../..'))

const { output: result } = await cruise(
  ['src'],
  {
    ...rules.options,
    ruleSet: rules,
    validate: true,
  },
  rules.options.enhancedResolveOptions,
)
if (!result.modules.some(({ source }) => source === 'src/index.ts')) {
  throw new Error(
    'dependency-cruiser read no TypeScript. Install it in scripts/tools/node_modules.',
  )
}
const { output, exitCode } = await format(result, { outputType: 'err' })
process.stdout.write(output)
process.exitCode = exitCode
