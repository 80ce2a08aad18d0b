// The page on a projector or a small laptop, and on a phone.

import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { goToEnd, goToStep, openPage, PAGE, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const PROJECTOR = { width: 1280, height: 720 }
const SIZES = [PROJECTOR, { width: 1366, height: 657 }, { width: 390, height: 844 }]

const isInWindow = (page: Page, selector: string) =>
  page.locator(selector).evaluate((element) => {
    const { width, left, right, top, bottom } = element.getBoundingClientRect()
    const { clientWidth, clientHeight } = element.ownerDocument.documentElement
    const isWhole = element.scrollWidth <= element.clientWidth
    return (
      isWhole &&
      width > 0 &&
      left >= 0 &&
      top >= 0 &&
      right <= clientWidth &&
      bottom <= clientHeight
    )
  })

test.each(SIZES)('shows the time and the list of lessons at $width x $height', async (viewport) => {
  const { page } = await openPage(browser, '#s=stale-token', { viewport })
  await goToEnd(page)

  expect(await page.locator('.clock').textContent()).toMatch(/^[1-9]\d\.\d{3} s$/)
  expect(await isInWindow(page, '.clock')).toBe(true)
  expect(await page.locator('.title small').textContent()).toMatch(/^Lessons \(2 of \d+\)$/)
  expect(await isInWindow(page, '.title small')).toBe(true)
})

test('hides the side panel of a lesson on a projector until it is asked for', async () => {
  const { page } = await openPage(browser, '', { viewport: PROJECTOR })
  const toggle = page.getByRole('button', { name: 'Side panel' })

  expect((await page.locator('.stage').boundingBox())?.width).toBe(PROJECTOR.width)
  expect(await page.locator('.dock').isVisible()).toBe(false)
  await page.getByTestId('m2').click()
  expect(await page.locator('.dock').isVisible()).toBe(true)
  await toggle.click()
  expect(await page.locator('.dock').isVisible()).toBe(false)
  await toggle.click()
  expect(await page.locator('.dock').isVisible()).toBe(true)
})

test('wraps the lines of a scenario, and keeps the button that runs it in view', async () => {
  const { page } = await openPage(browser, '#s=leader-partition', { viewport: PROJECTOR })
  await page.getByRole('button', { name: 'Side panel' }).click()
  await page.getByRole('tab', { name: 'Config' }).click()
  expect(await page.locator('.dock').innerHTML()).not.toContain('narration:')
  await page.getByRole('button', { name: 'Show it now' }).click()
  expect(await page.getByRole('textbox').inputValue()).toContain('narration:')
  const overflow = await page
    .locator('.editor textarea')
    .evaluate((area) => [
      area.scrollWidth - area.clientWidth,
      area.scrollHeight - area.clientHeight,
    ])

  expect(overflow).toEqual([0, 0])
  expect(await isInWindow(page, '.boot')).toBe(true)
})

test('folds similar journal lines until they are asked for', async () => {
  const { page } = await openPage(browser, '#s=ttl-expiry')
  await goToEnd(page)
  await page.getByTestId('m1').click()
  const snapshots = page.locator('.journal li', { hasText: /snapshot of \d+ events/ })
  const fold = page.getByRole('button', { name: /similar lines/ }).last()
  const hidden = Number(/Show (\d+)/.exec(await fold.innerText())?.[1])

  expect(await snapshots.count()).toBe(2)
  await fold.click()
  expect(await snapshots.count()).toBe(2 + hidden)
})

test('crosses out an expired address on the stage, and omits it from the registry', async () => {
  const { page } = await openPage(browser, '#s=ttl-expiry&w=cluster', { viewport: PROJECTOR })
  await goToEnd(page)
  await page.getByRole('button', { name: 'Side panel' }).click()
  await page.getByRole('tab', { name: 'Registry' }).click()

  expect(await page.locator('.stage .expired').allTextContents()).toEqual(['10.10.10.3:7001'])
  expect(await page.locator('.stage .row .on-now').allTextContents()).toEqual(['expired'])
  expect(await page.getByTestId('registry').textContent()).not.toContain('10.10.10.3')
})

test('gives a candidate one dot for each voter, and says how many votes it needs', async () => {
  const { page } = await openPage(browser, '#s=add-a-member&w=raft')
  await goToEnd(page)
  const candidate = page.locator('.machine.candidate').first()

  expect(await candidate.textContent()).toMatch(/[12] votes?, needs 3/)
  expect(await candidate.locator('.vote').count()).toBe(4)
})

test.each([PROJECTOR, { width: 1440, height: 900 }])(
  'has room for the last picture of split-brain at $width x $height',
  async (viewport) => {
    const { page } = await openPage(browser, '#s=split-brain', { viewport })
    await goToEnd(page)
    const hidden = await page
      .locator('.stage')
      .evaluate((stage) => stage.scrollHeight - stage.clientHeight)

    expect(hidden).toBeLessThanOrEqual(1)
  },
)

test('counts a lease down on the leader, restarts it on the next one and crosses it out', async () => {
  const { page } = await openPage(browser, '#s=lease-lives-twice')
  const leasesAt = async (step: number) => {
    await goToStep(page, step)
    return page.locator('[data-subject^="lease:"]').allTextContents()
  }

  expect(await leasesAt(1)).toEqual(['/jobTTL 9 s', '/jobno countdown', '/jobno countdown'])
  expect(await leasesAt(4)).toEqual(['/jobTTL 11 s', '/jobno countdown'])
  expect(await page.getByTestId('m1').textContent()).toContain('power')
  expect(await leasesAt(5)).toEqual(['/joblease ended', '/joblease ended'])
})

test('crosses out a discovery service that is down, and draws the request that fails', async () => {
  const { page } = await openPage(
    browser,
    '#s=new-cluster&steps=[{"at":"7s","discovery":"refusing"}]',
  )
  const cross = page.getByTestId('service-outage').locator('.cross')
  await goToStep(page, 1)
  expect(await cross.count()).toBe(0)

  await goToStep(
    page,
    await page.evaluate<number>(
      'etcdsim.currentRun.value.playback.stops.findIndex(({ clauses }) => clauses[0]?.text === "it exits") + 1',
    ),
  )

  expect(await cross.count()).toBe(1)
  expect(await page.locator('svg.picture .path.undelivered').count()).toBe(1)
  expect(await page.locator('svg.picture').textContent()).toContain('refused')
})

test('warns of a split brain only until the clusters have merged', async () => {
  const { page } = await openPage(browser, '#s=split-brain&steps=[{"at":"135s","reboot":"m5"}]')
  await goToStep(page, 5)
  expect(await page.locator('svg.picture').textContent()).toContain('split-brain')

  await goToEnd(page)

  expect(await page.locator('svg.picture').textContent()).not.toContain('split-brain')
})

test('keeps the keys that are pressed while a link with steps loads', async () => {
  const address = '#s=new-cluster&steps=[{"at":"7s","discovery":"refusing"}]'
  const { page } = await openPage(browser, address)
  await page.keyboard.press('ArrowRight')
  const expected = await shownRun(page)
  const early = await page.context().newPage()
  await early.addInitScript(
    `addEventListener('DOMContentLoaded', () => setTimeout(() => dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight' }))))`,
  )

  await early.goto(new URL(address, PAGE).href)
  await settled(early)

  expect(await shownRun(early)).toEqual(expected)
})
