// Draws the pictures of README and guide from the built page: `npm run pictures`. The system's font is what a reader
// sees; here it is Inter where that is installed (`apt-get install fonts-inter`).

import { mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Browser } from 'playwright-core'
import sharp from 'sharp'
import { openPage, startBrowser } from '../test/page/browser.ts'

const FOLDER = resolve(import.meta.dirname, '../docs/images')

interface Picture {
  readonly name: string
  readonly hash?: string
  /** How often *Next step* is pressed. */
  readonly steps: number
  readonly isDark?: boolean
  readonly size?: { readonly width: number; readonly height: number }
  /** What must be seen; the whole page when left out. */
  readonly only?: string
}

const PHONE = { width: 390, height: 760 }
/** Without the dock: the machines and the sentence. */
const PLAYBACK = { size: { width: 1000, height: 700 }, only: 'film' }

const PICTURES: readonly Picture[] = [
  { name: 'playground-light', steps: 4 },
  { name: 'playground-dark', steps: 4, isDark: true },
  ...[1, 2, 3, 4, 5, 6, 7].map((steps) => ({ name: `playground/step-${steps}`, steps, ...PLAYBACK })),
  { name: 'playground/split-brain', hash: '#s=split-brain', steps: 6 },
  { name: 'playground/thirty-machines', hash: '#s=thirty-machines', steps: 5 },
  { name: 'playground/two-election-winners', hash: '#s=two-election-winners', steps: 3 },
  { name: 'playground/phone', steps: 4, size: PHONE },
]

/** What is left of the page in a picture of the film: neither buttons nor time. */
const PLAYBACK_ONLY = `
  .head, .time, .go, .dock, .now-line, .note { display: none !important }
  .page { display: block !important; height: 100dvh }
  .stage { height: 520px }
  .story { padding: 0 48px }
  .say { font-size: 28px !important; line-height: 40px !important }
`

async function draw(browser: Browser, picture: Picture): Promise<void> {
  const { name, hash, steps, isDark, size = { width: 1280, height: 880 }, only } = picture
  const { page } = await openPage(browser, hash, {
    viewport: size,
    colorScheme: isDark === true ? 'dark' : 'light',
  })
  const font = ':root { --text: Inter, system-ui, sans-serif }'
  await page.addStyleTag({ content: only === undefined ? font : font + PLAYBACK_ONLY })
  for (let step = 0; step < steps; step += 1) await page.keyboard.press('ArrowRight')
  const drawn = await page.screenshot()
  await sharp(drawn)
    .png({ palette: true, quality: 80, dither: 0, effort: 10 })
    .toFile(join(FOLDER, `${name}.png`))
  await page.context().close()
}

mkdirSync(join(FOLDER, 'film'), { recursive: true })
const browser = await startBrowser()
for (const picture of PICTURES) await draw(browser, picture)
await browser.close()
