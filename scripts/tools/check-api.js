// Compares the declarations in dist/types with the reports in api/. With --update, rewrites the reports.

import { readFileSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor'

const packageJsonFullPath = resolve(import.meta.dirname, '../../package.json')
const root = resolve(packageJsonFullPath, '..')
const { exports } = JSON.parse(readFileSync(packageJsonFullPath, 'utf8'))
const SILENT = { default: { logLevel: 'none' } }

for (const [entryPoint, { types }] of Object.entries(exports)) {
  const config = ExtractorConfig.prepare({
    packageJsonFullPath,
    configObjectFullPath: undefined,
    configObject: {
      projectFolder: root,
      mainEntryPointFilePath: resolve(root, types),
      compiler: { tsconfigFilePath: resolve(import.meta.dirname, 'tsconfig.json') },
      newlineKind: 'lf',
      apiReport: {
        enabled: true,
        reportFileName: basename(types, '.d.ts'),
        reportFolder: resolve(import.meta.dirname, 'api'),
        reportTempFolder: resolve(root, 'node_modules/.cache/api'),
        // The stable names are in this entry point, so its report also has the types that they use.
        includeForgottenExports: entryPoint === './testing',
      },
      messages: { extractorMessageReporting: SILENT, tsdocMessageReporting: SILENT },
    },
  })
  const { succeeded } = Extractor.invoke(config, { localBuild: process.argv.includes('--update') })
  if (succeeded) continue
  console.error(
    'The public API has changed. Run `npm run api`, and review the diff of its reports.',
  )
  process.exitCode = 1
}
