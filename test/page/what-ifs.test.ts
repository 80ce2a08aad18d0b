import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { goToStep, openPage, settled, startBrowser } from './browser.ts'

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
    }
    expect(errors).toEqual([])
    await page.context().close()
  },
)
