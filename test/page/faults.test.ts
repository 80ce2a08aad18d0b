import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { openPage, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('a fault is shown before it is chosen, compared with the story, and taken back', async () => {
  const { page, errors } = await openPage(browser)
  for (let step = 0; step < 7; step += 1) await page.keyboard.press('ArrowRight')
  const told = await shownRun(page)
  const m1 = page.getByTestId('m1')

  await page.keyboard.press('b')
  await page.getByRole('button', { name: 'm1 loses power' }).hover()
  expect(await m1.getAttribute('aria-label')).toContain('no power')

  await page.getByRole('button', { name: 'm1 loses power' }).click()
  await settled(page)
  expect(await page.getByTestId('say').textContent()).toBe('m1 loses power. Who will lead then?')
  await page.getByRole('button', { name: 'm3', exact: true }).click()
  await page.keyboard.press('End')
  expect(await page.locator('.note').textContent()).toBe('You were right: m3 leads.')

  await page.getByRole('tab', { name: 'Compare' }).click()
  expect(await page.locator('.compare tr', { hasText: 'm1' }).textContent()).toBe('m1leaderoff')

  await page.getByRole('button', { name: 'Take back' }).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(told.fingerprint)
  expect(errors).toEqual([])
})

test('a week passes in a moment, and dead machines leave the list', async () => {
  const { page } = await openPage(browser)
  for (let step = 0; step < 7; step += 1) await page.keyboard.press('ArrowRight')
  const press = async (fault: string): Promise<void> => {
    await page.keyboard.press('b')
    await page.getByRole('button', { name: fault }).click()
    await settled(page)
  }

  await press('m1 loses power')
  await press('7 days pass')
  await page.keyboard.press('ArrowRight')
  await page.getByRole('tab', { name: 'List' }).click()

  expect(await page.getByTestId('state').textContent()).toContain('"value": "started"')
  expect(await page.getByTestId('list').textContent()).not.toContain('10.10.10.1:')
})

test('a mistake in user-data is told at its line, and what is mended boots', async () => {
  const { page } = await openPage(browser)
  await page.getByRole('tab', { name: 'Config' }).click()
  const text = page.getByRole('textbox')
  const good = await text.inputValue()

  await text.fill(good.replace('  units:', '   units:'))
  await page.getByTestId('flaws').getByRole('button').first().waitFor()
  expect(await page.getByTestId('flaws').textContent()).toContain('Line 10')

  await text.fill(good.replace('fleet.service', 'docker.service'))
  await page.getByTestId('flaws').getByRole('button').first().waitFor({ state: 'detached' })
  await page.getByRole('button', { name: 'Boot with this' }).click()
  await settled(page)
  expect(await text.inputValue()).toContain('docker.service')
})
