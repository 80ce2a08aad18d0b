import { nearestName } from '../../base/text/suggest.ts'
import { lintWarning } from './messages.ts'
import type { UnitTextAt, UnitTrouble } from './unit-issue.ts'

/** A command that runs etcd itself, or by the wrapper of Flatcar. */
const ETCD = /^\s*ExecStart=[-@:+!]*\S*\/etcd2?(?:-wrapper)?(?:\s|$)/

/** Lines of commands that run etcd, joined ones included, each with its place in the text. */
function commandLines(text: string): readonly { readonly line: string; readonly at: number }[] {
  let isEtcd = false
  let isOpen = false
  return text.split('\n').flatMap((line, at) => {
    if (!isOpen) isEtcd = ETCD.test(line)
    isOpen = /\\\s*$/.test(line)
    return isEtcd ? [{ line, at }] : []
  })
}

/** Flags that etcd does not know: it ends with the first of them. */
export const unknownFlags = (
  { text, at: path }: UnitTextAt,
  known: readonly string[],
): readonly UnitTrouble[] =>
  commandLines(text).flatMap(({ line, at }) =>
    [...line.matchAll(/(?:^|\s)--?([a-z][\w.-]*)/g)].flatMap(([, flag = '']): UnitTrouble[] => {
      if (known.includes(flag)) return []
      const data = { flag: `--${flag}`, suggestion: nearestName(flag, known) ?? null }
      return [{ path, line: at + 1, text: lintWarning('UNKNOWN_FLAG', data) }]
    }),
  )

/** A member's address for the others, as a flag or a variable. */
const PEER_URLS =
  /(?:--?|ETCD_)((?:initial[-_]advertise|listen)[-_]peer[-_]urls)=["']?([^\s"'\\]+)/gi
/** A list of several members, or the token of a cluster. */
const SEVERAL = /(?:--?|ETCD_)(?:discovery=["']?http|initial[-_]cluster=["']?[^\s"',]+,)/i
const LOOPBACK = /^https?:\/\/(?:127\.|localhost\b|\[::1\])/

/** Peer addresses of a cluster of several at which only the machine itself is reached. */
export function hiddenPeers(texts: readonly UnitTextAt[]): readonly UnitTrouble[] {
  if (!texts.some(({ text }) => SEVERAL.test(text))) return []
  return texts.flatMap(({ text, at: path }) =>
    text.split('\n').flatMap((line, at) =>
      [...line.matchAll(PEER_URLS)].flatMap(([, name = '', value = '']): UnitTrouble[] => {
        const isHidden = value.split(',').every((url) => LOOPBACK.test(url))
        if (!isHidden || /^\s*[#;]/.test(line)) return []
        const flag = `--${name.toLowerCase().replaceAll('_', '-')}`
        return [
          {
            path,
            line: at + 1,
            text: lintWarning('LOOPBACK_ADDRESS', { source: 'flag', flag, value }),
          },
        ]
      }),
    ),
  )
}
