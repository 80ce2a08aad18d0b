import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { choose, FOCUSED, openPage, settled, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('no pointer is needed to open a story, look at a machine, cut a link and take it back', async () => {
  const { page, errors } = await openPage(browser)

  await choose(page, 'Three machines find each other')
  await choose(page, 'Why a machine must not start a cluster')
  await settled(page)
  for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('2')
  expect(await page.getByRole('tabpanel').textContent()).toContain('m2 $ journalctl')

  await page.keyboard.press('b')
  await choose(page, 'more')
  await choose(page, 'Cut m1 and m2 off from each other')
  await settled(page)
  await page.waitForFunction(`${FOCUSED} !== 'nothing'`)
  await page.keyboard.press('.')
  expect(await page.locator('.island').count()).toBeGreaterThan(0)

  await choose(page, 'Take back')
  await settled(page)
  expect(await page.locator('.chip').count()).toBe(0)
  await page.waitForFunction(`${FOCUSED} !== 'nothing'`)
  expect(errors).toEqual([])
})
