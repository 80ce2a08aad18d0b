import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { goToEnd, goToStep, openPage, settled, shownRun, startBrowser } from './browser.ts'
import { saveLesson } from './saved-lesson.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))
let browser: Browser
let lesson: string

beforeAll(async () => {
  browser = await startBrowser()
  lesson = saveLesson(folder)
})
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())))
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

async function press(page: Page, ...names: readonly (string | RegExp)[]): Promise<void> {
  for (const name of names) {
    await page.getByRole('button', { name }).first().click()
    await settled(page)
  }
}

async function goToQuestion(page: Page): Promise<void> {
  await page.keyboard.press('End')
  await page.getByRole('button', { name: 'Find out' }).waitFor()
}

test.each([
  [2, 'Read it back at once', 'the read returns it'],
  [2, 'Both followers lose power first', 'the write times out'],
  [3, 'Read from the dead leader', 'the read fails'],
])('a saved lesson plays the what-if of step %i, %s, and returns', async (step, label, text) => {
  const { page, errors } = await openPage(browser, lesson)
  await goToStep(page, step)
  const left = await shownRun(page)

  for (const wayBack of ['Back to lesson', `Undo: ${label}`]) {
    await press(page, label)
    await page.keyboard.press('End')
    expect(await page.getByTestId('callout').textContent()).toContain(text)
    expect(await page.getByTestId('verdict').count()).toBe(0)
    await press(page, wayBack)
    expect(await shownRun(page)).toEqual(left)
  }
  expect(errors).toEqual([])
})

test('every way back from a fault leads to the question or the takeaway that was left', async () => {
  const { page, errors } = await openPage(browser, lesson)

  for (const go of [goToQuestion, goToEnd]) {
    await go(page)
    const left = await shownRun(page)
    for (const wayBack of ['Back to lesson', /^Undo: /]) {
      await press(page, 'Inject a fault', 'Other faults', /^m\d (is partitioned|loses power)$/)
      await page.reload()
      await settled(page)
      await goToEnd(page)
      expect(await page.getByTestId('report-rows').count()).toBe(0)
      await press(page, wayBack)
      expect(await shownRun(page)).toEqual(left)
    }
  }
  expect(errors).toEqual([])
})

test('a lesson named like a built-in one does not take its place', async () => {
  const { page } = await openPage(browser, saveLesson(folder, 'split-brain'))
  await goToEnd(page)

  expect(await page.locator('.title').textContent()).toBe('LessonsThe leader loses power')
  await press(page, 'All lessons')
  await page.locator('[data-scenario="split-brain"]').click()
  await settled(page)
  expect(await page.locator('.title').textContent()).toMatch(/^Lessons \(\d+ of/)
})

test('a double click stops at a question, and the right arrow opens the next lesson', async () => {
  const { page } = await openPage(browser)
  await goToQuestion(page)
  const question = await shownRun(page)
  await page.keyboard.press('ArrowLeft')

  await page.getByRole('button', { name: 'Next step' }).dblclick({ delay: 30 })
  expect(await shownRun(page)).toEqual(question)
  await goToEnd(page)
  await page.keyboard.press('ArrowRight')
  await page.waitForURL(/s=stale-token/)
})

test.each([
  { width: 375, height: 553 },
  { width: 844, height: 390 },
])('a question leaves room for the picture in a window of %o', async (viewport) => {
  for (const address of [lesson, '#s=split-brain']) {
    const { page } = await openPage(browser, address, { viewport })
    await goToQuestion(page)

    expect((await page.locator('.stage').boundingBox())?.height).toBeGreaterThanOrEqual(200)
    await page.locator('.choices button').last().click()
    await page.getByRole('button', { name: 'Find out' }).click()
    expect(await page.evaluate('scrollY')).toBe(0)
  }
})

test('a link has the choice of two-worlds, and is copied without navigator.clipboard', async () => {
  const permissions = ['clipboard-read']
  const { page, errors } = await openPage(browser, '#s=two-worlds&c=6', { permissions })
  await page.evaluate(
    'window.clipboard = navigator.clipboard; delete Navigator.prototype.clipboard',
  )

  await press(page, 'Exit and try again', 'Copy link')

  const other = await openPage(browser, String(await page.evaluate('clipboard.readText()')))
  expect(await other.page.locator('.faults [aria-pressed=true]').textContent()).toBe(
    'Exit and try again',
  )
  expect(errors).toEqual([])
})
