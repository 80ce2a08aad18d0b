import { nearestName } from '../../base/text/suggest.ts'
import { type UnitTextAt, type UnitTrouble, warning } from './unit-issue.ts'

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
      const near = nearestName(flag, known)
      const message = `etcd knows no flag --${flag}: it does not start.`
      const hint = near === undefined ? 'Correct its name, or leave it out.' : `Write --${near}.`
      return [{ path, line: at + 1, text: warning('UNKNOWN_FLAG', message, hint) }]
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
        const flag = name.toLowerCase().replaceAll('_', '-')
        const isListen = flag.startsWith('listen')
        const message = isListen
          ? `etcd listens for the other members on ${value}, where only its own machine can call it.`
          : `The other members are told to call ${value}, which leads each of them to itself.`
        const hint = isListen
          ? 'Write http://0.0.0.0:2380, or the address of the machine.'
          : 'Write the address at which the others reach the machine.'
        return [{ path, line: at + 1, text: warning('LOOPBACK_ADDRESS', message, hint) }]
      }),
    ),
  )
}
