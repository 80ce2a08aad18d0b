// Starts Debian's Firefox and WebKitGTK for the length of one test.
//
// Playwright relies on its own builds of both, so each needs another client. Debian has no geckodriver,
// so Puppeteer drives Firefox over WebDriver BiDi. Selenium drives WebKit through WebKitWebDriver.

import { onTestFinished } from 'vitest'
import { launch } from '../../scripts/tools/puppeteer.ts'
import { Builder, findFreePort, waitForServer } from '../../scripts/tools/selenium.ts'
import { Child } from '../real/child.ts'
import type { ExternalInput } from '../support/required-input.ts'
import { findProgram, VIEWPORT } from './browser.ts'

/** The operations that both clients provide. */
export interface Tab {
  open(url: string): Promise<unknown>
  reload(): Promise<unknown>
  /** Presses Ctrl-V. */
  paste(): Promise<void>
  evaluate(expression: string): Promise<unknown>
  /** Waits for the element, and clicks it with the mouse. */
  click(xpath: string): Promise<void>
}

export interface OtherBrowser extends ExternalInput {
  /**
   * Starts the browser, and stops it when the current test has passed or failed.
   * @param home - A temporary folder for the browser's caches and settings.
   */
  start(home: string): Promise<Tab>
}

/** How long a browser may take to start or to show something, on a busy machine. */
export const PAGE_TIMEOUT_MS = 60_000

const firefoxPath = findProgram(['firefox-esr'])

export const OTHER_BROWSERS: readonly OtherBrowser[] = [
  {
    name: 'firefox',
    isPresent: firefoxPath !== undefined,
    hint: 'On Debian, install firefox-esr.',
    start: startFirefox,
  },
  {
    name: 'webkit',
    isPresent: ['WebKitWebDriver', 'Xvfb'].every((name) => findProgram([name]) !== undefined),
    hint: 'On Debian, install webkit2gtk-driver and xvfb.',
    start: startWebKit,
  },
]

async function startFirefox(home: string): Promise<Tab> {
  const browser = await launch({
    browser: 'firefox',
    executablePath: firefoxPath ?? '',
    env: { PATH: process.env.PATH, HOME: home },
    defaultViewport: VIEWPORT,
    timeout: PAGE_TIMEOUT_MS,
    // Keeps Firefox's background services off the network.
    extraPrefsFirefox: { 'network.dns.disabled': true },
  })
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  page.setDefaultTimeout(PAGE_TIMEOUT_MS)
  // The page asks before a reload if it has unsaved edits.
  page.on('dialog', (dialog) => void dialog.accept())
  return {
    open: (url) => page.goto(url),
    reload: () => page.reload(),
    async paste() {
      await page.keyboard.down('Control')
      await page.keyboard.press('v')
      await page.keyboard.up('Control')
    },
    evaluate: (expression) => page.evaluate(expression),
    click: (xpath) => page.locator(`xpath/${xpath}`).click(),
  }
}

/** WebDriver's code for the key. */
const CONTROL = '\uE009'

async function startWebKit(home: string): Promise<Tab> {
  // WebKitGTK has no headless mode. Xvfb chooses a free display, and prints its number when ready.
  const screen = `${VIEWPORT.width}x${VIEWPORT.height}x24`
  const xvfb = new Child(['Xvfb', '-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', screen])
  const children = [xvfb]
  // A browser that no longer answers exits with its display. Its processes share the server's output,
  // so `stop` waits for them too.
  onTestFinished(async () => void (await Promise.all(children.map((child) => child.stop()))))
  await xvfb.waitForOutput('\n')

  const port = await findFreePort('127.0.0.1')
  const server = `http://127.0.0.1:${port}`
  const env = { HOME: home, DISPLAY: `:${xvfb.out.trim()}` }
  children.push(new Child(['WebKitWebDriver', '--host=127.0.0.1', `--port=${port}`], { env }))
  await waitForServer(server, PAGE_TIMEOUT_MS)
  const driver = await new Builder()
    .disableEnvironmentOverrides()
    .usingServer(server)
    .withCapabilities({ browserName: 'MiniBrowser', timeouts: { implicit: PAGE_TIMEOUT_MS } })
    .build()
  onTestFinished(() => driver.quit())
  await driver.manage().window().setRect(VIEWPORT)
  return {
    open: (url) => driver.get(url),
    reload: () => driver.navigate().refresh(),
    paste: () => driver.actions().keyDown(CONTROL).sendKeys('v').keyUp(CONTROL).perform(),
    evaluate: (expression) => driver.executeScript(`return ${expression}`),
    click: (xpath) => driver.findElement({ xpath }).click(),
  }
}
