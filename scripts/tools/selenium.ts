// selenium-webdriver stays at 4.46, the last release that supports Node 20.

import { createRequire } from 'node:module'

export { Builder } from 'selenium-webdriver'

/** The module is a folder and its types are a file, so no `import` finds both. */
export const { DriverService }: typeof import('selenium-webdriver/remote.js') = createRequire(
  import.meta.url,
)('selenium-webdriver/remote')
