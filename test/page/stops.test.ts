import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { goToStep, openPage, showOptions, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const [LAPTOP, PHONE] = [
  { width: 1280, height: 720 },
  { width: 390, height: 844 },
]

test.each([
  ['new-cluster-v3-discovery', 3, /a client writes.*timeout/, PHONE],
  ['add-a-member', 8, 'quorum 3 of 4', PHONE],
  ['first-election', 3, 'request vote', LAPTOP],
  ['one-write', 6, 'proposal', LAPTOP],
  ['one-write', 3, /uncommitted.*append/, PHONE],
  ['reboot-leader', 1, 'heartbeat', PHONE],
  ['reboot-leader', 4, 'pre-vote granted', LAPTOP],
  ['stale-log', 6, 'pre-vote rejected', LAPTOP],
  ['leader-partition', 5, /m1leaderterm 2.*m2leaderterm 3/, LAPTOP],
  ['leader-partition&w=raft', 5, 'vote granted', LAPTOP],
  ['split-brain', 3, /^(?!.*bug).*exited/, PHONE],
  ['split-brain', 4, 'bug: assume-dead-means-new', PHONE],
  ['stale-token', 1, /^(?!.*entry).*follower/, LAPTOP],
  ['stale-token', 4, '_state exists', PHONE],
  ['split-brain', 5, /^(?!.*timeout).*two clusters/, PHONE],
  ['split-brain', 7, /owner: old.*OK.*owner: new.*OK/, LAPTOP],
  ['new-cluster-v2-discovery', 2, 'size 3', LAPTOP],
  ['new-cluster-v3-discovery', 2, 'size 3', PHONE],
])('%s stops in step %i on a picture with "%s"', async (name, step, text, viewport) => {
  const { page } = await openPage(browser, `#s=${name}`, { viewport })
  await goToStep(page, step)
  expect(await page.locator('.stage').textContent()).toMatch(text)
  await page.context().close()
})

/** The most labels that the stage may have at a stop. */
const MAX_LABELS = 17

/**
 * Page script that lists the stops with too many labels and, for every stop, the labels that are below
 * 14 px on the screen or outside the stage.
 */
const POOR_LABELS = `(async () => {
  const found = []
  for (const { last } of etcdsim.currentRun.value.playback.stops) {
    etcdsim.seek(last)
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame)
    const stage = document.querySelector('.stage').getBoundingClientRect()
    const texts = document.querySelectorAll('.stage text')
    if (texts.length > ${MAX_LABELS}) found.push(texts.length + ' labels in frame ' + last)
    for (const text of texts) {
      const { right, bottom } = text.getBoundingClientRect()
      const { a, b } = text.getScreenCTM()
      const isSmall = parseFloat(getComputedStyle(text).fontSize) * Math.hypot(a, b) < 14
      if (isSmall || right > stage.right || bottom > stage.bottom) found.push(text.textContent)
    }
  }
  return found
})()`

test.each(COURSE.filter((name) => name !== TWO_WORLDS.name))(
  'every label of %s can be read on a projector',
  async (name) => {
    const { page } = await openPage(browser, `#s=${name}`, { viewport: LAPTOP })
    expect(await page.evaluate(POOR_LABELS)).toEqual([])
    expect(await page.title()).toMatch(/.+ \| etcdsim$/)
    await page.context().close()
  },
)

test('marks an injected bug in the Raft view, but not in the view of a machine', async () => {
  const { page } = await openPage(browser, '#s=split-brain&w=raft', { viewport: LAPTOP })
  await goToStep(page, 4)
  expect(await page.locator('.stage').textContent()).toContain('bug: assume-dead-means-new')

  await showOptions(page)
  await page.getByRole('combobox', { name: 'View as' }).selectOption('m4')
  await page.locator('.registry-card').waitFor()
  expect(await page.locator('.stage').textContent()).not.toContain('bug')
  await page.context().close()
})

/** Page script that lists the texts of the stage that an arrow or its head passes through. */
const CROSSED_TEXTS = `[...document.querySelectorAll('.stage text')].filter((text) => {
  const { left, right, top, bottom } = text.getBoundingClientRect()
  // A message's own line passes behind its label.
  const arrows = text.matches('.on-now, .aside') ? '.tip' : '.path, .tip'
  return [...document.querySelectorAll('.stage :is(' + arrows + ')')].some((path) =>
    Array.from({ length: path.getTotalLength() }, (_, at) =>
      path.getPointAtLength(at).matrixTransform(path.getScreenCTM()),
    ).some(({ x, y }) => left < x && x < right && top < y && y < bottom),
  )
}).map((text) => text.textContent)`

test.each([
  ['split-brain', 7, PHONE],
  ['split-brain', 7, LAPTOP],
  ['one-write', 5, PHONE],
  ['add-a-member', 6, PHONE],
])('no arrow crosses a text in %s, step %i', async (name, step, viewport) => {
  const { page } = await openPage(browser, `#s=${name}`, { viewport })
  await goToStep(page, step)
  expect(await page.evaluate(CROSSED_TEXTS)).toEqual([])
  await page.context().close()
})
