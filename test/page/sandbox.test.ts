import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { findAxeViolations } from './axe.ts'
import { actOn, FOCUSED, goToEnd, openPage, settled, showOptions, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())))
afterAll(() => browser.close())

const [LAPTOP, PHONE] = [
  { width: 1280, height: 720 },
  { width: 390, height: 844 },
]

const leaderOf = async (page: Page): Promise<string> =>
  (await page.locator('.machine.leader').getAttribute('data-testid')) ?? ''

test.each([
  [3, 'picture', LAPTOP],
  [5, 'picture', LAPTOP],
  [5, 'raft', PHONE],
])('shows a lost write and a failover of %i machines in the %s', async (size, view, viewport) => {
  const { page, errors } = await openPage(browser, `#s=sandbox:3.6:${size}`, { viewport })
  const first = await leaderOf(page)
  const log = page.locator(`.${view}`).getByRole('group', { name: `Log of ${first}` })

  await actOn(page, first, 'Isolate and write at once')
  expect(await log.locator('.uncommitted').textContent()).toContain('blue')
  await actOn(page, first, 'Heal the network')
  expect(await log.locator('.expired').textContent()).toBe('blue')

  const second = await leaderOf(page)
  await actOn(page, second, 'Crash')
  expect([first, await leaderOf(page)]).not.toContain(second)
  expect(errors).toEqual([])
})

test.each([
  ['light', LAPTOP],
  ['dark', PHONE],
] as const)(
  'opens an accessible menu and inspector by touch: %s, %o',
  async (colorScheme, viewport) => {
    const { page } = await openPage(browser, '#s=sandbox', {
      colorScheme,
      viewport,
      hasTouch: true,
    })
    const menu = page.getByRole('dialog', { name: 'm3' })
    expect(await page.locator('.controls select').count()).toBe(0)
    await showOptions(page)

    for (const name of ['m1', 'm1', 'm3'])
      await page
        .getByTestId(name)
        .locator('.box')
        .tap({ position: { x: 44, y: 8 } })
    const { x = -1, width = 0 } = (await menu.boundingBox()) ?? {}
    expect([x >= 0, x + width <= viewport.width]).toEqual([true, true])
    expect(await findAxeViolations(page)).toEqual([])
    await page.keyboard.press('Escape')
    await menu.waitFor({ state: 'detached' })
    expect(await page.evaluate(FOCUSED)).toMatch(/^m3/)

    await actOn(page, 'm3', 'Inspect')
    await page.getByRole('row', { name: 'quorum 2 of 3' }).waitFor()
    expect(await findAxeViolations(page)).toEqual([])
  },
)

const withSteps = (name: string, ...steps: object[]) => `#s=${name}&steps=${JSON.stringify(steps)}`

test('counts the votes of an election among the voters of that time', async () => {
  for (const [address, votes] of [
    ['#s=sandbox:0.4:3:discovery', []],
    [withSteps('sandbox', { at: '15s', join: 'm4' }), ['won with 2 votes']],
  ] as const) {
    const { page } = await openPage(browser, address)
    await goToEnd(page)
    await page.locator('.picture .leader').waitFor()
    expect(await page.getByText('won with').allTextContents()).toEqual(votes)
  }
})

test('waits for a member whose connection is slow to recover', async () => {
  const steps = [
    { at: '15s', isolate: 'm2' },
    { at: '45s', put: { key: 'color', value: 'pink', from: 'm2' } },
    { at: '75s', heal: true },
  ]
  const { page } = await openPage(browser, withSteps('sandbox:3.6:3:discovery', ...steps))
  const log = page.getByRole('group', { name: 'Log of m2' })
  await goToEnd(page)
  expect(await log.textContent()).not.toContain('no-op')
  await page.getByRole('button', { name: 'Wait 30 s' }).click()
  await settled(page)
  expect(await log.textContent()).toContain('no-op')
})

test.each([LAPTOP, PHONE])('keeps three machines still and in view: %o', async (viewport) => {
  const { page } = await openPage(browser, '#s=sandbox', { viewport })
  const box = page.getByTestId('m1').locator('.box')
  const before = await box.boundingBox()
  for (let puts = 0; puts < 3; puts += 1) {
    if (viewport === PHONE) await page.getByRole('button', { name: 'Tap a machine' }).click()
    await page.getByRole('button', { name: 'Put', exact: true }).click()
    await settled(page)
    expect(await box.boundingBox()).toEqual(before)
    expect(await page.locator('.dock').isVisible()).toBe(viewport === LAPTOP)
  }
})
