import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { goToEnd, goToStep, openPage, settled, startBrowser } from './browser.ts'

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
        const status = await page.getByTestId(machine).getAttribute('aria-label')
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
