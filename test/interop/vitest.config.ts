// Interoperability tests: real programs against the simulator, over real sockets.
//
// The tests run real clients (etcdctl, curl, the Node, Python and Go examples) against `etcdsim
// serve` (served-world.ts), and many compare the results with those of a real etcd 3.4.23
// (real-member.ts). needed-programs.ts lists the programs that must be installed. Run them with
// `npm run test:interop`.

import { defineConfig } from 'vitest/config'

/** Test files run one at a time, because they share ports and CPU. */
export default defineConfig({
  test: {
    root: new URL('../..', import.meta.url).pathname,
    include: ['test/interop/**/*.test.ts'],
    globalSetup: ['test/support/temporary-folder.ts', 'test/interop/needed-programs.ts'],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
})
