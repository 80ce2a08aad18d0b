// The tools are installed in this folder, so the rest of the repository imports them through its modules.

import { createRequire } from 'node:module'
import { join } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

export type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'

/** Loads Playwright on demand: the benchmarks bundle this file, and its heap slows their other cases. */
export const loadPlaywright = (): typeof import('playwright-core') =>
  createRequire(join(PACKAGE_FOLDER, 'scripts/tools/package.json'))('playwright-core')
