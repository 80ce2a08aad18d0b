// Interoperability tests: real programs against the simulator, over real sockets.
//
// The tests run real clients (etcdctl, curl, the Node, Python and Go examples) against `etcdsim
// serve` (served-world.ts), and many compare the results with those of a real etcd 3.4.23
// (real-member.ts). needed-programs.ts lists the programs that must be installed. Run them with
// `npm run test:real`.

import { defineConfig } from 'vitest/config'

const DIFFERENTIAL = 'test/real/differential/*.test.ts'

const SHARED = {
  root: new URL('../..', import.meta.url).pathname,
  testTimeout: 120_000,
  hookTimeout: 120_000,
}

export default defineConfig({
  test: {
    root: SHARED.root,
    globalSetup: ['test/support/temporary-folder.ts', 'test/real/needed-programs.ts'],
    projects: [
      // Two files run at a time, because much of their duration is spent waiting for real timeouts.
      // Each must therefore listen on free ports, or on a 127.x.y prefix that no other file uses.
      {
        test: {
          ...SHARED,
          name: 'clients',
          include: ['test/real/**/*.test.ts'],
          exclude: [DIFFERENTIAL],
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
      // These tests run many real clusters at once, which would starve any file beside them.
      {
        test: {
          ...SHARED,
          name: 'differential',
          include: [DIFFERENTIAL],
          // check.ts limits the number of real runs.
          maxConcurrency: 1000,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
})
