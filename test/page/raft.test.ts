import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { runScenario } from '../../src/index.ts'
import { findAxeViolations } from './axe.ts'
import {
  actOn,
  choose,
  goToEnd,
  goToStep,
  openPage,
  PAGE,
  saveBy,
  settled,
  shownRun,
  showOptions,
  startBrowser,
} from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())))
afterAll(() => browser.close())

const PHONE = { width: 390, height: 844 }
const DESKTOP = { width: 1280, height: 800 }

/** Returns the accessible names of the entries in a member's log. */
const logOf = (page: Page, name: string): Promise<string[]> =>
  page
    .getByRole('group', { name: `Log of ${name}` })
    .getByRole('img')
    .evaluateAll((entries) => entries.map((entry) => entry.getAttribute('aria-label') ?? ''))

/** Presses a key until the stage has an element that matches the selector. */
async function pressUntil(page: Page, key: string, selector: string): Promise<void> {
  for (let presses = 0; presses < 80; presses += 1) {
    if ((await page.locator(`.stage ${selector}`).count()) > 0) return
    await page.keyboard.press(key)
  }
  throw new Error(`The stage never shows ${selector}.`)
}

const BOB = '.entry[aria-label*="put /owner bob"]'

test("shows the old leader's uncommitted entry, the election, and the entry overwritten", async () => {
  const { page, errors } = await openPage(browser, '#s=leader-partition&w=raft')
  const stage = page.locator('.stage')

  await pressUntil(page, 'ArrowRight', BOB)
  const bob = (await logOf(page, 'm1')).at(-1) ?? ''
  const [, index, term] = /^Entry (\d+), term (\d+), put \/owner bob, uncommitted$/.exec(bob) ?? []
  expect(index).toBeDefined()
  expect((await logOf(page, 'm2')).at(-1)).toMatch(/put \/owner alice, committed$/)
  await actOn(page, 'm2', 'Inspect')
  for (const name of [
    `commit ${Number(index) - 1} `,
    `match ${Number(index) - 1} `,
    `next ${Number(index) + 1} `,
  ])
    await page.getByRole('row', { name }).waitFor()
  await page.getByRole('dialog').getByRole('button', { name: 'Close' }).click()
  await stage.getByRole('img', { name: 'writes /owner: bob, via m1, waiting' }).waitFor()
  expect(await page.locator('.undelivered').count()).toBe(2)
  expect(await page.locator('.registry-card').count()).toBe(0)

  await pressUntil(page, '.', '.machine.candidate:has-text("1 vote, needs 2")')
  await pressUntil(page, '.', '.machine.leader:has-text("term 3")')

  await pressUntil(page, 'ArrowRight', '.entry .expired')
  await page.keyboard.press('ArrowRight')
  const after = await logOf(page, 'm1')
  expect(after.find((entry) => entry.startsWith(`Entry ${index},`))).toContain(
    `Overwritten: term ${term}, put /owner bob`,
  )
  expect(after.map((entry) => entry.split('. Overwritten')[0])).toEqual(await logOf(page, 'm2'))
  await stage.getByRole('img', { name: /bob, via m1, request timed out/ }).waitFor()
  expect(errors).toEqual([])
})

test('shows both clusters of a split brain and the banner on a phone, without scrolling', async () => {
  const { page } = await openPage(browser, '#s=split-brain&w=raft', { viewport: PHONE })
  await goToEnd(page)
  const stage = page.locator('.stage')

  expect(await stage.getByRole('group', { name: /^cluster \d$/ }).count()).toBe(2)
  expect(await stage.locator('.violation').textContent()).toContain('split-brain')
  expect(
    await stage.evaluate((element) => element.scrollHeight - element.clientHeight),
  ).toBeLessThanOrEqual(1)
})

test('shows one quorum while the members agree, and their lists while they do not', async () => {
  const { page } = await openPage(browser, '#s=new-cluster&w=raft')
  const lists = () => page.locator('.members').allTextContents()

  await goToStep(page, 3)
  expect(await lists()).toEqual(['quorum 1 of 1'])
  await goToStep(page, 7)
  expect(await lists()).toEqual([
    'members m1 m2 m3 · quorum 2 of 3',
    'members m1 m2 · quorum 2 of 2',
  ])

  await page.keyboard.press('v')
  await page.locator('.registry-card').waitFor()
  await showOptions(page)
  await choose(page, 'Raft')
  await page.locator('.log').first().waitFor()
})

test('inspects and drops a heartbeat by keyboard, which a link and a saved scenario reproduce', async () => {
  const { page, errors } = await openPage(browser, '#s=rolling-restart')
  const { fingerprint } = await shownRun(page)
  await page.keyboard.press('ArrowRight')
  await pressUntil(page, '.', '[aria-label*="MsgHeartbeat from"]')

  await choose(page, 'MsgHeartbeat from')
  const dialog = page.getByRole('dialog', { name: 'Inspector' })
  await dialog.waitFor()
  expect(await dialog.getByRole('rowheader').allTextContents()).toEqual(['term', 'commit'])
  await choose(page, 'Drop this message')
  await page.getByRole('button', { name: /^Undo: message m\d → m\d dropped/ }).waitFor()

  const dropped = await shownRun(page)
  expect(dropped.fingerprint).not.toBe(fingerprint)
  expect(await page.locator('.undelivered').count()).toBe(1)
  await page.keyboard.press('.')
  await page.waitForFunction('/drop-message.*&f=/.test(location.hash)')
  const other = await openPage(browser, new URL(page.url()).hash)
  expect(await shownRun(other.page)).toEqual(await shownRun(page))

  await page.getByRole('button', { name: 'Save' }).click()
  const yaml = (await saveBy(page, /^Scenario/)).toString()
  const saved = parseScenario(yaml, { file: 'saved.yaml', read: () => undefined })
  expect(yaml).toContain('drop-message')
  expect(runScenario(saved).fingerprint).toBe(dropped.fingerprint)
  expect(errors).toEqual([])
})

test('plays on through the steps at the chosen speed, until it is paused', async () => {
  const { page } = await openPage(browser)
  const step = page.locator('.steps [aria-current=step]')
  // Playback would stop at a question, so the scenario is run without them.
  await page.evaluate(`etcdsim.load({ ...etcdsim.runSpec.value, edits: {
    scenario: etcdsim.currentRun.value.documents[0].text.replace(/^ +(ask|choices):.*\\n( {6}.*\\n)*/gm, '') } })`)
  await page.clock.install({ time: 0 })
  await page.clock.pauseAt(600_000)

  await choose(page, 'Options')
  await choose(page, 'Play')
  await page.clock.runFor(3000)
  expect(await step.textContent()).toBe('2')

  await page.keyboard.press('Space')
  await page.keyboard.press('Tab')
  await page.keyboard.press('End')
  expect(await page.getByRole('combobox', { name: 'Speed' }).inputValue()).toBe('4')
  await page.clock.runFor(10_000)
  expect(await step.textContent()).toBe('2')

  await page.getByRole('button', { name: 'Play' }).click()
  await page.clock.runFor(1500)
  expect(Number(await step.textContent())).toBeGreaterThan(2)
  await page.getByRole('button', { name: 'Pause' }).waitFor()
})

/** Page script: holds back the requests to the worker until `release()` is called. */
const HOLD_WORKER = `{
  const released = new Promise((resolve) => { window.release = resolve })
  const { postMessage } = Worker.prototype
  Worker.prototype.postMessage = function (data) { released.then(() => postMessage.call(this, data)) }
}`

test('shows only the opening question while a scenario loads, and keeps the steps asked for', async () => {
  const page = await (await browser.newContext({ reducedMotion: 'reduce' })).newPage()
  await page.addInitScript(HOLD_WORKER)
  await page.goto(`${PAGE}#s=stale-token`)

  const question = await page.getByTestId('caption').textContent()
  expect(await page.locator('.stage').textContent()).toBe('Simulating stale-token …')
  expect(await page.locator('main').innerText()).not.toMatch(/Three machines|journalctl|m1/)
  expect(await findAxeViolations(page)).toEqual([])
  await page.getByRole('button', { name: 'Next step' }).click()
  await page.keyboard.press('ArrowRight')
  await page.evaluate('release()')
  await settled(page)

  expect(question).toBe(await page.evaluate('etcdsim.currentRun.value.description'))
  expect(await page.locator('.steps [aria-current=step]').textContent()).toBe('2')
})

test('finds a scenario by its name and opens it by keyboard', async () => {
  const { page } = await openPage(browser)
  const found = page.locator('[data-scenario]')

  await page.keyboard.press('/')
  await page.locator('[type=search]:focus').waitFor()
  await page.keyboard.type('no such thing')
  expect([await found.count(), await page.getByRole('status').textContent()]).toEqual([
    0,
    'No scenarios',
  ])
  await page.keyboard.press('Control+a')
  await page.keyboard.type('split-brain')
  expect(await found.allTextContents()).toContainEqual(expect.stringMatching(/split-brain · etcd/))
  expect(await findAxeViolations(page)).toEqual([])
  await page.keyboard.press('Enter')
  await settled(page)

  expect(await page.evaluate('etcdsim.runSpec.value.scenarioName')).toBe('split-brain')
})

test.each([
  ['light', DESKTOP],
  ['dark', PHONE],
] as const)('has no axe violations in the Raft view: %s, %o', async (colorScheme, viewport) => {
  const { page } = await openPage(browser, '#s=leader-partition&w=raft', { colorScheme, viewport })
  await pressUntil(page, 'ArrowRight', BOB)
  const violations = [...(await findAxeViolations(page))]

  await page.keyboard.press('m')
  await page.getByRole('heading', { name: /^MsgApp from m1/ }).waitFor()
  violations.push(...(await findAxeViolations(page)))

  expect(violations).toEqual([])
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(viewport.width)
})

test('ends a split brain with both reads, the omitted entries and a legible full stop', async () => {
  const { page } = await openPage(browser, '#s=split-brain&w=raft', { viewport: PHONE })
  await goToEnd(page)
  const indexes = page.getByRole('group', { name: 'cluster 1' }).locator('> g').first()

  expect.soft(await page.locator('.operation .role').allTextContents()).toEqual(['✓ old', '✓ new'])
  expect.soft(await indexes.textContent()).toMatch(/\d…$/)
  // The takeaway has replaced the last caption.
  await goToStep(page, 8)
  expect.soft(await page.locator('.caption mark').textContent()).toBe('/owner has two values.')
})
