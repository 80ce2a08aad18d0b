/**
 * Parses YAML for the simulated Go programs: coreos-cloudinit, Butane and etcd.
 *
 * They use go-yaml, which implements YAML 1.1; the parser here is js-yaml, which implements 1.2.
 * `yaml-events.ts` accepts what only go-yaml accepts, `yaml-tree.ts` rejects what only go-yaml
 * rejects, and `yaml-error-mapping.ts` converts the errors. docs/fidelity.md lists the
 * differences that remain.
 */
import { escapedByteAt } from '../text/utf8.ts'
import { type GoYamlError, type SyntaxErrorCode, toGoYamlError } from './yaml-error.ts'
import { toSyntaxError } from './yaml-error-mapping.ts'
import { YamlSource } from './yaml-events.ts'
import type { GoYamlDocument, GoYamlVersion } from './yaml-node.ts'
import { buildYamlTree } from './yaml-tree.ts'

type ParseResult = GoYamlDocument | GoYamlError

/** Outside YAML 1.1's printable set, or U+FFFD, which stands for a byte that was not UTF-8. */
const FORBIDDEN = /[^\t\n\r -~\u0085\u00a0-\ud7ff\ue000-\ufffc\u{10000}-\u{10ffff}]/u

/** go-yaml validates the encoding of a buffer of this size before it parses any of it. */
const BUFFER_SIZE = 512

/** Parses the first document of a text. Never throws. */
export function parseGoYaml(text: string, version: GoYamlVersion = 'v1'): ParseResult {
  const document = firstDocument(text)
  const forbidden = document.search(FORBIDDEN)
  if (forbidden === -1) return parseDocument(document, version)
  const validated = forbidden - (forbidden % BUFFER_SIZE)
  const earlier = parseDocument(document.slice(0, forbidden), version)
  const isEarlier = earlier.kind === 'failed' && (earlier.at?.index ?? validated) < validated
  return isEarlier ? earlier : toGoYamlError({ code: encodingError(text, forbidden) }, version)
}

function parseDocument(text: string, version: GoYamlVersion): ParseResult {
  const source = new YamlSource(text)
  if (!('reason' in source.result)) return buildYamlTree(source, source.result, version)
  const error = toSyntaxError(source, source.result)
  if (error.code === 'expected-document' && version === 'v3') {
    // v3 stops at the end of the root node and ignores what follows.
    const root = new YamlSource(text.slice(0, error.at?.index))
    if (!('reason' in root.result)) return buildYamlTree(root, root.result, version)
  }
  return toGoYamlError(error, version)
}

/** The text up to the first document marker that follows content. */
function firstDocument(text: string): string {
  const content = text.search(/^\ufeff?(?!%)[ \t]*[^\s#]/m)
  const marker = /^(?:---|\.\.\.)(?=\s|$)/gm
  marker.lastIndex = content + 2
  return text.slice(0, marker.exec(text)?.index)
}

/** A Latin-1 "é": the most likely origin of a replacement character. */
const REPLACED_BYTE = 0xe9

/** Classifies a forbidden character. The byte ranges are those of RFC 3629, section 3. */
function encodingError(text: string, offset: number): SyntaxErrorCode {
  const byte = text[offset] === '\ufffd' ? REPLACED_BYTE : escapedByteAt(text, offset)
  if (byte === undefined) return 'control-character'
  const length = Math.clz32(~byte << 24)
  if (length < 2 || length > 4) return 'utf8-leading'
  return offset + length > text.length ? 'utf8-incomplete' : 'utf8-trailing'
}
