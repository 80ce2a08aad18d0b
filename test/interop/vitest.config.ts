// Interoperability tests: real programs against the simulator, over real sockets.
//
// The tests run real clients (etcdctl, curl, the Node, Python and Go examples) against `etcdsim
// serve` (served-world.ts), and many compare the results with those of a real etcd 3.4.23
// (real-member.ts). needed-programs.ts lists the programs that must be installed. Run them with
// `npm run test:interop`.

import { defineConfig } from 'vitest/config'

/**
 * Two files run at a time, because much of their duration is spent waiting for real timeouts. Each
 * file must therefore listen on free ports, or on a 127.x.y prefix that no other file uses.
 */
export default defineConfig({
  test: {
    root: new URL('../..', import.meta.url).pathname,
    include: ['test/interop/**/*.test.ts'],
    globalSetup: ['test/support/temporary-folder.ts', 'test/interop/needed-programs.ts'],
    maxWorkers: 2,
    // A run on real etcd takes as long as its scenario, but little CPU time.
    maxConcurrency: 16,
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
})
