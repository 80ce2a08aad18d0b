import type { ReadStream, WriteStream } from 'node:tty'
import { STOP_SIGNALS } from '../signals.ts'
import type { Keyboard } from '../terminal.ts'
import { splitKeys } from './pager-cursor.ts'

/** Switches to the alternate screen, hides the cursor and clears the screen. */
const ENTER_ALT_SCREEN = '\u001b[?1049h\u001b[?25l\u001b[H\u001b[2J'
const LEAVE_ALT_SCREEN = '\u001b[?25h\u001b[?1049l'

const SIGNAL_NUMBERS = { SIGINT: 2, SIGTERM: 15, SIGHUP: 1 } as const

/**
 * Reads keys from a TTY in raw mode, on the alternate screen. The terminal is restored on normal
 * exit, on an uncaught error and on any catchable termination signal.
 */
export function createTtyKeyboard(input: ReadStream, output: WriteStream): Keyboard {
  return {
    open(onKey) {
      let isOpen = true
      const close = (): void => {
        if (!isOpen) return
        isOpen = false
        input.off('data', onData).off('end', onEnd).pause()
        input.setRawMode(false)
        output.write(LEAVE_ALT_SCREEN)
        process.off('exit', close)
        for (const signal of STOP_SIGNALS) process.off(signal, onSignal)
      }
      const onData = (text: string): void => {
        for (const key of splitKeys(text)) if (isOpen) onKey(key)
      }
      const onEnd = (): void => onKey('\u0004')
      const onSignal = (signal: keyof typeof SIGNAL_NUMBERS): void => {
        close()
        process.exit(128 + SIGNAL_NUMBERS[signal])
      }
      input.setRawMode(true)
      output.write(ENTER_ALT_SCREEN)
      process.on('exit', close)
      for (const signal of STOP_SIGNALS) process.on(signal, onSignal)
      input.setEncoding('utf8').on('data', onData).on('end', onEnd).resume()
      return close
    },
  }
}
