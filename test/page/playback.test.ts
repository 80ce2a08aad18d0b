import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { loadScenario, runScenario } from '../../src/node.ts'
import { openPage, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('the page needs nothing but its file', async () => {
  const { errors, requests } = await openPage(browser)

  expect(errors).toEqual([])
  expect(requests.filter((url) => !url.startsWith('blob:'))).toHaveLength(1)
})

test('seven steps tell how three machines become a cluster, as the terminal does', async () => {
  const { page } = await openPage(browser)
  const scenario = loadScenario('scenarios/new-cluster.yaml')
  const told: (string | null)[] = []

  for (let step = 0; step < scenario.story.steps.length; step += 1) {
    await page.keyboard.press('ArrowRight')
    told.push(await page.getByTestId('say').textContent())
  }

  expect(told).toEqual(scenario.story.steps.map(({ say }) => say))
  expect((await shownRun(page)).fingerprint).toBe(runScenario(scenario).fingerprint)
  for (const [name, role] of Object.entries({ m1: 'leader', m2: 'follower', m3: 'follower' })) {
    expect(await page.getByTestId(name).getAttribute('aria-label')).toContain(role)
  }
})

test('a link leads to the same run, moment and view', async () => {
  const { page } = await openPage(browser)
  for (let step = 0; step < 4; step += 1) await page.keyboard.press('ArrowRight')
  await page.getByRole('button', { name: 'Break something' }).click()
  await page.getByRole('button', { name: 'm2 is cut off' }).click()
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

test('a broken rule stops the film and tells how it came to this', async () => {
  const { page } = await openPage(browser, '#s=vote-lost-on-restart')

  for (let step = 0; step < 5; step += 1) await page.keyboard.press('ArrowRight')

  expect(await page.locator('.breach').textContent()).toBe('two leaders in term 1')
  expect(await page.getByRole('tabpanel').textContent()).toContain('How it came to this')
  expect(await page.locator('.causes li').last().textContent()).toContain('m3 leads term 1.')
})

test('through the eyes of a machine, whoever is cut off looks as dead as a dead one', async () => {
  const { page } = await openPage(browser, '#s=split-brain')
  for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
  const m1 = page.getByTestId('m1')

  await page.keyboard.press('4')
  await page.keyboard.press('l')
  await settled(page)
  expect(await m1.getAttribute('aria-label')).toContain('never heard')
  expect(await page.locator('.island').count()).toBe(0)

  await page.keyboard.press('l')
  expect(await m1.getAttribute('aria-label')).toContain('leader')
})
