// Page scripts that load and drive large runs, for large-runs.test.ts and `npm run bench -- page`.

/** Page script: adds 1,500 writes to the current scenario, and returns the number of events. */
export const LOAD_LONG_RUN = `(async () => {
  const { currentRun, load, runSpec } = etcdsim
  const put = (_, i) => '  - { at: ' + (17000 + i) + 'ms, put: { key: /k, value: v, from: m1 } }'
  const steps = 'steps:\\n' + Array.from({ length: 1500 }, put).join('\\n') + '\\n'
  const scenario = currentRun.value.documents[0].text.replace(/^steps:\\n/m, steps)
  await load({ ...runSpec.value, edits: { scenario } })
  return currentRun.value.playback.frames.at(-1).seq
})()`

/** Page script: seeks to 50 scattered frames, and renders each. */
export const SEEK_50_TIMES = `(async () => {
  const { length } = etcdsim.currentRun.value.playback.frames
  for (let seek = 1; seek <= 50; seek += 1) {
    etcdsim.seek((seek * 7919) % length)
    await new Promise(requestAnimationFrame)
  }
})()`

/** Page script: adds 70 machines to `thirty-machines`, without the expectations that they would fail. */
export const LOAD_HUNDRED_MACHINES = `(async () => {
  const { currentRun, load, runSpec } = etcdsim
  const machine = (_, i) => '  - { name: m' + (i + 31) + ', private-ipv4: 10.10.10.' + (i + 31) +
    ', boot-at: ' + (i + 30) / 4 + 's, user-data: user-data/auto-scaling.cloud-config.yaml }'
  const steps = Array.from({ length: 70 }, machine).join('\\n') + '\\nsteps:'
  const scenario = currentRun.value.documents[0].text
    .replace(/^steps:/m, steps)
    .replace(/^expect:\\n(?: .*\\n)+/m, '')
  await load({ ...runSpec.value, edits: { scenario } })
})()`

/** Page script: seeks to the end of the third step. */
export const SEEK_THIRD_STEP = 'etcdsim.seek(etcdsim.currentRun.value.playback.stops[2].last)'
