import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { goToEnd, goToStep, openPage, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

test('previews, injects, compares and undoes a fault', async () => {
  const { page, errors } = await openPage(browser)
  await goToEnd(page)
  const baseline = await shownRun(page)
  const m1 = page.getByTestId('m1')

  await page.keyboard.press('b')
  await page.getByRole('button', { name: 'Other faults' }).click()
  await page.getByRole('button', { name: 'm1 loses power' }).hover()
  expect(await m1.getAttribute('aria-description')).toContain('no power')

  await page.getByRole('button', { name: 'm1 loses power' }).click()
  await settled(page)
  expect(await page.getByTestId('caption').textContent()).toBe('m1 loses power.')
  const winner = await page.evaluate<string>(
    "etcdsim.currentRun.value.playback.frames.at(-1).actors.m2.state === 'leader' ? 'm2' : 'm3'",
  )
  await goToEnd(page)
  expect(await page.getByTestId('callout').textContent()).toMatch(
    new RegExp(`^What changedAt the end, ${winner} leads m.\\. In the original run, m1 leads`),
  )

  await page.getByRole('tab', { name: 'Compare' }).click()
  expect(await page.getByRole('tabpanel').textContent()).toMatch(/^At the end, /)
  expect(await page.locator('.compare tr', { hasText: 'm1' }).textContent()).toBe('m1leaderoff')

  await page.getByRole('button', { name: 'Undo' }).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(baseline.fingerprint)
  expect(errors).toEqual([])
})

test('removes a crashed machine from the discovery registry after its 7-day TTL', async () => {
  const { page } = await openPage(browser)
  await goToEnd(page)
  const press = async (fault: string): Promise<void> => {
    await page.getByRole('button', { name: fault }).click()
    await settled(page)
  }

  await page.keyboard.press('b')
  await page.getByRole('button', { name: 'Other faults' }).click()
  await press('m1 loses power')
  await page.keyboard.press('b')
  await press('7 days pass')
  await page.keyboard.press('ArrowRight')
  await page.getByRole('tab', { name: 'Registry' }).click()

  expect(await page.getByTestId('state').textContent()).toContain('"value": "started"')
  expect(await page.getByTestId('registry').textContent()).not.toContain('10.10.10.1:')
})

test("ends a lesson's what-if with the reason that its author gives", async () => {
  const { page, errors } = await openPage(browser, '#s=stale-token')
  await goToStep(page, 6)
  await page.getByRole('button', { name: 'Inject a fault' }).click()
  await page.getByRole('button', { name: 'm1 boots before m4', exact: true }).click()
  await settled(page)
  await goToEnd(page)

  expect(await page.locator('.callout .answer').allTextContents()).toEqual([
    'm4 still cannot join: m1 is one of three, and a join needs a quorum.',
  ])
  expect(errors).toEqual([])
})

test("names a lesson's what-if by its label, and not by the aliases in its step", async () => {
  const { page } = await openPage(browser, '#s=one-write&steps=[{"at":"9.5s","crash":"others"}]')

  await page.getByRole('button', { name: /^Undo: Both followers/ }).waitFor()
  expect(await page.locator('.chip').textContent()).not.toContain('others')
})

test('reports a user-data error with its line number and boots with the corrected file', async () => {
  const { page } = await openPage(browser)
  await page.getByRole('tab', { name: 'Config' }).click()
  const text = page.getByRole('textbox')
  const good = await text.inputValue()

  await text.fill(good.replace('  units:', '   units:'))
  await page.getByTestId('issues').getByRole('button').first().waitFor()
  expect(await page.getByTestId('issues').textContent()).toContain('Line 10')

  await text.fill(good.replace('fleet.service', 'docker.service'))
  await page.getByTestId('issues').getByRole('button').first().waitFor({ state: 'detached' })
  await page.getByRole('button', { name: 'Boot with this config' }).click()
  await settled(page)
  expect(await text.inputValue()).toContain('docker.service')
})
