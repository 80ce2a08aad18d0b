// selenium-webdriver stays at 4.46, the last release that supports Node 20.

import { createRequire } from 'node:module'

export { Builder } from 'selenium-webdriver'

// These two modules have no published types.
const require = createRequire(import.meta.url)

export const findFreePort: (host: string) => Promise<number> =
  require('selenium-webdriver/net/portprober').findFreePort

export const waitForServer: (url: string, timeoutMs: number) => Promise<unknown> =
  require('selenium-webdriver/http/util').waitForServer
