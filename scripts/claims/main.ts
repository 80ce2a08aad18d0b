// `npm run claims` writes docs/claims.md. `npm run claims -- EXPERIMENT VERSION` prints one run.

import { writeFileSync } from 'node:fs'
import { parseEtcdVersion } from '../../src/base/version.ts'
import { renderWalkthrough } from '../../src/harness/view/walk.ts'
import { EXPERIMENTS } from './experiments.ts'
import { renderClaimsPage } from './page.ts'
import { runExperiment } from './verdicts.ts'

function printExperiment(name: string, versionText: string): void {
  const experiment = EXPERIMENTS.find((candidate) => candidate.name === name)
  const version = parseEtcdVersion(versionText)
  const result = experiment && version && runExperiment(experiment, version)
  if (result === undefined) {
    console.error(`There is no experiment "${name}" for etcd "${versionText}". See docs/claims.md.`)
    process.exitCode = 2
    return
  }
  console.log(renderWalkthrough(result.run, { next: [] }).join('\n'))
  for (const [topic, verdict] of result.verdicts) console.log(` ${topic}: ${verdict}`)
}

const [name, version = ''] = process.argv.slice(2)
if (name === undefined) writeFileSync('docs/claims.md', renderClaimsPage())
else printExperiment(name, version)
