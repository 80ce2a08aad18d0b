import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import {
  actOn,
  openPage,
  pickFile,
  saveBy,
  saveScenarioFiles,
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

/** Saves the scenario, and returns the downloads by name. */
async function saveAll(page: Page): Promise<Record<string, string>> {
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  const files = await saveScenarioFiles(page)
  await page.getByRole('dialog').getByRole('button', { name: 'Close', exact: true }).click()
  return files
}

async function openOwnFile(prepare = '') {
  const opened = await openPage(browser)
  await opened.page.evaluate(prepare)
  await pickFile(opened.page, 'mine.yaml', Buffer.from(FAILING))
  await opened.page.getByTestId('report-rows').waitFor()
  return opened
}

async function openServed(file: string) {
  const args = [resolve('dist/etcdsim.js'), 'playground', file, '--no-open', '--port', '0']
  const server = spawn(process.execPath, args, { cwd: folder })
  onTestFinished(() => void server.kill())
  const [address] = await once(server.stdout, 'data')
  return openPage(browser, `${address}`.trim())
}

/** Serves `PASSING` as `mine.yaml`, and accepts every question. */
async function serveOwnFile() {
  const file = join(folder, 'mine.yaml')
  writeFileSync(file, PASSING)
  const { page, errors } = await openServed('mine.yaml')
  const questions: string[] = []
  page.on('dialog', (dialog) => {
    if (dialog.type() === 'confirm') questions.push(dialog.message())
    void dialog.accept()
  })
  const reloadWith = (text: string) => {
    writeFileSync(file, text)
    return after(page, page.reload())
  }
  return { page, errors, questions, reloadWith }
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

test('another text under the same name shows that text, and Back finds the edit', async () => {
  const { page } = await openOwnFile()
  const second = `title: Second\n${FAILING}`
  await runEdited(page, () => PASSING)

  await pickFile(page, 'mine.yaml', Buffer.from(second))
  await page.locator('.title').getByText('Second').waitFor()
  await showTab(page, 'Config')
  expect([await editorOf(page).inputValue(), await saveAll(page)]).toEqual([
    second,
    { 'mine.yaml': second },
  ])
  await after(page, page.goBack())
  await showTab(page, 'Config')
  expect(await editorOf(page).inputValue()).toBe(PASSING)
})

test('a dropped scenario that includes a file names the command that reads it', async () => {
  const { page } = await openPage(browser)

  await pickFile(page, 'mine.yaml', Buffer.from('extends: base.yaml\nduration: 1s\n'))

  expect(await page.getByRole('alert').textContent()).toContain('`etcdsim playground FILE`')
})

test('a served scenario is saved as it is written, and follows its files on disk', async () => {
  const scenario = `# Late on 3.6.
extends: ../production.yaml
steps:
  - { at: 3s, crash: m1, duration: 1s }
expect:
  - { at: 3s, event: { kind: etcd.started, etcdVersion: "3.5" } }
duration: 8s
`
  const base = 'etcd-version: ["3.5", "3.6"]\ncluster: 1\n'
  mkdirSync(join(folder, 'cases'))
  writeFileSync(join(folder, 'cases/a.yaml'), scenario)
  writeFileSync(join(folder, 'production.yaml'), base)
  const { page, errors } = await openServed('cases/a.yaml')
  expect(await verdictOf(page)).toBe('✓ Passed on 3.5')

  await after(page, page.getByRole('combobox', { name: 'etcd version' }).selectOption('3.6'))
  const step = "{ at: '5s', crash: 'm1', duration: '1s' }"
  await page.evaluate(`etcdsim.load({ ...etcdsim.runSpec.value, seed: '7', steps: [${step}] })`)
  const { 'a.yaml': saved = '', ...others } = await saveAll(page)
  writeFileSync(join(folder, 'cases/saved.yaml'), saved)
  const rerun = [resolve('dist/etcdsim.js'), 'run', 'cases/saved.yaml', '--etcd-version', '3.6']
  const { status, stdout } = spawnSync(process.execPath, rerun, { cwd: folder, encoding: 'utf8' })
  expect([await verdictOf(page), status, others]).toEqual(['✕ Failed on 3.6', 1, {}])
  expect(stdout).toContain((await shownRun(page)).fingerprint)
  expect(saved).toContain('# Late on 3.6.\nextends: ../production.yaml\n')

  writeFileSync(join(folder, 'cases/a.yaml'), scenario.replace('"3.5"', '"3.6"'))
  await after(page, page.reload())
  expect(await verdictOf(page)).toBe('✓ Passed on 3.6')

  await runEdited(page, (text) => `${text}etcd-version: "3.4"\n`)
  expect(await page.evaluate('etcdsim.currentRun.value.etcdVersion')).toBe('3.4')
  await page.getByRole('button', { name: 'Copy link' }).click()
  expect(await page.getByRole('dialog').getByRole('alert').textContent()).toContain('No link')
  writeFileSync(join(folder, 'cases/a.yaml'), scenario)
  const questions: string[] = []
  page.on('dialog', (dialog) => {
    questions.push(dialog.message())
    void dialog.accept()
  })
  await after(page, page.reload())
  await showTab(page, 'Config')
  expect(questions.at(-1)).toContain('cases/a.yaml has changed on disk')
  expect([await editorOf(page).inputValue(), errors]).toEqual([scenario, []])
})

test('an edit is kept without a question while the file on disk has an error', async () => {
  const { page, errors, questions, reloadWith } = await serveOwnFile()
  const edited = `${PASSING}# My edit.\n`
  await runEdited(page, () => edited)
  await page.waitForURL(/v=config/)

  await reloadWith(`${PASSING}bogus: 1\n`)
  expect(await page.getByRole('alert').textContent()).toContain('bogus')
  const rejected = page.url()
  await reloadWith(PASSING)
  expect([await editorOf(page).inputValue(), questions]).toEqual([edited, []])
  // Chromium can lose the state of a history entry that is rewritten during a reload.
  await page.waitForURL(({ href }) => href !== rejected)

  await reloadWith(`${PASSING}bogus: 1\n`)
  await reloadWith(`${PASSING}seed: 2\n`)
  expect(questions).toEqual([expect.stringContaining('mine.yaml has changed on disk')])
  expect([await editorOf(page).inputValue(), errors]).toEqual([`${PASSING}seed: 2\n`, []])
})

test('"Run it without my changes" is offered only if the file on disk can run', async () => {
  const { page, errors, reloadWith } = await serveOwnFile()
  const offer = page.getByRole('button', { name: 'Run it without my changes' })
  await reloadWith(PASSING.replace('cluster: 1', 'cluster: 3'))
  await page.evaluate(
    "etcdsim.load({ ...etcdsim.runSpec.value, steps: [{ at: '5s', crash: 'm3' }] })",
  )

  await reloadWith(`${PASSING}bogus: 1\n`)
  expect(await page.getByRole('alert').textContent()).toContain('bogus')
  expect(await offer.count()).toBe(0)

  await reloadWith(PASSING)
  expect(await page.getByRole('alert').textContent()).toContain('m3')
  await after(page, offer.click())
  expect([await verdictOf(page), errors]).toEqual(['✓ Passed', []])
})

const addCrash = (page: Page) =>
  page.evaluate("etcdsim.load({ ...etcdsim.runSpec.value, steps: [{ at: '5s', crash: 'm1' }] })")
const countSteps = (page: Page) => page.evaluate('etcdsim.runSpec.value.steps.length')

test('a saved step stays in the run if only the edit has a similar one', async () => {
  const { page, reloadWith } = await serveOwnFile()
  await runEdited(page, (text) => `${text}steps: [{ at: 1s, crash: m1, duration: 1s }]\n`)
  await addCrash(page)
  await saveAll(page)

  await reloadWith(PASSING)

  expect(await countSteps(page)).toBe(1)
})

test('a step that Save has written only as a comment stays in the run', async () => {
  writeFileSync(join(folder, 'base.yaml'), PASSING)
  const { page, reloadWith } = await serveOwnFile()
  await reloadWith('extends: base.yaml\n')
  await addCrash(page)
  await showTab(page, 'Config')
  await page.locator('label.file select').selectOption('base.yaml')
  await page.locator('.editor textarea').fill(`${PASSING}bogus: 1\n`)
  const { 'mine.yaml': saved = '' } = await saveAll(page)

  await reloadWith(saved)

  expect([saved, await countSteps(page)]).toEqual([expect.stringMatching(/^#.*crash/m), 1])
})

test("a saved file that needs an option of the address opens in place of the page's edit", async () => {
  const { page, reloadWith } = await serveOwnFile()
  await page.evaluate('etcdsim.load({ ...etcdsim.runSpec.value, failOnKnownBugs: true })')
  await runEdited(page, (text) => `${text}# My edit.\n`)
  const { 'mine.yaml': saved = '' } = await saveAll(page)

  await reloadWith(saved)

  expect([saved, await verdictOf(page)]).toEqual([expect.stringContaining('needs'), '✓ Passed'])
})

test('the error of an edit is not blamed on a run that Back has passed while it loaded', async () => {
  const { page } = await serveOwnFile()
  const first = page.url()
  for (const line of ['# One.', '# Two.', 'bogus: 1'])
    await runEdited(page, (text) => `${text}${line}\n`)

  // The second entry is opened in the task that has begun to load the first.
  await page.evaluate(`new Promise((resolve) => {
    addEventListener('hashchange', () => {
      dispatchEvent(new HashChangeEvent('hashchange', { newURL: '${first}' }))
      resolve()
    }, { once: true })
    history.back()
  })`)
  await settled(page)

  expect(await page.evaluate('etcdsim.runSpec.value.edits.scenario')).toBe(PASSING)
})

test('a served lesson shows the command that runs its file', async () => {
  const { page, reloadWith } = await serveOwnFile()
  await reloadWith(
    `${PASSING}narration: [{ step: 1, text: It starts., when: { kind: machine.powered-on } }]\n`,
  )
  await page.evaluate("etcdsim.seek(Infinity); etcdsim.activeTab.value = 'checks'")

  expect(await page.locator('pre.shell').textContent()).toContain('etcdsim run mine.yaml')
})

test('Save says to copy a download over the file of the same name', async () => {
  const { page } = await serveOwnFile()
  await page.evaluate(
    "etcdsim.load({ ...etcdsim.runSpec.value, steps: [{ at: '7s', crash: 'm1', duration: '1s' }] })",
  )
  await page.getByRole('button', { name: 'Save', exact: true }).click()

  const { 'mine.yaml': saved } = await saveScenarioFiles(page)

  expect(await page.getByRole('dialog').getByRole('status').textContent()).toBe(
    'Copy the download over your mine.yaml.',
  )
  expect(saved).toContain('allow-failure: true')
})

test('an edited sandbox has its new size and further spares, and a new one has no edit', async () => {
  const { page } = await openPage(browser, '#s=sandbox:3.6:3')
  await runEdited(page, (text) => text.replace('size: 3', 'size: 2').replace('3.6', '3.5'))
  await showTab(page, 'Sandbox')
  await after(page, page.getByRole('button', { name: 'Add a member' }).click())

  expect(await page.getByLabel('Initial size').inputValue()).toBe('2')
  expect(await page.getByRole('button', { name: 'Boot m4' }).isEnabled()).toBe(true)
  expect(Object.keys(await saveAll(page))).toEqual(['sandbox-3.5-2.yaml'])
  await after(page, page.getByLabel('Initial size').selectOption('3'))
  await after(page, page.getByLabel('etcd version').selectOption('3.6'))
  expect((await saveAll(page))['sandbox-3.6-3.yaml']).toContain('size: 3')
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
  await expect.poll(() => page.title()).toBe('Report | etcdsim')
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
