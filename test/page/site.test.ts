// Tests the documentation site that `npm run docs` has built.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { findDisclosures, hasPrivateReports } from '../../scripts/docs/disclosures.ts'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { requireInput } from '../support/required-input.ts'
import { startBrowser } from './browser.ts'

const SITE = join(PACKAGE_FOLDER, 'dist/docs')

/** Never contacted: the browser's requests are answered from the files. */
const ORIGIN = 'http://127.0.0.1:7381'

const fileOf = ({ pathname }: URL): string =>
  join(SITE, decodeURIComponent(pathname).replace(/\/$/, '/index.html'))

const hasSite = requireInput({
  name: 'site',
  isPresent: existsSync(SITE),
  hint: 'Run `npm run docs`.',
})

async function openSite() {
  const browser = await startBrowser()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  await page.route('**', (route) => route.fulfill({ path: fileOf(new URL(route.request().url())) }))
  await page.goto(ORIGIN, { waitUntil: 'networkidle' })
  return page
}

describe.runIf(hasSite)('the documentation site', () => {
  test('has the target of every link, including the playground and the API reference', () => {
    const pages = readdirSync(SITE, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.html') && path !== 'playground.html',
    )
    const targets = pages.flatMap((page) =>
      [...readFileSync(join(SITE, page), 'utf8').matchAll(/ (?:href|src)="([^"]*)"/g)]
        .filter(([, link = '']) => !/^[a-z]+:/.test(link))
        .map(([, link = '']) => fileOf(new URL(link, `${ORIGIN}/${page}`))),
    )

    expect(targets).toContain(join(SITE, 'playground.html'))
    expect(targets).toContain(join(SITE, 'api/index.html'))
    expect(readFileSync(join(SITE, 'playground.html'), 'utf8')).toContain(
      '<link rel="help" href="guide/playground.html">',
    )
    expect([...new Set(targets)].filter((file) => !existsSync(file))).toEqual([])
  })

  test.runIf(hasPrivateReports)('discloses no private report', () => {
    expect(findDisclosures(SITE)).toEqual([])
  })

  test('shows the playground on its first screen, and opens the first lesson', async () => {
    const page = await openSite()

    expect((await page.locator('main img').first().boundingBox())?.y).toBeLessThan(400)
    expect(await page.locator('.VPSidebar').textContent()).not.toContain('.md')
    await page.getByRole('link', { name: 'Start the first lesson' }).click()
    await page.getByText(/^Lessons \(1 of/).waitFor()
  })

  test('finds a step in the reference', async () => {
    const page = await openSite()

    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('searchbox').fill('partition-oneway')
    await page.getByRole('link', { name: 'Steps > partition-oneway' }).click()

    await page.getByText('Drops all packets in one direction.').waitFor()
  })
})
