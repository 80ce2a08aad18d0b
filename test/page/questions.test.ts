import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import type { Playback } from '../../src/analysis/render/playback/playback.ts'
import { goToEnd, goToStep, openPage, shownRun, showOptions, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

/** Opens a lesson, and returns its steps and the position of the first one that has a question. */
async function openLesson(name: string) {
  const { page, errors } = await openPage(browser, `#s=${name}`)
  const stops = await page.evaluate<Playback['stops']>('etcdsim.currentRun.value.playback.stops')
  const asking = stops.findIndex(({ ask }) => ask !== '')
  return { page, errors, stops, asking, questionFrame: (stops[asking - 1]?.last ?? 0) + 1 }
}

/** Page script: all text and attribute values of the page. */
const CONTENT = `[document.querySelector('main').textContent, ...[...document.querySelectorAll('main *')]
  .flatMap((one) => [...one.attributes].map(({ value }) => value))].join('\\n')`

/** Page script: how far to the right the lanes are drawn. */
const LANES_END = `Math.max(0, ...[...document.querySelectorAll('.lanes g:not(.lane-legend, .lane-legend *) > :is(path, rect)')]
  .map((one) => one.getBoundingClientRect().right))`

const cursorOf = async (page: Page): Promise<number> => (await shownRun(page)).cursor

test('has nothing after a question in the page until the reader goes on', async () => {
  const { page, errors, stops, asking } = await openLesson('stale-token')
  const takeaway = await page.evaluate<string>('etcdsim.currentRun.value.takeaway')
  const later = [
    ...stops.slice(asking).map(({ text }) => text),
    takeaway,
    'fail joining the cluster',
    'invariants hold',
    'Diagnosis',
  ]
  await goToStep(page, asking + 1)
  const mark = await page.locator('.steps li').nth(asking).boundingBox()

  for (const key of ['Home', 'End']) {
    await page.keyboard.press(key)
    await page.keyboard.press('4')
    for (const name of ['Journal', 'Messages', 'Registry', 'Checks']) {
      await page.getByRole('tab', { name }).click()
      const content = await page.evaluate<string>(CONTENT)
      expect(later.filter((text) => content.includes(text))).toEqual([])
    }
    expect(await page.locator('.steps li').count()).toBe(asking)
    expect(await page.evaluate(LANES_END)).toBeLessThanOrEqual((mark?.x ?? 0) + (mark?.width ?? 0))
  }

  expect(await page.getByTestId('callout').textContent()).toContain(stops[asking]?.ask)
  expect(await page.getByTestId('reason').textContent()).toBe('')
  for (const [name, reason] of [
    ['Bootstrap', /^✗ Wrong\. Only the machine/],
    ['Join them', /^✓ Right\. m1 has created/],
  ] as const) {
    await page.getByRole('button', { name, exact: true }).click()
    expect(await page.getByTestId('reason').textContent()).toMatch(reason)
  }
  await page.getByRole('button', { name: 'Find out' }).click()
  expect(await page.getByTestId('caption').textContent()).toBe(stops[asking]?.text)
  await goToEnd(page)
  expect(await page.getByTestId('callout').textContent()).toBe(`Takeaway${takeaway}`)
  expect(errors).toEqual([])
})

test('stops at a question after End, a click on the timeline and Play, but a link passes it', async () => {
  const { page, questionFrame } = await openLesson('stale-token')
  const lanes = await page.locator('.lanes').boundingBox()
  const reached: number[] = []

  for (const act of [
    () => page.keyboard.press('End'),
    () => page.locator('.lanes').click({ position: { x: (lanes?.width ?? 0) - 40, y: 40 } }),
    async () => {
      await showOptions(page)
      await page.getByRole('combobox', { name: 'Speed' }).selectOption('4')
      await page.getByRole('button', { name: 'Play' }).click()
      await page.getByRole('button', { name: 'Play' }).waitFor()
    },
  ]) {
    await page.evaluate('etcdsim.seek(0)')
    await act()
    reached.push(await cursorOf(page))
  }

  expect(reached).toEqual([questionFrame, questionFrame, questionFrame])
  const linked = await openPage(browser, '#s=stale-token&c=100000')
  expect(await linked.page.getByTestId('callout').textContent()).toMatch(/^Takeaway/)
})

test('takes a digit as the answer, and reaches the first choice with one Tab', async () => {
  const { page } = await openLesson('stale-token')
  const choices = page.locator('.choices button')
  await page.keyboard.press('End')

  await page.keyboard.press('2')
  expect(await choices.nth(1).getAttribute('aria-pressed')).toBe('true')
  for (const choice of await choices.allTextContents()) {
    await page.keyboard.press('Tab')
    expect(await page.locator(':focus').textContent()).toBe(choice)
  }
})
