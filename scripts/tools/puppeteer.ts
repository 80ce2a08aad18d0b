// puppeteer-core stays at 24, the last major version that supports Node 20.

export { launch } from 'puppeteer-core'
