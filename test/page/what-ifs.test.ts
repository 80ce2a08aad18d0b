import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import {
  goToEnd,
  goToStep,
  type OpenedPage,
  openPage,
  settled,
  shownRun,
  startBrowser,
} from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const STOPS = 'etcdsim.currentRun.value.playback.stops'

test.each(COURSE.filter((name) => name !== TWO_WORLDS.name))(
  'each what-if of %s is in view, and opens on the frame that its caption describes',
  async (name) => {
    const viewport = { width: 1280, height: 720 }
    const { page, errors } = await openPage(browser, `#s=${name}`, { viewport })
    const offers = await page.evaluate<[number, string][]>(
      `${STOPS}.flatMap(({ whatIfs }, index) => whatIfs.map(({ label }) => [index + 1, label]))`,
    )
    const measureStage = () => page.locator('.stage').boundingBox()
    const stage = await measureStage()
    expect(offers).not.toEqual([])

    for (const [position, [step, label]] of offers.entries()) {
      if (position > 0) await page.getByRole('button', { name: /^Undo/ }).click()
      await settled(page)
      await goToStep(page, step)
      expect(await measureStage(), label).toEqual(stage)
      await page.getByRole('button', { name: label, exact: true }).click()
      await settled(page)

      const caption = (await page.getByTestId('caption').textContent()) ?? ''
      const stop = `${STOPS}.find(({ last }) => last === etcdsim.cursor.value)`
      expect(await page.evaluate(`${stop}?.text`), label).toBe(caption)
      for (const [, machine = '', verb] of caption.matchAll(/(m\d) (loses power|is powered on)/g)) {
        const status = await page.getByTestId(machine).getAttribute('aria-description')
        expect(status?.includes('no power'), caption).toBe(verb === 'loses power')
      }
      const clauses = await page.evaluate<[number, string][]>(
        `${STOPS}.flatMap(({ last, clauses }, index) => last > etcdsim.cursor.value ? [[index + 1, clauses[0]?.text]] : [])`,
      )
      for (const [stop, words] of clauses) {
        await goToStep(page, stop)
        expect(await page.locator('.caption mark').textContent(), label).toContain(words)
        expect(await page.locator('[data-marked]').count(), words).toBeGreaterThan(0)
      }
    }
    expect(errors).toEqual([])
    await page.context().close()
  },
)

/**
 * Page script that takes each what-if once, and otherwise presses the main button until that would
 * leave the lesson. Returns the captions at which each what-if began and ended.
 */
const TAKE_EVERY_WHAT_IF = `(async () => {
  const find = (selector) => document.querySelector(selector)
  const [taken, left, returned] = [[], [], []]
  const isChanged = () => etcdsim.runSpec.value.steps.length > 0
  for (let presses = 0; presses < 100 && !/Next lesson/.test(find('.next').textContent); presses += 1) {
    const wasChanged = isChanged()
    const offer = [...document.querySelectorAll('.what-ifs button')].find((one) => !taken.includes(one.textContent))
    if (offer) {
      taken.push(offer.textContent)
      left.push(find('.caption').textContent)
    }
    const button = offer ?? find('.next')
    button.click()
    do await new Promise((resolve) => setTimeout(resolve, 10))
    while (etcdsim.isBusy.value)
    if (wasChanged && !isChanged()) returned.push(find('.caption').textContent)
  }
  return { taken, left, returned }
})()`

/** The lessons share a page, because starting the engine takes longer than a lesson. */
let course: OpenedPage | undefined

test.each(COURSE.filter((name) => name !== TWO_WORLDS.name))(
  'a student who takes every what-if of %s reaches its takeaway',
  async (name) => {
    course ??= await openPage(browser, '', { viewport: { width: 1280, height: 720 } })
    const { page, errors } = course
    await page.evaluate(`etcdsim.load({ scenarioName: '${name}', steps: [], edits: {} })`)
    const offered = await page.evaluate(
      `${STOPS}.flatMap(({ whatIfs }) => whatIfs.map(({ label }) => label))`,
    )

    const { taken, left, returned } =
      await page.evaluate<Record<string, string[]>>(TAKE_EVERY_WHAT_IF)

    expect(await page.getByTestId('callout').textContent()).toMatch(/^Takeaway/)
    expect(taken).toEqual(offered)
    expect(returned).toEqual(left)
    expect(errors).toEqual([])
  },
)

async function press(page: Page, ...names: readonly (string | RegExp)[]): Promise<void> {
  for (const name of names) {
    await page.locator('.caption-bar').getByRole('button', { name }).first().click()
    await settled(page)
  }
}

test('a fault on top of a what-if leads back to the step that the student left, after a reload too', async () => {
  const { page } = await openPage(browser, '#s=split-brain')
  await goToStep(page, 4)
  const left = await shownRun(page)
  await press(page, 'Inject a fault', 'The partition heals early')
  await press(page, 'Inject a fault', 'Other faults', /loses power/)
  await page.waitForURL(/crash/)
  await page.reload()
  await settled(page)
  await goToEnd(page)
  await press(page, 'Back to lesson')

  expect(await shownRun(page)).toEqual(left)
  await page.context().close()
})

test.each([
  ['[{"at":"50s","heal":"split"}]', /^m4 boots/],
  ['[{"at":"55s","crash":"m4"}]', /we inject that bug/],
])('a link with only the steps %s has a way back', async (steps, caption) => {
  const { page } = await openPage(browser, `#s=split-brain&steps=${steps}`)
  await goToEnd(page)
  await press(page, 'Back to lesson')

  expect(await page.getByTestId('caption').textContent()).toMatch(caption)
  await page.context().close()
})

test('Page Down and Page Up move by one step', async () => {
  const { page } = await openPage(browser)
  for (const key of ['PageDown', 'PageDown', 'PageDown', 'PageUp']) await page.keyboard.press(key)

  expect(await page.getByTestId('caption').textContent()).toMatch(/^m1 starts first/)
  await page.context().close()
})

test('names each box of a cluster whose machines do not stand side by side', async () => {
  const steps = encodeURIComponent('[{"at":"100s","heal":"split"}]')
  const { page } = await openPage(browser, `#s=split-brain&steps=${steps}`, {
    viewport: { width: 1280, height: 720 },
  })
  await goToEnd(page)

  expect(await page.locator('.outline').allTextContents()).toEqual([
    'cluster 1',
    'cluster 1',
    'cluster 2',
  ])
  await page.context().close()
})

test("the browser's Back and Forward move between lessons", async () => {
  const { page } = await openPage(browser, '#s=new-cluster')
  const waitFor = (name: string | undefined) =>
    page.waitForFunction(
      `window.etcdsim?.runSpec.value.scenarioName === '${name}' && !etcdsim.isBusy.value`,
      null,
      { timeout: 20_000 },
    )
  const next = COURSE[COURSE.indexOf('new-cluster') + 1]
  await goToEnd(page)
  await page.getByRole('button', { name: 'Next lesson' }).click()
  await waitFor(next)

  await page.goBack()
  await waitFor('new-cluster')
  expect(await page.getByRole('button', { name: 'Next lesson' }).isVisible()).toBe(true)
  await page.goForward()
  await waitFor(next)
  await page.context().close()
})
