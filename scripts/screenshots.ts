// `npm run screenshots` regenerates the images of the README and guides from the built playground.
// An argument selects images by a regular expression on their names.
// It uses the Inter font if installed (`apt-get install fonts-inter`).

import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Browser } from 'playwright-core'
import sharp from 'sharp'
import { openPage, startBrowser } from '../test/page/browser.ts'

const FOLDER = resolve(import.meta.dirname, '../docs/images')

interface Screenshot {
  readonly name: string
  readonly hash?: string
  /** How many times to advance to the next step. */
  readonly steps: number
  readonly isDark?: boolean
  readonly size?: { readonly width: number; readonly height: number }
}

const PHONE = { width: 390, height: 844 }

const SCREENSHOTS: readonly Screenshot[] = [
  { name: 'playground-light', steps: 4 },
  { name: 'playground-dark', steps: 4, isDark: true },
  { name: 'playground/split-brain', hash: '#s=split-brain&w=raft', steps: 12 },
  { name: 'playground/raft-uncommitted', hash: '#s=leader-partition', steps: 4 },
  { name: 'playground/failure', hash: '#s=stale-token&b=assume-dead-means-new', steps: 0 },
  {
    name: 'playground/sandbox',
    hash: `#s=sandbox&steps=${JSON.stringify([
      { at: '15s', put: { key: 'color', value: 'blue', from: 'm1' }, as: 'write' },
      { at: '45s', join: 'm4' },
      { at: '75s', crash: 'm2' },
    ])}`,
    steps: 0,
  },
  { name: 'playground/phone', steps: 4, size: PHONE },
]

async function capture(browser: Browser, screenshot: Screenshot): Promise<void> {
  const { name, hash, steps, isDark, size = { width: 1440, height: 900 } } = screenshot
  const { page } = await openPage(browser, hash, {
    viewport: size,
    colorScheme: isDark === true ? 'dark' : 'light',
  })
  await page.addStyleTag({ content: ':root { --text: Inter, system-ui, sans-serif }' })
  for (let step = 0; step < steps; step += 1) await page.keyboard.press('ArrowRight')
  await page.locator('[aria-busy=true]').waitFor({ state: 'detached' })
  const image = await page.screenshot()
  await sharp(image)
    .png({ palette: true, quality: 80, dither: 0, effort: 10 })
    .toFile(join(FOLDER, `${name}.png`))
  await page.context().close()
}

mkdirSync(join(FOLDER, 'playground'), { recursive: true })
const browser = await startBrowser()
const wanted = new RegExp(process.argv[2] ?? '')
for (const screenshot of SCREENSHOTS) {
  if (wanted.test(screenshot.name)) await capture(browser, screenshot)
}
await browser.close()
