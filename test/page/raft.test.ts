import { readFileSync } from 'node:fs'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { runScenario } from '../../src/index.ts'
import { findAxeViolations } from './axe.ts'
import {
  choose,
  goToEnd,
  openPage,
  PAGE,
  pickFile,
  saveBy,
  settled,
  shownRun,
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
  const { page, errors } = await openPage(browser, '#s=leader-partition')
  const stage = page.locator('.stage')

  await pressUntil(page, 'ArrowRight', BOB)
  const bob = (await logOf(page, 'm1')).at(-1) ?? ''
  const [, index, term] = /^Entry (\d+), term (\d+), put \/owner bob, uncommitted$/.exec(bob) ?? []
  expect(index).toBeDefined()
  expect((await logOf(page, 'm2')).at(-1)).toMatch(/put \/owner alice, committed$/)
  expect(await page.locator('title:has(+ .indexes)').nth(1).textContent()).toContain(
    `commit ${Number(index) - 1} · match ${Number(index) - 1} · next ${Number(index) + 1}`,
  )
  await stage.getByRole('img', { name: 'writes /owner: bob, via m1, waiting' }).waitFor()
  expect(await page.locator('.undelivered').count()).toBe(2)
  expect(await page.locator('.registry-card').count()).toBe(0)

  await pressUntil(page, '.', '.machine:has-text("timeout in 0 ms")')
  await pressUntil(page, '.', '.machine.candidate:has-text("1 vote, needs 2")')
  await pressUntil(page, '.', '.machine.leader:has-text("won 2 votes")')

  await pressUntil(page, 'ArrowRight', '.overwritten[role=img]')
  const after = await logOf(page, 'm1')
  expect(after).toContain(`Overwritten: entry ${index}, term ${term}, put /owner bob`)
  expect(after.filter((entry) => !entry.startsWith('Overwritten'))).toEqual(await logOf(page, 'm2'))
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

test('follows the steps from the registry to the membership handoff of etcd 0.4', async () => {
  const { page } = await openPage(browser)
  const stages = page.getByRole('group', { name: 'add member m2' }).locator('.done')
  await pressUntil(page, 'ArrowRight', '.registry-card ~ .row')

  await pressUntil(page, '.', '.handoff')
  expect(await stages.allTextContents()).toEqual(['✓ join request'])
  expect(await page.locator('.registry-card').count()).toBe(0)
  expect(await page.locator('.members').allTextContents()).toEqual(['members m1 · quorum 1 of 1'])

  await pressUntil(page, '.', '.done:has-text("m2 has the member list")')
  expect(await stages.count()).toBe(6)
  expect(await stages.allTextContents()).toContain('✓ quorum 1 → 2')
  expect(await page.locator('.members').last().textContent()).toBe('members m1 m2 · quorum 2 of 2')

  await page.keyboard.press('v')
  await page.locator('.registry-card').waitFor()
  await choose(page, 'Raft')
  await page.locator('.handoff').waitFor()
})

test('inspects and drops a heartbeat by keyboard, which a link and a saved scenario reproduce', async () => {
  const { page, errors } = await openPage(browser, '#s=leader-partition')
  const { fingerprint } = await shownRun(page)
  await page.keyboard.press('ArrowRight')
  await pressUntil(page, '.', '[aria-label*="MsgHeartbeat from m1 to m3"]')

  await choose(page, 'MsgHeartbeat from m1 to m3')
  const dialog = page.getByRole('dialog', { name: 'Raft message' })
  await dialog.waitFor()
  expect(await dialog.getByRole('rowheader').allTextContents()).toEqual(['term', 'commit'])
  await choose(page, 'Drop this message')
  await page.getByRole('button', { name: 'Undo: message m1 → m3 dropped' }).waitFor()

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
    scenario: etcdsim.currentRun.value.documents[0].text.replace(/^ +ask:.*\\n/gm, '') } })`)
  await page.clock.install({ time: 0 })
  await page.clock.pauseAt(600_000)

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
  expect(await step.textContent()).toBe('5')
  await page.getByRole('button', { name: 'Pause' }).waitFor()
})

/** Page script: holds back the requests to the worker until `release()` is called. */
const HOLD_WORKER = `{
  const released = new Promise((resolve) => { window.release = resolve })
  const { postMessage } = Worker.prototype
  Worker.prototype.postMessage = function (data) { released.then(() => postMessage.call(this, data)) }
}`

test('shows nothing of another scenario while one loads, and keeps the steps asked for', async () => {
  const page = await (await browser.newContext({ reducedMotion: 'reduce' })).newPage()
  await page.addInitScript(HOLD_WORKER)
  await page.goto(`${PAGE}#s=stale-token`)

  expect(await page.getByTestId('caption').textContent()).toBe('Simulating stale-token …')
  expect(await page.locator('main').innerText()).not.toMatch(/Three machines|journalctl|m1/)
  expect(await findAxeViolations(page)).toEqual([])
  await page.getByRole('button', { name: 'Next step' }).click()
  await page.keyboard.press('ArrowRight')
  await page.evaluate('release()')
  await settled(page)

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
  const { page } = await openPage(browser, '#s=leader-partition', { colorScheme, viewport })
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
  expect.soft(await page.locator('.caption mark').textContent()).toBe('/owner has two values.')
})

test('keeps long log indexes apart from the member list in a narrow window', async () => {
  const { page } = await openPage(browser, '', { viewport: { width: 1200, height: 900 } })
  // A lesson of the course would omit the longest indexes.
  await pickFile(page, 'long-log.yaml', readFileSync('scenarios/ttl-expiry.yaml'))
  await page.getByRole('button', { name: /How long a peer address/ }).waitFor()
  await settled(page)
  await page.getByRole('button', { name: 'Raft', exact: true }).click()
  await pressUntil(page, 'ArrowRight', '.indexes:text-matches("next [0-9]{4}") + .members')

  const indexes = page.locator('.indexes', { hasText: /next \d{4}/ }).first()
  const left = await indexes.boundingBox()
  const right = await indexes.locator('+ .members').boundingBox()
  expect(left && right && right.x - left.x - left.width).toBeGreaterThan(0)
})
