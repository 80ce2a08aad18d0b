import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { COURSE, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { goToStep, openPage, settled, showOptions, startBrowser } from './browser.ts'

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
  ['add-a-member', 8, 'needs 3 of 4', PHONE],
  ['first-election', 3, 'request vote', LAPTOP],
  ['one-write', 6, 'proposal', LAPTOP],
  ['one-write', 3, /uncommitted.*append/, PHONE],
  ['reboot-leader', 1, 'heartbeat', PHONE],
  ['reboot-leader', 4, 'request pre-vote: ignored', LAPTOP],
  ['reboot-leader', 5, 'pre-vote granted', LAPTOP],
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

/** Page script that describes the screen. `poor` lists the labels that are outside their stage or overlap. */
const READ_SCREEN = `(async () => {
  for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame)
  const all = (selector, root = document) => [...root.querySelectorAll(selector)]
  const boxOf = (element) => element.getBoundingClientRect()
  const overlap = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 2
  const texts = all('.stage text')
  const solids = all('.stage :is(.box, .pill, .cell, .row > rect, .operation > rect)')
  const isPoor = (one, _, others) => {
    const [box, stage] = [boxOf(one), boxOf(one.closest('.stage'))]
    const isOutside =
      box.left < stage.left || box.top < stage.top || box.right > stage.right || box.bottom > stage.bottom
    return isOutside || others.some((other) => other !== one && overlap(box, boxOf(other)))
  }
  return {
    caption: document.querySelector('.caption-bar').textContent,
    machines: all('.stage').flatMap((stage, world) => all('.machine', stage).map((machine) => {
      const { x, y, width } = boxOf(machine.querySelector('.box'))
      return [world + machine.querySelector('.name').textContent, [x, y, width].map(Math.round).join()]
    })),
    sizes: texts.map((text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a),
    poor: [...texts.filter(isPoor), ...solids.filter(isPoor)].map((one) => one.parentNode.textContent),
    highlights: all('.caption mark').length,
    marks: all('[data-marked]').filter((one) => boxOf(one).width > 0).map((one) => one.dataset.subject),
  }
})()`

/** Page script that goes through a lesson, answers its questions, and describes each screen. */
const READ_LESSON = `(async () => {
  etcdsim.seek(0)
  const screens = [await ${READ_SCREEN}]
  while (!screens.at(-1).caption.includes('Next lesson') && screens.length < 40) {
    const answers = '.choices:not(:has([aria-pressed=true])) button, .caption-bar:has(.next:disabled) .faults button'
    document.querySelector(answers + ', .next').click()
    screens.push(await ${READ_SCREEN})
  }
  return screens
})()`

interface Screen {
  caption: string
  machines: [name: string, box: string][]
  sizes: number[]
  poor: string[]
  highlights: number
  marks: string[]
}

test.each(COURSE)('%s keeps still, is legible and marks what it highlights', async (name) => {
  const { page } = await openPage(browser, `#s=${name}`, { viewport: LAPTOP })
  for (const viewport of [LAPTOP, PHONE]) {
    await page.setViewportSize(viewport)
    const screens = await page.evaluate<Screen[]>(READ_LESSON)
    const boxes = new Map<string, string>()
    for (const { caption, machines, sizes, poor, highlights, marks } of screens) {
      const where = `${viewport.width} px, ${caption.slice(0, 50)}`
      for (const [machine, box] of machines) {
        expect.soft(box, where).toBe(boxes.get(machine) ?? box)
        boxes.set(machine, box)
      }
      expect.soft(poor, where).toEqual([])
      expect.soft(Math.min(...sizes), where).toBeGreaterThanOrEqual(viewport === PHONE ? 10 : 14)
      // A mark may cover several things of one kind, such as "both writes".
      expect.soft(new Set(marks.map((one) => one.split(':')[0])).size, where).toBe(highlights)
      // split-brain draws the registry above five machines, each of which has two labels.
      const maxLabels = MAX_LABELS + (name === 'split-brain' ? 2 : 0)
      if (name !== TWO_WORLDS.name) expect.soft(sizes.length, where).toBeLessThanOrEqual(maxLabels)
    }
    expect(screens.at(-1)?.caption).toContain('Next lesson')
    expect(boxes.size).toBeGreaterThan(2)
  }
  expect(await page.title()).toMatch(/.+ \| etcdsim$/)
  await page.context().close()
})

test.each([
  ['stale-token', 4, 'The _state key already exists,', '_state: started'],
  ['new-cluster', 4, 'finds m1.', '10.10.10.1'],
  ['new-cluster', 7, 'm1 adds m3.', '4. joined'],
  ['stale-log', 6, 'It refuses,', '2. pre-vote rejected'],
])('%s, step %i, highlights "%s" and marks "%s"', async (name, step, words, thing) => {
  const { page } = await openPage(browser, `#s=${name}`, { viewport: LAPTOP })
  await goToStep(page, step)
  expect(await page.locator('[data-marked], .caption mark').allTextContents()).toEqual([
    thing,
    words,
  ])
  await page.context().close()
})

test('new-cluster marks the member list that has grown', async () => {
  const { page } = await openPage(browser, '#s=new-cluster', { viewport: LAPTOP })
  await goToStep(page, 5)
  expect((await page.evaluate<Screen>(READ_SCREEN)).marks).toEqual(['members:m1', 'members:m2'])
  await page.context().close()
})

test('split-brain keeps still in its what-if, which has no key before it is written', async () => {
  const { page } = await openPage(browser, '#s=split-brain', { viewport: LAPTOP })
  await goToStep(page, 2)
  const { machines } = await page.evaluate<Screen>(READ_SCREEN)
  await page.getByRole('button', { name: 'The partition heals early' }).click()
  await settled(page)
  expect((await page.evaluate<Screen>(READ_SCREEN)).machines).toEqual(machines)
  expect(await page.locator('.stage').textContent()).not.toContain('/owner')
  await page.context().close()
})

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
  const arrows = text.matches('.on-now, .label, .aside') ? '.tip' : '.path, .tip'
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
