// `npm run screenshots` regenerates the images of the README and guides from the built playground.
// An argument selects images by a regular expression on their names.
// It uses the Inter font if installed (`apt-get install fonts-inter`).

import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { openPage, pickFile, startBrowser } from '../test/page/browser.ts'
import { LOCK_TEST, runFailingTest } from '../test/page/failed-runs.ts'
import type { Browser } from './tools/playwright.ts'
import { sharp } from './tools/sharp.ts'

const FOLDER = resolve(import.meta.dirname, '../docs/images')

interface Screenshot {
  readonly name: string
  readonly hash?: string
  /** The text of a scenario to open instead. */
  readonly scenario?: string
  /** The source of a failing test, whose trace is opened instead. */
  readonly test?: string
  /** How many times to advance to the next step. */
  readonly steps: number
  readonly isDark?: boolean
  readonly size?: { readonly width: number; readonly height: number }
}

const LAPTOP = { width: 1280, height: 720 }
const PHONE = { width: 390, height: 844 }

/** Low enough to share a laptop's first screen with the commands above it. */
const README = { steps: 7, size: { width: 1280, height: 640 } }

const LOST_LEASE = `title: A lock survives a partition
cluster: 3
steps:
  - { at: 10s, etcdctl: lease grant 5, as: lease }
  - { at: 11s, etcdctl: put /lock me --lease=$lease }
  - { at: 12s, etcdctl: { run: lease keep-alive $lease, to: m1 } }
  - { at: 13s, isolate: m1, duration: 12s }
  - { at: 28s, etcdctl: get /lock, as: read }
expect:
  - { at: 30s, response: read, output: { contains: me } }
  - { at: 39s, healthy: true }
duration: 40s
`

const SCREENSHOTS: readonly Screenshot[] = [
  { name: 'playground-light', steps: 4 },
  { name: 'readme-light', ...README },
  { name: 'readme-dark', ...README, isDark: true },
  { name: 'playground-dark', steps: 8, isDark: true },
  { name: 'playground/split-brain', hash: '#s=split-brain', steps: 10 },
  { name: 'playground/raft-uncommitted', hash: '#s=leader-partition&w=raft', steps: 6 },
  { name: 'playground/failure', scenario: LOST_LEASE, steps: 0 },
  { name: 'playground/application-failure', test: LOCK_TEST, steps: 0, size: LAPTOP },
  {
    name: 'playground/sandbox',
    hash: `#s=sandbox&steps=${JSON.stringify([
      { at: '15s', put: { key: 'owner', value: 'alice', from: 'm1' }, as: 'write' },
      { at: '17s', crash: { machine: 'discovery', disk: 'wiped' }, duration: '1s' },
      { at: '19s', boot: 'm4' },
    ])}`,
    steps: 0,
  },
  { name: 'playground/phone', steps: 5, size: PHONE },
]

function createFile({ scenario, test }: Screenshot): { name: string; content: Buffer } | undefined {
  if (test !== undefined) return { name: 'lock.ndjson', content: runFailingTest(test).trace }
  return scenario === undefined ? undefined : { name: 'lock.yaml', content: Buffer.from(scenario) }
}

async function capture(browser: Browser, screenshot: Screenshot): Promise<void> {
  const { name, hash, steps, isDark, size = { width: 1440, height: 900 } } = screenshot
  const { page } = await openPage(browser, hash, {
    viewport: size,
    colorScheme: isDark === true ? 'dark' : 'light',
  })
  await page.addStyleTag({ content: ':root { --text: Inter, system-ui, sans-serif }' })
  const file = createFile(screenshot)
  if (file !== undefined) {
    await pickFile(page, file.name, file.content)
    await page.getByTestId('verdict').waitFor()
    await page.locator('.title button:focus').blur()
  }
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
