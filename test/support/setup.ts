import fc from 'fast-check'

// vitest.config.ts chooses the seed, so that all workers use the same one.
fc.configureGlobal({ seed: Number(process.env.ETCDSIM_PROPERTY_SEED) })
