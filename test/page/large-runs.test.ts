import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { openPage, settled, shownRun, startBrowser } from './browser.ts'
import {
  LOAD_HUNDRED_MACHINES,
  LOAD_LONG_RUN,
  SEEK_50_TIMES,
  SEEK_THIRD_STEP,
} from './large-runs.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('seeks in a run of 10,000 events', async () => {
  const { page, errors } = await openPage(browser)
  const count = await page.evaluate(LOAD_LONG_RUN)
  await settled(page)

  await page.evaluate(SEEK_50_TIMES)

  expect(count).toBeGreaterThan(10_000)
  expect((await shownRun(page)).cursor).toBeGreaterThan(0)
  expect(errors).toEqual([])
})

test('plays back 100 machines, all within the stage', async () => {
  const { page, errors } = await openPage(browser, '#s=thirty-machines', {
    reducedMotion: 'no-preference',
  })
  await page.evaluate(LOAD_HUNDRED_MACHINES)
  await settled(page)
  await page.evaluate(SEEK_THIRD_STEP)
  const { cursor } = await shownRun(page)

  await page.keyboard.press('ArrowRight')

  await expect
    .poll(async () => (await shownRun(page)).cursor, { timeout: 60_000 })
    .toBeGreaterThan(cursor + 50)
  const overflowing = await page.locator('.stage svg').evaluate((stage) => {
    const boxes = [...stage.querySelectorAll('.machine')].map((one) => one.getBoundingClientRect())
    const outer = stage.getBoundingClientRect()
    return boxes.filter(({ right, bottom }) => right > outer.right || bottom > outer.bottom).length
  })
  expect(overflowing).toBe(0)
  expect(errors).toEqual([])
})
