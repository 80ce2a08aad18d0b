import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { findAxeViolations } from './axe.ts'
import { openPage, settled, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const press = (page: Page, name: string) => page.getByRole('button', { name }).click()
const textOf = async (page: Page) => (await page.locator('main').textContent()) ?? ''

async function areWorldsEqual(page: Page): Promise<boolean> {
  const [one, other] = await page.locator('.world').all()
  const read = async (world = one) =>
    [await world?.locator('.stage').innerHTML(), await world?.locator('> p').textContent()].join()
  return (await read(one)) === (await read(other))
}

test('two-worlds follows split-brain, looks the same as m4, and answers only after a choice', async () => {
  const { page, errors } = await openPage(browser, '#s=split-brain')
  await page.evaluate('etcdsim.seek(Infinity)')
  await page.locator('.controls .next').click()
  await page.locator('.world').first().waitFor()

  for (let step = 0; step < 6; step += 1) {
    await press(page, 'From outside')
    expect(await areWorldsEqual(page)).toBe(step === 0)
    await press(page, 'As m4')
    expect(await areWorldsEqual(page)).toBe(true)
    // The header's hidden clock follows the brand, as in "etcdsim5.138 s".
    expect(await textOf(page)).not.toMatch(/(?<!etcdsi)m5|owner|Takeaway|split-brain/)
    await page.keyboard.press(step < 4 ? 'ArrowRight' : 'End')
  }
  expect(await textOf(page)).toContain('What should m4 do then?')

  await press(page, 'Bootstrap a new cluster')
  expect(await page.locator('.machine.leader .name').allTextContents()).toEqual(['m4', 'm1', 'm4'])
  expect(await textOf(page)).toMatch(/\/owner is "old".*\/owner is "new"/s)
  expect(await page.locator('.bracket').count()).toBe(2)
  await press(page, 'Exit and try again')
  expect(await page.locator('.machine.leader .name').allTextContents()).toEqual(['m1'])
  await press(page, 'Next step')
  expect(await textOf(page)).toContain('Takeaway')
  await press(page, 'Next lesson')
  await page.waitForURL(/s=ttl-expiry/)
  expect(errors).toEqual([])
})

test.each([
  ['light', { width: 1280, height: 720 }],
  ['dark', { width: 390, height: 844 }],
] as const)(
  'two-worlds is accessible and fits the window: %s, %o',
  async (colorScheme, viewport) => {
    const { page } = await openPage(browser, '#s=two-worlds&c=6', { colorScheme, viewport })
    await page.getByRole('button', { name: 'Exit and try again' }).waitFor()
    expect(await findAxeViolations(page)).toEqual([])
    await press(page, 'Bootstrap a new cluster')
    expect(await findAxeViolations(page)).toEqual([])

    const size =
      "['Width', 'Height'].map((side) => document.querySelector('main')['scroll' + side])"
    expect(await page.evaluate(size)).toEqual([viewport.width, viewport.height])

    await press(page, 'Next step')
    // A trial click fails if another element covers the button.
    await page.getByRole('button', { name: 'Exit and try again' }).click({ trial: true })
    expect(await page.evaluate(size)).toEqual([viewport.width, viewport.height])
  },
)

/** Page script: the time and the visible content of every frame. */
const FRAMES = `(async () => {
  const html = (selector) => document.querySelector(selector).innerHTML
  const shown = []
  for (const [at, { t }] of etcdsim.currentRun.value.playback.frames.entries()) {
    etcdsim.seek(at)
    await new Promise(requestAnimationFrame)
    const parts = ['.stage', '.steps', '.lanes svg', '.caption-bar'].map(html)
    shown.push({ t, parts: [...parts, document.querySelector('.dock').textContent] })
  }
  return shown
})()`

async function viewAsM4(scenario: string) {
  const { page } = await openPage(browser, `#s=${scenario}`)
  const offer = page.getByRole('button', { name: 'View as m4' })
  expect(await offer.count()).toBe(0)
  for (let step = 0; step < 12 && (await offer.count()) === 0; step += 1)
    await page.keyboard.press('ArrowRight')
  await offer.click()
  await settled(page)
  await page.getByRole('tab', { name: 'Messages' }).click()
  return { page, frames: await page.evaluate<{ t: number; parts: string[] }[]>(FRAMES) }
}

test('stale-token and split-brain look the same as m4, until m4 bootstraps', async () => {
  const [dead, partitioned] = [await viewAsM4('stale-token'), await viewAsM4('split-brain')]
  const [same, other] = [dead, partitioned].map(({ frames }) =>
    frames.filter(({ t }) => t < 77_000_000),
  )

  expect(same?.length).toBeGreaterThan(25)
  expect(other).toEqual(same)
  expect(JSON.stringify(other)).not.toContain('m5')
  expect(partitioned.frames.at(-1)?.parts[0]).toContain('m5, follower')

  const { page } = partitioned
  expect(await page.getByRole('tab').allTextContents()).toEqual(['Journal', 'Messages', 'Registry'])
  await page.getByTestId('m1').click()
  expect(await page.getByRole('tabpanel').textContent()).toBe(
    'm4 cannot read the journal of another machine.',
  )
})
