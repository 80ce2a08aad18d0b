import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { runScenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import { goToStep, openPage, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('loads without any additional network request', async () => {
  const { errors, requests } = await openPage(browser)

  expect(errors).toEqual([])
  expect(requests.filter((url) => !url.startsWith('blob:'))).toHaveLength(1)
})

test('shows the narration of new-cluster step by step, with the same fingerprint as Node', async () => {
  const { page } = await openPage(browser)
  const scenario = loadScenario('scenarios/new-cluster.yaml')
  const captions: (string | null)[] = []

  for (const { ask } of scenario.narration.steps) {
    // A question has a frame of its own.
    if (ask) await page.keyboard.press('ArrowRight')
    await page.keyboard.press('ArrowRight')
    captions.push(await page.getByTestId('caption').textContent())
  }

  expect(captions).toEqual(scenario.narration.steps.map(({ text }) => text))
  expect((await shownRun(page)).fingerprint).toBe(runScenario(scenario).fingerprint)
  for (const [name, role] of Object.entries({ m1: 'leader', m2: 'follower', m3: 'follower' })) {
    expect(await page.getByTestId(name).getAttribute('aria-description')).toContain(role)
  }
})

test('restores the run, frame and tab from a link', async () => {
  const { page } = await openPage(browser)
  await goToStep(page, 5)
  await page.getByRole('button', { name: 'Inject a fault' }).click()
  await page.getByRole('button', { name: 'Other faults' }).click()
  await page.getByRole('button', { name: 'm2 is partitioned' }).click()
  await settled(page)
  await page.keyboard.press('ArrowRight')
  await page.getByRole('tab', { name: 'Messages' }).click()
  await page.waitForFunction('location.hash.includes("v=messages")')
  await page.waitForTimeout(300)
  const { hash } = new URL(page.url())

  const other = await openPage(browser, hash)

  expect(await shownRun(other.page)).toEqual(await shownRun(page))
  expect(await other.page.getByRole('tab', { selected: true }).textContent()).toBe('Messages')
  expect(hash.length).toBeLessThan(200)
})

test('pauses at an invariant violation and lists the events leading to it', async () => {
  const { page } = await openPage(browser, '#s=vote-lost-on-restart')

  for (let step = 0; step < 5; step += 1) await page.keyboard.press('ArrowRight')

  expect(await page.locator('.violation').textContent()).toBe('two leaders in term 1')
  expect(await page.getByRole('tabpanel').textContent()).toContain(
    'Events leading to the violation',
  )
  expect(await page.locator('.causes li').last().textContent()).toContain(
    'm3 becomes leader in term 1.',
  )
})

test('hides partitions and unreachable peers when viewing as one machine', async () => {
  const { page } = await openPage(browser, '#s=split-brain')
  for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
  const m1 = page.getByTestId('m1')

  await page.keyboard.press('4')
  await page.keyboard.press('l')
  await settled(page)
  expect(await m1.getAttribute('aria-description')).toContain('no contact')
  expect(await page.locator('.partition').count()).toBe(0)

  await page.keyboard.press('l')
  expect(await m1.getAttribute('aria-description')).toContain('leader')
})
