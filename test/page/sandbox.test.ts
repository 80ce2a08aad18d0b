import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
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
    const { page } = await openPage(browser, '#s=sandbox:3.6:3:discovery', {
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
    ['#s=sandbox:0.4:3', []],
    [withSteps('sandbox:3.6:3', { at: '15s', join: 'm4' }), ['won with 2 votes']],
  ] as const) {
    const { page } = await openPage(browser, address)
    await goToEnd(page)
    await page.locator('.picture .leader').waitFor()
    expect(await page.getByText('won with').allTextContents()).toEqual(votes)
  }
})

const captionOf = (page: Page) => page.getByTestId('caption').textContent()

const statusOf = async (page: Page, name: string) =>
  (await page.getByTestId(name).getAttribute('aria-description'))?.split(', ').at(-1)

/** Opens the sandbox as a student does, from the lesson with which the page opens or from another. */
async function openFromLesson(address = '', options = {}): Promise<Page> {
  const { page } = await openPage(browser, address, { viewport: LAPTOP, ...options })
  await page.locator('.title button').click()
  await page.getByRole('button', { name: 'New sandbox' }).click()
  await settled(page)
  return page
}

const bootWaiting = async (page: Page): Promise<void> => {
  await page.getByRole('button', { name: 'Boot m4' }).click()
  await settled(page)
}

describe('the frame at rest shows', () => {
  test('a fourth machine that joins, and a fifth that waits', async () => {
    const page = await openFromLesson()
    await bootWaiting(page)

    expect([await statusOf(page, 'm4'), await statusOf(page, 'm5')]).toEqual([
      'follower',
      'not booted',
    ])
    expect(await page.getByTestId('discovery').textContent()).toContain('10.10.10.4')
    expect(await captionOf(page)).toContain('m4 joins the cluster')
  })

  test('a fourth machine that becomes a proxy', async () => {
    const page = await openFromLesson('#s=new-cluster-v2-discovery')
    await bootWaiting(page)

    expect(await statusOf(page, 'm4')).toBe('proxy')
    expect(await captionOf(page)).toContain('cluster is full. m4 becomes a proxy.')
  })

  test('a stale token', async () => {
    const page = await openFromLesson()
    for (const name of ['m1', 'm2', 'm3']) await actOn(page, name, 'Crash')
    await bootWaiting(page)

    expect(await statusOf(page, 'm4')).toBe('etcd exited')
    expect(await page.getByTestId('discovery').textContent()).toMatch(/_state.*10\.10\.10\.1/)
    expect(await captionOf(page)).toMatch(/m4 fails discovery.* m4 keeps trying to start\.$/)
  })

  test('an expired registration, beside the cluster that still runs', async () => {
    const page = await openFromLesson()
    await actOn(page, 'm3', 'Crash')
    await actOn(page, 'discovery', 'Let 7 days pass')

    expect(await page.locator('.picture .row .expired').allTextContents()).toEqual(['10.10.10.3'])
    expect(await captionOf(page)).toContain('10.10.10.3 expires')
    expect(await page.locator('.outline text').allTextContents()).toEqual(['cluster'])
  })

  test('a split brain', async () => {
    const page = await openFromLesson()
    await actOn(page, 'discovery', 'Lose its data')
    expect(await captionOf(page)).toContain('and its data')
    await bootWaiting(page)

    expect(await page.locator('.outline text').allTextContents()).toEqual([
      'cluster 1',
      'cluster 2',
    ])
    expect(await captionOf(page)).toContain('2 clusters')
    expect(await findAxeViolations(page)).toEqual([])
  })

  test.each(['#s=new-cluster', '#s=one-write'])('a follower that catches up: %s', async (from) => {
    const page = await openFromLesson(from)
    const logs = () => page.getByRole('group', { name: /^Log of/ }).allTextContents()
    await actOn(page, 'm1', 'Isolate')
    await actOn(page, 'm2', 'Write color: blue')
    expect((await logs()).map((log) => log.includes('blue'))).toEqual([false, true, true])
    await actOn(page, 'm1', 'Heal the network')

    expect((await logs()).map((log) => log.includes('blue'))).toEqual([true, true, true])
    expect(await captionOf(page)).toMatch(/^The partition of m1 heals\..* m1 has caught up/)
  })

  test('a service without power, and a machine that is cut off before it boots', async () => {
    const page = await openFromLesson()
    await actOn(page, 'm4', 'Cut off from its peers')
    await bootWaiting(page)
    await actOn(page, 'discovery', 'Crash')

    expect(await page.getByTestId('discovery').textContent()).toMatch(/no power.*10\.10\.10\.4/)
    expect(await captionOf(page)).toMatch(
      /^The discovery service loses power\..* m4 keeps trying to start\.$/,
    )
  })
})

test('keeps a click that comes while the previous action is loading', async () => {
  const page = await openFromLesson()
  await page.evaluate(`{
    const buttons = [...document.querySelectorAll('.sandbox button')]
    for (const label of ['Boot m4', 'Put']) buttons.find((one) => one.textContent === label).click()
  }`)

  await page.locator('.sandbox').getByText('put color blue').waitFor()
  expect(await page.getByRole('group', { name: 'Log of m4' }).textContent()).toContain('blue')
})

test('opens the menu of a service without power from any point of the registry', async () => {
  const page = await openFromLesson()
  await actOn(page, 'discovery', 'Crash')
  const {
    x = 0,
    y = 0,
    width = 0,
    height = 0,
  } = (await page.locator('.registry-card').boundingBox()) ?? {}

  await page.mouse.click(x + width - 20, y + height - 20)

  await page.getByRole('dialog').getByRole('button', { name: 'Boot' }).waitFor()
})

test('plays the election after a crash of the leader, in the same picture', async () => {
  const page = await openFromLesson('#s=one-write', { reducedMotion: 'no-preference' })
  await page.evaluate(`{
    window.seen = new Set()
    new MutationObserver(() => seen.add(document.querySelector('.picture')?.ariaLabel))
      .observe(document.querySelector('.stage'), { subtree: true, attributes: true })
  }`)
  await actOn(page, await leaderOf(page), 'Crash')
  await page.getByRole('button', { name: 'Wait 30 s' }).waitFor()
  const seen = await page.evaluate<string[]>('[...seen]')

  expect(seen).not.toContain(undefined)
  expect(seen.join()).toMatch(/candidate.*leader/)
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
  expect(await captionOf(page)).toContain('m2 has yet to catch up')
  for (let waits = 0; waits < 2; waits += 1) {
    await page.getByRole('button', { name: 'Wait 30 s' }).click()
    await settled(page)
  }
  expect(await log.textContent()).toContain('no-op')
  expect(await captionOf(page)).toBe('30 s pass. m2 has caught up.')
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
