import { accessSync, constants, readFileSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import {
  type Browser,
  type BrowserContextOptions,
  loadPlaywright,
  type Page,
} from '../../scripts/tools/playwright.ts'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome']
/** File URL of the built page. */
export const PAGE = pathToFileURL(resolve(PACKAGE_FOLDER, 'dist/playground.html')).href
export const VIEWPORT = { width: 1440, height: 900 }

/** Launches the system's Chromium with background networking disabled. */
export async function startBrowser(extraFlags: readonly string[] = []): Promise<Browser> {
  const { chromium } = loadPlaywright()
  const isRoot = process.getuid?.() === 0
  const executablePath = findProgram(NAMES)
  if (executablePath === undefined)
    throw new Error('No Chromium: run `apt-get install -y chromium`.')
  return chromium.launch({
    executablePath,
    args: [
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      ...(isRoot ? ['--no-sandbox'] : []),
      ...extraFlags,
    ],
  })
}

/** Returns the path of the first program on the PATH that has one of the names. */
export function findProgram(names: readonly string[]): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter)
  return folders.flatMap((folder) => names.map((name) => join(folder, name))).find(isExecutable)
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}

/** A playground page, with its console errors and network requests. */
export interface OpenedPage {
  readonly page: Page
  readonly errors: readonly string[]
  readonly requests: readonly string[]
}

/**
 * Opens the built page from disk. Animations are off unless `options` enables them.
 * @param address A fragment, or the URL of another copy of the page.
 */
export async function openPage(
  browser: Browser,
  address = '',
  options: BrowserContextOptions = {},
): Promise<OpenedPage> {
  const context = await browser.newContext({
    viewport: VIEWPORT,
    reducedMotion: 'reduce',
    ...options,
  })
  const page = await context.newPage()
  const [errors, requests]: [string[], string[]] = [[], []]
  page.on('pageerror', ({ message }) => errors.push(message))
  page.on('console', (line) => line.type() === 'error' && errors.push(line.text()))
  page.on('request', (request) => requests.push(request.url()))
  await page.goto(new URL(address, PAGE).href)
  await settled(page)
  return { page, errors, requests }
}

/** Waits until the worker has finished. */
export async function settled(page: Page): Promise<void> {
  await page.waitForTimeout(20)
  await page.locator('main[aria-busy=false]').waitFor({ timeout: 60_000 })
}

/** Goes to the frame on which a caption stops, through any questions. The first caption is 1. */
export const goToStep = (page: Page, step: number): Promise<void> =>
  page.evaluate(`etcdsim.seek(etcdsim.currentRun.value.playback.stops[${step - 1}].last)`)

/** Goes to the last frame, through any questions. The End key stops at the next one. */
export const goToEnd = (page: Page): Promise<void> => page.evaluate('etcdsim.seek(Infinity)')

/** Goes from the open fault menu to the Network panel, past a lesson's what-ifs if it offers any. */
export async function showMoreFaults(page: Page): Promise<void> {
  const button = page.getByRole('button', { name: /^(Other|More) faults$/ })
  if ((await button.textContent()) === 'Other faults') await button.click()
  await button.click()
}

/** Shows the views, "View as", Play and the speed. */
export const showOptions = (page: Page): Promise<void> =>
  page.getByRole('button', { name: 'Options' }).click()

/** Chooses from the menu of a machine, by keyboard. */
export async function actOn(page: Page, machine: string, name: string): Promise<void> {
  await page.getByTestId(machine).press('Enter')
  await page
    .getByRole('dialog', { name: machine })
    .getByRole('button', { name, exact: true })
    .press('Enter')
  await settled(page)
}

/** Returns the current run's fingerprint and frame index. */
export const shownRun = (page: Page): Promise<{ fingerprint: string; cursor: number }> =>
  page.evaluate(
    '({ fingerprint: etcdsim.currentRun.value.fingerprint, cursor: etcdsim.cursor.value })',
  )

/** Page script that returns the focused element's name or description, or `nothing` if focus was lost. */
export const FOCUSED = `(() => {
  const { activeElement, body } = document
  return activeElement === body ? 'nothing' : (activeElement.ariaLabel ?? activeElement.ariaDescription ?? activeElement.textContent)
})()`

/** Presses Tab until the named element has focus, then presses Enter. */
export async function choose(page: Page, name: string): Promise<void> {
  for (let presses = 0; presses < 120; presses += 1) {
    await page.keyboard.press('Tab')
    if (String(await page.evaluate(FOCUSED)).includes(name)) {
      await page.keyboard.press('Enter')
      return
    }
  }
  throw new Error(`"${name}" cannot be reached with the Tab key.`)
}

/** Opens a file through the scenario menu. */
export async function pickFile(page: Page, name: string, buffer: Buffer): Promise<void> {
  const button = page.getByRole('button', { name: 'Open a scenario or trace' })
  if (!(await button.isVisible())) await page.locator('.title button').click()
  const chooser = page.waitForEvent('filechooser')
  await button.press('Enter')
  await (await chooser).setFiles({ name, mimeType: 'text/plain', buffer })
}

/** Clicks the named button and returns the downloaded file. */
export async function saveBy(page: Page, name: RegExp): Promise<Buffer> {
  const download = page.waitForEvent('download')
  await page.getByRole('button', { name }).click()
  return readFileSync(await (await download).path())
}

/** Saves the scenario from the open dialog, and returns all its downloads by name. */
export async function saveScenarioFiles(page: Page): Promise<Record<string, string>> {
  const downloads: Promise<[string, string]>[] = []
  page.on('download', (one) => {
    downloads.push(one.path().then((path) => [one.suggestedFilename(), readFileSync(path, 'utf8')]))
  })
  await page.getByRole('button', { name: /^Scenario YAML/ }).click()
  const listed = page.getByRole('dialog').getByRole('status').getByRole('listitem')
  await listed.first().waitFor()
  while (downloads.length < (await listed.count())) await page.waitForTimeout(20)
  return Object.fromEntries(await Promise.all(downloads))
}
