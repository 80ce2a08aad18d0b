import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { choose, FOCUSED, openPage, settled, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('opens a scenario, selects a machine, partitions a link and undoes it by keyboard', async () => {
  const { page, errors } = await openPage(browser)

  await choose(page, 'Three machines bootstrap a cluster')
  await choose(page, 'A new machine joins an existing cluster')
  await settled(page)
  for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('2')
  expect(await page.getByRole('tabpanel').textContent()).toContain('m2 $ journalctl')

  await page.keyboard.press('b')
  await choose(page, 'More faults')
  await choose(page, 'Partition m1 from m2')
  await settled(page)
  await page.waitForFunction(`${FOCUSED} !== 'nothing'`)
  await page.keyboard.press('.')
  expect(await page.locator('.partition').count()).toBeGreaterThan(0)

  await choose(page, 'Undo')
  await settled(page)
  expect(await page.locator('.chip').count()).toBe(0)
  await page.waitForFunction(`${FOCUSED} !== 'nothing'`)
  expect(errors).toEqual([])
})
