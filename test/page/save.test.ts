import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { runScenario } from '../../src/index.ts'
import {
  goToEnd,
  openPage,
  saveBy,
  settled,
  shownRun,
  showOptions,
  startBrowser,
} from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

async function type(page: Page, line: string): Promise<void> {
  await page.getByRole('combobox', { name: 'Command on' }).fill(line)
  await page.keyboard.press('Enter')
  await settled(page)
}

test('shows command responses in the journal and exports the run in every format', async () => {
  const { page, errors } = await openPage(browser)
  await goToEnd(page)

  await type(page, 'curl -L http://127.0.0.1:4001/v2/keys/color -XPUT -d value=blue')
  expect(await page.locator('.journal [aria-current=step]').textContent()).toContain('"blue"')
  await type(page, 'curl -L 127.0.0.1:4001/v2/keys/color -XPUT -d value=red')
  const lines = await page.locator('.journal button > span').allTextContents()
  expect(lines.slice(-4).map((line) => /^\$|blue|red/.exec(line)?.[0])).toEqual([
    '$',
    'blue',
    '$',
    'red',
  ])
  await type(page, 'make coffee')
  expect(await page.getByRole('alert').textContent()).toContain('Unknown command "make"')

  await showOptions(page)
  await page.getByRole('button', { name: 'Cluster', exact: true }).click()
  const { fingerprint } = await shownRun(page)
  await page.getByRole('button', { name: 'Save' }).click()
  const save = (name: RegExp): Promise<Buffer> => saveBy(page, name)
  const yaml = (await save(/^Scenario/)).toString()
  const saved = parseScenario(yaml, { file: 'saved.yaml', read: () => undefined })
  expect(runScenario(saved).fingerprint).toBe(fingerprint)
  expect((await save(/^Trace/)).toString()).toContain(`"fingerprint":"${fingerprint}"`)
  expect((await save(/^Recording/)).toString()).toContain(fingerprint)

  const svg = (await save(/^SVG image/)).toString()
  expect(svg).toMatch(/^<svg [^>]*xmlns="http:\/\/www.w3.org\/2000\/svg".*>stored<.*<\/svg>$/s)
  expect(svg).not.toMatch(/class=|var\(/)
  const png = await save(/^PNG image/)
  expect(png.subarray(1, 4).toString()).toBe('PNG')

  await page.keyboard.press('Escape')
  await page.getByRole('dialog').waitFor({ state: 'hidden' })
  await page.getByRole('button', { name: 'Inject a fault' }).click()
  await page.getByRole('button', { name: 'm1 loses power' }).click()
  await settled(page)
  expect(await page.getByTestId('caption').textContent()).toBe('m1 loses power.')
  await page.getByRole('button', { name: 'Undo: 2 commands' }).click()
  await settled(page)
  expect(await page.locator('.chip').allTextContents()).toEqual([
    expect.stringContaining('m1 loses power'),
  ])
  expect(errors).toEqual([])
})
