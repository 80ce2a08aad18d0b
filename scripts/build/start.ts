// Runs the command as the sources are now: `npm start -- WORDS`. They are bundled first, because to
// load them one by one takes three times as long.

import { fileURLToPath, pathToFileURL } from 'node:url'
import { bundleToRun } from './bundle.ts'

const program = await bundleToRun(fileURLToPath(new URL('../..', import.meta.url)))
process.argv[1] = program
// Further processes of the command run the bundle, too: they need nobody to read TypeScript.
process.execArgv = []
await import(pathToFileURL(program).href)
