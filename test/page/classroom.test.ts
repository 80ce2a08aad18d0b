// Lessons on a projector and on phones, with our texts and with a teacher's long ones.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { LESSONS } from '../../src/harness/scenario/lessons.ts'
import {
  FOCUSED,
  goToEnd,
  goToStep,
  openPage,
  settled,
  showMoreFaults,
  shownRun,
  startBrowser,
} from './browser.ts'
import { saveLesson } from './saved-lesson.ts'

const SIZES = [
  { width: 1280, height: 720 },
  { width: 390, height: 720 },
  { width: 320, height: 568 },
]

let browser: Browser
let longLesson: string
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))

beforeAll(async () => {
  browser = await startBrowser()
  longLesson = saveLesson(folder, 'long', 'long-texts')
})
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

/**
 * Page script: what a reader could not press or read. A control must be on the screen and on top.
 * A text must fit its box, and be on the screen once the area around it has scrolled.
 */
const PROBLEMS = `(() => {
  const isShown = (one) => one.checkVisibility({ visibilityProperty: true }) && one.textContent !== ''
  const all = (selector) => [...document.querySelectorAll(selector)].filter(isShown)
  const isOnTop = (one, x, y) => one.contains(document.elementFromPoint(x, y))
  const hidden = all('.controls button').filter((one) => {
    const { left, top, width, height } = one.getBoundingClientRect()
    const [x, y] = [left + width / 2, top + height / 2]
    return ![[left + 4, y], [left + width - 4, y], [x, top + 1], [x, top + height - 1]].every((at) => isOnTop(one, ...at))
  })
  const cut = all('.controls > button, .title span, .chip span, .caption-bar > div:first-child :is(p, button, span), .world > :is(h2, p)').filter((one) => {
    const scrolls = getComputedStyle(one).overflowY === 'auto'
    if (one.scrollWidth > one.clientWidth + 1 || (!scrolls && one.scrollHeight > one.clientHeight + 3)) return true
    const area = one.closest('.caption-bar > div, .worlds, .chips, .title')
    return ['start', 'end'].some((edge) => {
      const { scrollLeft, scrollTop } = area ?? {}
      if (area !== null && getComputedStyle(area).overflowY === 'auto') {
        const [own, outer] = [one.getBoundingClientRect(), area.getBoundingClientRect()]
        area.scrollTop += edge === 'start' ? own.top - outer.top : own.bottom - outer.bottom
        if (area.matches('.chips')) area.scrollLeft += own.left - outer.left
      }
      const { left, right, top, bottom } = one.getBoundingClientRect()
      const isVisible = left >= 0 && right <= innerWidth && isOnTop(one, (left + right) / 2, edge === 'start' ? top + 4 : bottom - 4)
      area?.scrollTo(scrollLeft, scrollTop)
      return !isVisible
    })
  })
  return [...hidden, ...cut].map((one) => one.textContent.slice(0, 60))
})()`

/** Page script: plays a lesson with its own buttons, tries each answer, and returns the problems. */
const PLAY = `(async () => {
  const problems = []
  const look = async () => {
    await new Promise((resolve) => setTimeout(resolve))
    problems.push(...${PROBLEMS})
  }
  const { cursor, currentRun, seek } = etcdsim
  for (seek(0); ; document.querySelector('.next').click()) {
    await look()
    if (cursor.value === currentRun.value.playback.frames.length - 1) return problems
    for (const choice of document.querySelectorAll('[data-choices] button')) {
      choice.click()
      await look()
    }
  }
})()`

const BUILT_IN = LESSONS.flatMap(({ scenarios }) => scenarios)

test.each([...BUILT_IN, 'long texts'])('%s can be read and played at every size', async (name) => {
  const { page, errors } = await openPage(
    browser,
    BUILT_IN.includes(name) ? `#s=${name}` : longLesson,
  )
  for (const size of SIZES) {
    await page.setViewportSize(size)
    expect.soft(await page.evaluate(PLAY), `${size.width} px`).toEqual([])
  }
  expect(errors).toEqual([])
  await page.close()
})

const press = (page: Page, name: string | RegExp) => page.getByRole('button', { name }).click()

test('keeps an answer after a cancelled fault, a step back and a reload, and shows no verdict', async () => {
  const { page } = await openPage(browser, longLesson)
  expect(await page.getByTestId('caption').textContent()).toMatch(/^Who leads when m\d dies/)
  await page.keyboard.press('End')
  await press(page, /^They wait/)

  for (const leave of [
    () => press(page, 'Inject a fault').then(() => press(page, 'Cancel')),
    () => press(page, 'Previous step').then(() => page.keyboard.press('End')),
    () =>
      page
        .reload()
        .then(() => settled(page))
        .then(() => page.keyboard.press('End')),
  ]) {
    await leave()
    expect(await page.getByTestId('reason').textContent()).toMatch(/^✗ Wrong/)
  }
  await goToEnd(page)
  expect(await page.getByTestId('callout').textContent()).toMatch(/does not need m\d\./)
  expect(await page.getByTestId('verdict').count()).toBe(0)
})

test.each(SIZES)(
  "a what-if's chip keeps its label beside a fault at $width px",
  async (viewport) => {
    const { page } = await openPage(browser, longLesson, { viewport })
    await goToStep(page, 2)
    await press(page, /^an operator lists/)
    await settled(page)
    expect(await page.evaluate(FOCUSED)).not.toContain('Inject')

    await goToEnd(page)
    await press(page, 'Inject a fault')
    expect(await page.evaluate(PROBLEMS)).toEqual([])
    await showMoreFaults(page)
    await page.getByRole('button', { name: 'm3 loses power', exact: true }).last().click()
    await settled(page)

    expect(await page.locator('.chip').first().textContent()).toMatch(/^an operator lists/)
    expect(await page.evaluate(PROBLEMS)).toEqual([])
  },
)

test('opening the fault menu with the keyboard pauses, and takes the focus', async () => {
  const { page } = await openPage(browser, '#s=new-cluster', { reducedMotion: 'no-preference' })
  await page.keyboard.press(' ')
  await page.locator('main.playing').waitFor()
  await page.keyboard.press('b')
  const { cursor } = await shownRun(page)

  expect(await page.locator('main.playing').count()).toBe(0)
  await page.keyboard.press('Tab')
  expect(await page.locator('.choosing-fault .faults :focus').count()).toBe(1)
  expect((await shownRun(page)).cursor).toBe(cursor)
})
