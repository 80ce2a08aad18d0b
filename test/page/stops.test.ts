import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { goToStep, openPage, startBrowser } from './browser.ts'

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
  ['new-cluster-v3-discovery', 3, 'client: timeout', PHONE],
  ['add-a-member', 5, 'append rejected', LAPTOP],
  ['add-a-member', 8, 'quorum 3 of 4', PHONE],
  ['reboot-leader', 3, 'pre-vote ignored', LAPTOP],
  ['one-write', 5, 'proposal', LAPTOP],
  ['one-write', 3, 'append 9', LAPTOP],
  ['reboot-leader', 1, 'heartbeat', LAPTOP],
  ['reboot-leader', 3, 'prevote', PHONE],
  ['leader-partition', 4, 'vote granted', LAPTOP],
  ['leader-partition', 7, 'append ignored', LAPTOP],
  ['split-brain', 3, 'exited', PHONE],
  ['stale-token', 4, '_state exists', PHONE],
  ['split-brain', 5, /^(?!.*timeout).*two clusters/, PHONE],
  ['split-brain', 7, /owner: old.*OK.*owner: new.*OK/, LAPTOP],
  ['new-cluster-v2-discovery', 1, 'size 3', LAPTOP],
  ['new-cluster-v3-discovery', 1, 'size 3', PHONE],
])('%s stops in step %i on a picture with "%s"', async (name, step, text, viewport) => {
  const { page } = await openPage(browser, `#s=${name}`, { viewport })
  await goToStep(page, step)
  expect(await page.locator('.stage').textContent()).toMatch(text)
  await page.context().close()
})
