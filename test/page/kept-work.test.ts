import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import {
  actOn,
  openPage,
  pickFile,
  saveBy,
  settled,
  shownRun,
  startBrowser,
  VIEWPORT,
} from './browser.ts'

const FAILING = 'cluster: 1\nexpect: [{ at: 6s, leader: none }]\nduration: 6s\n'
const PASSING = `# My secret.\n${FAILING.replace('none', 'm1')}`
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))
let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())))
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

const editorOf = (page: Page) => page.getByLabel('Contents of the scenario file')
const showTab = (page: Page, name: string) => page.getByRole('tab', { name }).click()
const verdictOf = (page: Page) => page.getByTestId('verdict').textContent()

async function after(page: Page, action: Promise<unknown>): Promise<void> {
  await action
  await settled(page)
}

async function runEdited(page: Page, edit: (text: string) => string): Promise<void> {
  await showTab(page, 'Config')
  await editorOf(page).fill(edit(await editorOf(page).inputValue()))
  await after(page, page.getByRole('button', { name: 'Run this scenario' }).click())
}

async function openOwnFile(prepare = '') {
  const opened = await openPage(browser)
  await opened.page.evaluate(prepare)
  await pickFile(opened.page, 'mine.yaml', Buffer.from(FAILING))
  await opened.page.getByTestId('report-rows').waitFor()
  return opened
}

/** Runs a failing scenario with the HTML reporter, and follows the report's link. */
async function openFromReport(scenario: string, ...options: string[]) {
  writeFileSync(join(folder, 'c.yaml'), scenario)
  const args = [resolve('dist/etcdsim.js'), 'run', 'c.yaml', '--reporter', 'html', ...options]
  expect(spawnSync(process.execPath, args, { cwd: folder }).status).toBe(1)
  const opened = await openPage(browser, pathToFileURL(join(folder, 'etcdsim-report.html')).href)
  const command = await opened.page.locator('.shell').textContent()
  await after(opened.page, opened.page.getByRole('link', { name: 'Open at the failure' }).click())
  return { ...opened, command }
}

test('an opened file and its edit survive a reload, Back and Forward, outside the address', async () => {
  const { page, errors } = await openOwnFile()
  await runEdited(page, () => PASSING)

  await after(page, page.reload())
  expect([await verdictOf(page), await editorOf(page).inputValue()]).toEqual(['✓ Passed', PASSING])
  expect(page.url()).not.toMatch(/secret|cluster/)
  await after(page, page.goBack())
  expect([await verdictOf(page), await editorOf(page).inputValue()]).toEqual(['✕ Failed', PASSING])
  await after(page, page.goForward())
  expect([await verdictOf(page), errors]).toEqual(['✓ Passed', []])

  const other = await openPage(browser, page.url())
  expect(await other.page.getByRole('alert').textContent()).toContain('in another browser tab')
})

test('typed text survives other tabs and a reload, is saved, and is discarded only after a question', async () => {
  const { page, errors } = await openOwnFile()
  const save = async () => {
    await page.getByRole('button', { name: 'Save', exact: true }).click()
    const saved = await saveBy(page, /^Scenario YAML/)
    await page.getByRole('button', { name: 'Close', exact: true }).click()
    return saved.toString()
  }

  for (const text of [PASSING, 'cluster: [']) {
    await showTab(page, 'Config')
    await editorOf(page).fill(text)
    await showTab(page, 'Checks')
    await after(page, page.reload())
    await showTab(page, 'Config')
    expect([await editorOf(page).inputValue(), await save()]).toEqual([text, text])
  }

  for (const answer of ['dismiss', 'accept'] as const) {
    page.once('dialog', (dialog) => void dialog[answer]())
    await page.getByRole('button', { name: 'Discard them' }).click()
  }
  expect(await editorOf(page).inputValue()).toBe(FAILING)
  expect(errors).toEqual([])
})

test('a file that is opened again replaces the typed text only once that is saved', async () => {
  const { page } = await openOwnFile()
  const reopen = async (title: string) => {
    await pickFile(page, 'mine.yaml', Buffer.from(`title: ${title}\n${FAILING}`))
    await page.locator('.title').getByText(title).waitFor()
    await settled(page)
    await showTab(page, 'Config')
    return editorOf(page).inputValue()
  }
  await runEdited(page, () => PASSING)

  expect(await reopen('Second')).toBe(PASSING)
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  await saveBy(page, /^Scenario YAML/)
  await page.getByRole('button', { name: 'Close', exact: true }).click()
  expect(await reopen('Third')).toBe(`title: Third\n${FAILING}`)
})

test('asks before a reload if the browser does not store a file', async () => {
  const { page } = await openOwnFile(
    'void (Storage.prototype.setItem = () => { throw new Error() })',
  )
  const asked = page.waitForEvent('dialog')

  await page.evaluate('setTimeout(() => location.reload())')

  expect((await asked).type()).toBe('beforeunload')
  await (await asked).dismiss()
})

test('asks before the tab is closed, until an edit has been saved', async () => {
  const { page } = await openOwnFile()
  const asks = () =>
    page.evaluate('!dispatchEvent(new Event("beforeunload", { cancelable: true }))')
  expect(await asks()).toBe(false)

  await runEdited(page, () => PASSING)
  await editorOf(page).fill('typo')
  page.once('dialog', (dialog) => void dialog.accept())
  await page.getByRole('button', { name: 'Discard them' }).click()
  const asked = page.waitForEvent('dialog')
  await page.close({ runBeforeUnload: true })
  expect((await asked).type()).toBe('beforeunload')
  await (await asked).dismiss()

  await page.getByRole('button', { name: 'Save', exact: true }).click()
  await saveBy(page, /^Scenario YAML/)
  expect(await asks()).toBe(false)
})

test('a sandbox keeps its actions through an edit, a reload, and Back from a new one', async () => {
  const { page, errors } = await openPage(browser, '#s=sandbox:3.6:3')
  await actOn(page, 'm2', 'Crash')
  const { fingerprint } = await shownRun(page)
  const shown = async () => [
    await page.locator('.title span').textContent(),
    (await shownRun(page)).fingerprint,
  ]

  await runEdited(page, (text) => text.replace('title: Sandbox', 'title: Mine'))
  await after(page, page.reload())
  expect(await shown()).toEqual(['Mine', fingerprint])
  await page.locator('.title button').click()
  await after(page, page.getByRole('button', { name: 'New sandbox' }).click())
  expect(await page.locator('.chip').count()).toBe(0)
  await after(page, page.goBack())
  expect([await shown(), errors]).toEqual([['Mine', fingerprint], []])
})

test.each([
  [
    '--strict',
    'cluster: 3\nsteps: [{ at: 8s, crash: [m1, m2] }]\nduration: 20s',
    'A warning fails the strict run',
  ],
  ['--etcd-version 3.4', FAILING, 'The assertion on line 2 fails'],
  ['--seed 2', `${PASSING}expected-failure: leader`, 'The expected failure does not occur'],
])("a report's link opens the failure of run %s", async (options, scenario, title) => {
  const { page, errors, command } = await openFromReport(scenario, ...options.split(' '))

  expect(await verdictOf(page)).toBe('✕ Failed')
  expect(await page.getByTestId('caption').textContent()).toContain(title)
  expect(await page.getByTestId('callout').count()).toBe(0)
  expect(command).toContain(options)
  expect(await page.locator('.shell').textContent()).toBe(command)
  // An alert would say that the fingerprint is not that of the report.
  expect([await page.getByRole('alert').count(), errors]).toEqual([0, []])
})

test("a report's link opens its own run after that has been corrected", async () => {
  const { page, errors } = await openFromReport(FAILING)
  await runEdited(page, () => PASSING)
  await showTab(page, 'Checks')
  expect([await verdictOf(page), await page.locator('.shell').count()]).toEqual(['✓ Passed', 0])

  await page.getByRole('link', { name: 'Report' }).click()
  await after(page, page.getByRole('link', { name: 'Open at the failure' }).click())

  expect(await verdictOf(page)).toBe('✕ Failed')
  await showTab(page, 'Config')
  expect([await editorOf(page).inputValue(), errors]).toEqual([PASSING, []])
})

test('the page changes its run in a frame that may not change its address', async () => {
  const text = readFileSync('dist/playground.html', 'utf8')
  const srcdoc = text.replaceAll('&', '&amp;').replaceAll('"', '&quot;')
  const file = join(folder, 'course.html')
  writeFileSync(
    file,
    `<meta charset="utf-8"><iframe width="1400" height="860" srcdoc="${srcdoc}"></iframe>`,
  )
  const page = await (await browser.newContext({ viewport: VIEWPORT })).newPage()
  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  await page.goto(pathToFileURL(file).href)
  const frame = page.frames()[1] ?? page.mainFrame()

  await frame.evaluate("etcdsim.load({ scenarioName: 'one-write', steps: [], edits: {} })")

  expect(await frame.evaluate('etcdsim.runSpec.value.scenarioName')).toBe('one-write')
  expect(errors).toEqual([])
})
