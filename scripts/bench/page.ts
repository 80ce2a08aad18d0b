import { openPage, PAGE, settled, startBrowser } from '../../test/page/browser.ts'
import {
  LOAD_HUNDRED_MACHINES,
  LOAD_LONG_RUN,
  SEEK_50_TIMES,
  SEEK_THIRD_STEP,
} from '../../test/page/large-runs.ts'
import type { Browser, Page } from '../tools/playwright.ts'
import type { Benchmark } from './benchmark.ts'
import { medianOf } from './measure.ts'

/** Returns the CPU milliseconds that the page's main thread spends during `action`. */
async function mainThreadMs(page: Page, action: () => Promise<unknown>): Promise<number> {
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable', { timeDomain: 'threadTicks' })
  const read = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics')
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN)
  }
  const before = await read()
  await action()
  const spent = (await read()) - before
  await session.detach()
  return spent
}

async function firstFrameCpuMs(browser: Browser): Promise<number> {
  const page = await browser.newPage()
  const spent = await mainThreadMs(page, async () => {
    await page.goto(PAGE)
    await page.getByTestId('m1').waitFor()
  })
  await page.close()
  return spent
}

/** Page script: the time from the start of navigation to the first paint with content. */
const FIRST_PAINT = "performance.getEntriesByName('first-contentful-paint')[0]?.startTime"

async function firstFrameMs(browser: Browser): Promise<number> {
  const times: number[] = []
  for (let load = 0; load < 5; load += 1) {
    const page = await browser.newPage()
    await page.goto(PAGE)
    times.push(Number(await (await page.waitForFunction(FIRST_PAINT)).jsonValue()))
    await page.close()
  }
  return medianOf(times)
}

/** Page script: goes to the next step, and returns the time until that has been painted. */
const TIMED_STEP = `(async () => {
  const start = performance.now()
  dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight' }))
  await new Promise(requestAnimationFrame)
  await new Promise((resolve) => setTimeout(resolve))
  return performance.now() - start
})()`

async function stepMs(browser: Browser): Promise<number> {
  const { page } = await openPage(browser, '#s=leader-partition')
  const times: number[] = []
  for (let step = 0; step < 7; step += 1) times.push(await page.evaluate<number>(TIMED_STEP))
  return medianOf(times)
}

async function seekMs(browser: Browser): Promise<number> {
  const { page } = await openPage(browser)
  await page.evaluate(LOAD_LONG_RUN)
  await settled(page)
  return (await mainThreadMs(page, () => page.evaluate(SEEK_50_TIMES))) / 50
}

async function animationFrameMs(browser: Browser): Promise<number> {
  const { page } = await openPage(browser, '#s=thirty-machines', { reducedMotion: 'no-preference' })
  await page.evaluate(LOAD_HUNDRED_MACHINES)
  await settled(page)
  await page.evaluate(SEEK_THIRD_STEP)
  await page.keyboard.press('ArrowRight')
  const frames: number[] = []
  for (let frame = 0; frame < 150; frame += 1) {
    frames.push(await mainThreadMs(page, () => page.evaluate('new Promise(requestAnimationFrame)')))
  }
  return medianOf(frames)
}

const CASES = [
  { label: 'first frame, elapsed', measure: firstFrameMs, budgetMs: 1500 },
  { label: 'Raft step, elapsed', measure: stepMs, budgetMs: 100 },
  { label: 'first frame', measure: firstFrameCpuMs, budgetMs: 250 },
  { label: 'seek in 10,000 events', measure: seekMs, budgetMs: 50 },
  { label: 'animation frame, 100 machines', measure: animationFrameMs, budgetMs: 16.7 },
]

/** Measures the built playground in Chromium. Run `npm run build` first. */
export const pageBenchmark: Benchmark = {
  name: 'page',
  measure: () => undefined,
  async run() {
    console.log('page (milliseconds; CPU time of the main thread unless elapsed)')
    const browser = await startBrowser()
    let isMet = true
    for (const { label, measure, budgetMs } of CASES) {
      const ms = await measure(browser)
      isMet &&= ms < budgetMs
      const verdict = `${ms < budgetMs ? 'meets' : 'misses'} ${budgetMs}`
      console.log(`  ${label.padEnd(30)} ${ms.toFixed(1).padStart(7)} (${verdict})`)
    }
    await browser.close()
    return isMet
  },
}
