import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { findAxeViolations } from './axe.ts'
import { goToEnd, goToStep, openPage, settled, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  // With partial raster, the anti-aliasing in a screenshot depends on which earlier frames were painted.
  browser = await startBrowser(['--disable-partial-raster'])
})
afterAll(() => browser.close())

const PHONE = { width: 390, height: 844 }
const DESKTOP = { width: 1280, height: 800 }

test.each([
  ['light', DESKTOP],
  ['dark', DESKTOP],
  ['light', PHONE],
  ['dark', PHONE],
] as const)('has no axe accessibility violations: %s, %o', async (colorScheme, viewport) => {
  const { page } = await openPage(browser, '#s=vote-lost-on-restart', { colorScheme, viewport })
  for (let step = 0; step < 5; step += 1) await page.keyboard.press('ArrowRight')
  const violations = [...(await findAxeViolations(page))]

  await page.keyboard.press('b')
  violations.push(...(await findAxeViolations(page)))
  await page.keyboard.press('Escape')
  if (viewport === PHONE) await page.locator('.current-line').click()
  for (const tab of await page.getByRole('tab').all()) {
    await tab.click()
    violations.push(...(await findAxeViolations(page)))
  }
  await page.keyboard.press('Escape')
  await page.keyboard.press('?')
  violations.push(...(await findAxeViolations(page)))
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: viewport === DESKTOP ? 'Save' : 'More' }).click()
  violations.push(...(await findAxeViolations(page)))

  expect(violations).toEqual([])
})

test("has no axe accessibility violations on a lesson's picture", async () => {
  const { page } = await openPage(browser, '#s=leader-partition', { viewport: DESKTOP })
  await goToStep(page, 3)
  await page.locator('.stage .picture').waitFor()

  expect(await findAxeViolations(page)).toEqual([])
})

test('has no horizontal overflow or small touch targets on a phone', async () => {
  const { page } = await openPage(browser, '', { viewport: PHONE })
  await goToEnd(page)
  expect(await page.getByTestId('callout').isVisible()).toBe(true)
  await page.keyboard.press('b')
  await settled(page)

  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width)
  for (const button of await page.locator('.caption-bar button, .header button:visible').all()) {
    expect((await button.boundingBox())?.height).toBeGreaterThanOrEqual(44)
  }
})

test('distinguishes leader from follower with forced colours and reduced motion', async () => {
  const { page } = await openPage(browser, '', { forcedColors: 'active' })
  await goToEnd(page)

  const moving =
    "document.getAnimations().filter(({ playState }) => playState === 'running').length"
  expect(await page.evaluate(moving)).toBe(0)
  const colours = `['m1', 'm2'].map((name) => {
    const { fill, stroke } = getComputedStyle(document.querySelector('[data-testid=' + name + '] .box'))
    return fill + stroke
  })`
  const [leader, follower] = await page.evaluate<string[]>(colours)
  expect(leader).not.toBe(follower)
})

test('renders the same frame identically in two pages', async () => {
  const [one, other] = [await openPage(browser), await openPage(browser)]

  for (const { page } of [one, other]) {
    for (let step = 0; step < 4; step += 1) await page.keyboard.press('ArrowRight')
  }

  expect((await one.page.screenshot()).equals(await other.page.screenshot())).toBe(true)
})
