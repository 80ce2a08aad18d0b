import fc from 'fast-check'
import { tuneV8 } from '../../src/harness/files/v8-flags.ts'

// Like a command, most tests finish before optimizing their code would pay off.
tuneV8()

// vitest.config.ts chooses the seed, so that all workers use the same one.
fc.configureGlobal({ seed: Number(process.env.ETCDSIM_PROPERTY_SEED) })
