// Reduces the files and units that user-data writes, each according to what reads it.

import { readSetting } from '../../../base/text/flag-variable.ts'
import { REDACTED, redactCredentials } from '../../../base/text/redact.ts'
import { isEtcdExecutable } from '../../../base/version.ts'
import { baseName, matchesGlob } from '../../../machine/image/paths.ts'
import { ETCD_IMAGE } from '../../../machine/init/container.ts'
import { listDataDirs } from '../../../machine/init/interference.ts'
import { WRAPPERS } from '../../../machine/init/omission.ts'
import { ADDRESS, listUnitEtcds, readSetup, SPECIFIERS } from '../../../machine/init/setup.ts'
import { mayStartEtcd } from '../../../machine/init/skipped.ts'
import { listAssignments, listCommands } from '../../../machine/init/unit-commands.ts'
import { isUnreadable } from '../../../machine/systemd/environment-file.ts'
import { EMPTY_SPECIFIERS, resolveSpecifiers } from '../../../machine/systemd/specifiers.ts'
import { listUnitFiles } from '../../../machine/systemd/unit.ts'
import { splitWords } from '../../../machine/systemd/words.ts'
import {
  dropUnread,
  dropWords,
  isEtcdSetting,
  isHarmless,
  isSecretName,
  maskCommand,
  maskSettings,
  type Names,
  rootOf,
} from './mask.ts'

const UNIT_FILE = /\/systemd\/system(\.conf(\.d\/.*)?$|\/)|\.(mount|timer|path)$/
const TABLE = /\/(tmpfiles\.d|system-preset)\/|^\/etc\/(fstab|flatcar\/enabled-sysext\.conf)$/
const ETCD_CONFIG = /^[^\w\n]*(data.dir|listen-\w+-urls|initial-cluster)["']? *[:=]/m

/** Read by etcd's wrapper, its Go runtime, or coreos-cloudinit. */
const READ_VARIABLE =
  /^(ETCD_(OPTS|IMAGE\w*|USER|SSL_DIR)|RKT_(OPTS|RUN_ARGS)|(COREOS|AFTERBURN)_\w+_IPV[46]\w*|(https?|no)_proxy)$/i

const RUNTIMES = ['docker', 'podman', 'rkt']
/** The programs whose arguments the simulation reads, or shows whichever unit runs them. */
const READ_PROGRAMS = [...RUNTIMES, ...WRAPPERS, 'mkdir', 'chown', 'chmod', 'sleep']

/** A line of a unit, with the lines that continue it. */
const UNIT_LINE = /^(?:.*\\\r?\n(?:[ \t]*#\r?\n)*)*.*/gm
const UNIT_WORD = /(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\\[^\r\n]|[^\s"'\\])+/gs
const ENVIRONMENT_LINE =
  /^([ \t\ufeff]*(?:export +)?[\w.-]+[ \t]*=[ \t]*)("(?:\\[\s\S]|[^"\\])*".*|'[^']*'.*|(?:.*\\\r?\n)*.*)|^[ \t]*[^\s#].*/gm

const withoutComments = (text: string): string => text.replace(/^([ \t]*)[#;].*/gm, '$1#')

const listVariables = (text: string): readonly string[] => text.match(/(?<=\$\{?)\w+/g) ?? []

const inQuotes = (text: string, change: (inside: string) => string): string =>
  text.replace(/^(["']?)(.*?)(\1?)$/s, (_, open, inside, close) => open + change(inside) + close)

/** Continues a line until it is as long as the one that it replaces, so that later lines keep their numbers. */
const withLinesOf = (original: string, line: string): string =>
  line + ' \\\n'.repeat(Math.max(0, original.split('\n').length - line.split('\n').length))

export class ContentReducer {
  readonly names: Names
  /** False if the units that read these files may be in other user-data, or the config is invalid. */
  private readonly hasEtcd: boolean
  private readonly etcdUnitFiles: ReadonlySet<string>
  /** The files of the units whose commands are no items of `allow-skipped`. */
  private readonly helperFiles: ReadonlySet<string>
  /** Patterns for the environment files of systemd, and for those of containers. */
  private readonly environmentFiles: readonly string[]
  private readonly containerFiles: readonly string[]
  /** Base names, because a container may see a file in another directory. */
  private readonly configFiles: readonly string[]
  /** The variables that etcd's command expands, that etcd or a shown command gets, and that are passed as a secret. */
  private readonly read = new Set<string>()
  private readonly shown: Set<string>
  private readonly secret = new Set<string>()

  constructor(userData: string) {
    const { files, units, commands: etcds } = readSetup(userData)
    const pathsOf = (some: typeof units) =>
      new Set(some.flatMap(({ name }) => listUnitFiles(name, files).map(([path]) => path)))
    this.hasEtcd = etcds.length > 0
    this.etcdUnitFiles = pathsOf(units.filter((unit) => listUnitEtcds(unit, files).length > 0))
    const launchers = pathsOf(units.filter((unit) => mayStartEtcd(unit, files, this.hasEtcd)))
    const isHelper = (path: string) => !launchers.has(path) && !this.etcdUnitFiles.has(path)
    this.helperFiles = new Set(this.hasEtcd ? [...pathsOf(units)].filter(isHelper) : [])
    const assignments = units.flatMap((unit) =>
      listAssignments(unit, files).map((one) => ({ ...one, unit })),
    )
    const commands = assignments.flatMap((one) => listCommands(one, one.unit, files))
    const options = commands.map(({ args }) => args.join(' ')).join('\n')
    // Each machine may read a file of its own, such as `%H.env`.
    const standIns = (
      assignments
        .map(({ value }) => value)
        .join('\n')
        .match(/%[Hlm]/g) ?? []
    ).map((one) => resolveSpecifiers(one, '', SPECIFIERS) ?? one)
    const toPattern = (path: string) =>
      [ADDRESS, ...standIns].reduce((pattern, one) => pattern.replaceAll(one, '*'), path)
    this.environmentFiles = [
      '/etc/environment',
      ...units.flatMap((unit) => unit.environmentFiles.map((path) => path.replace(/^-/, ''))),
    ].map(toPattern)
    this.containerFiles = (options.match(/(?<=env-file[= ])\S+/g) ?? []).map(toPattern)
    this.configFiles = etcds
      .flatMap(({ args, env, settingFiles = [] }) => [
        '/etc/etcd/etcd.conf',
        ...['config-file', 'config', 'peers-file'].map((flag) => readSetting(flag, args, env)),
        settingFiles.find(({ flag }) => flag === 'config-file')?.hostPath,
      ])
      .flatMap((path) => (path === undefined ? [] : toPattern(baseName(path))))
    this.names = new Set([
      ...[...files.keys()].map(baseName),
      ...[...files.keys(), ...listDataDirs(units, files)].map(rootOf),
      ...(options.match(/(?<=\s(-v|--volume)[= ]|[ ,=](source|src)=)\/[^\s/:,]+/g) ?? []),
      ...commands.flatMap(({ environment }) => [...environment.keys()].map((name) => `$${name}`)),
      ...units.flatMap(({ name }) => [name, name.replace('.service', '')]),
      ...(options.match(/(?<=--name[= ])\S+|(?<=(-v|--volume)[= ])[\w.-]+(?=:)/g) ?? []),
    ])
    this.shown = new Set(etcds.flatMap(({ env }) => [...env.keys()]))
    for (const { key, value, path } of assignments.filter(({ key }) => key.startsWith('Exec'))) {
      const kept = listVariables(this.reduceCommand(value, path, (_, text) => text))
      const isEtcd = key === 'ExecStart' || /\b(run|create)\b/.test(value)
      for (const name of listVariables(value)) {
        if (!kept.includes(name)) this.secret.add(name)
        else if (isEtcd && this.runsEtcd(value, path)) this.read.add(name)
        else if (!this.isUnread(value, path)) this.shown.add(name)
      }
    }
  }

  reduceFile(path: string, text: string): string {
    if (isUnreadable(text)) return `${dropUnread(text, this.names)}\0`
    if (UNIT_FILE.test(path)) return this.reduceUnit(path, text)
    if (path === '/etc/hostname') return text
    if (TABLE.test(path)) return maskCommand(withoutComments(text), this.names)
    const isScript = text.startsWith('#!')
    const looksLike = (pattern: RegExp) => !this.hasEtcd && !isScript && pattern.test(text)
    const isIn = (patterns: readonly string[], name = path) =>
      patterns.some((one) => matchesGlob(one, name))
    if (isIn(this.environmentFiles) || looksLike(/^[A-Z_]+=[^=\s]/m))
      return this.reduceEnvironmentFile(text)
    // A container's variable ends with its line.
    if (isIn(this.containerFiles))
      return text.replace(/.+/g, (line) => this.reduceEnvironmentFile(line))
    if (isIn(this.configFiles, baseName(path)) || looksLike(ETCD_CONFIG))
      return text.replace(/("[^"\n]*")|(?<!\S)(#).*/g, '$1$2').replace(/.+/g, (line) => {
        const [, key = 'token'] = /^\s*([\w-]+):/.exec(line) ?? []
        const isRead = isEtcdSetting(key) || key === 'token' || key === 'endpoints'
        return isRead ? maskSettings(line) : maskCommand(line, this.names)
      })
    return dropUnread(text, this.names)
  }

  reduceUnit(path: string, text: string): string {
    return withoutComments(text).replace(UNIT_LINE, (line) => {
      const [, start, key = '', value = ''] = /^(\s*([\w-]+)\s*=\s*)(.*)$/s.exec(line) ?? []
      if (start === undefined) return maskCommand(line, this.names)
      const reduced = this.reduceDirective(key, value, path)
      // A specifier that systemd does not know makes it ignore the line, even inside a secret.
      const lost = (value.match(/%./g) ?? []).find(
        (one) =>
          !reduced.includes(one) &&
          (resolveSpecifiers(one, '', SPECIFIERS) === undefined ||
            EMPTY_SPECIFIERS.includes(one.charAt(1))),
      )
      return withLinesOf(line, start + reduced.replace(REDACTED, REDACTED + (lost ?? '')))
    })
  }

  private reduceDirective(key: string, value: string, path: string): string {
    if (key.startsWith('Exec')) return this.reduceCommand(value, path)
    if (/^(SetCredential|StandardInput[TD]|X-)/.test(key) || isSecretName(key))
      return value && REDACTED
    if (/^(Options|Documentation)$/.test(key)) return maskCommand(value, this.names)
    if (!/^(Default)?Environment$/.test(key)) return maskSettings(value)
    let isMasking = false
    return value.replace(UNIT_WORD, (word) => {
      const reduced = this.reduceAssignment(word)
      // An unquoted value with a space continues in words that systemd ignores.
      if (reduced === undefined) return isMasking ? REDACTED : maskSettings(word)
      isMasking = reduced !== word
      return reduced
    })
  }

  /** Returns undefined unless the word is `NAME=value`, perhaps in quotes. */
  private reduceAssignment(word: string, reduce = this.reduceVariable): string | undefined {
    const name = /^["']?(\w+)=/.exec(word)?.[1]
    if (name === undefined) return undefined
    const change = (text: string) =>
      inQuotes(text.slice(name.length + 1), (one) => reduce(name, one))
    return inQuotes(word, (text) => `${name}=${change(text)}`)
  }

  private readonly reduceVariable = (name: string, value: string): string => {
    const isSetting = /^ETCD_(?!\w*PASSWORD$)/.test(name) && isEtcdSetting(name)
    if (isSetting || READ_VARIABLE.test(name) || this.read.has(name))
      return isSetting
        ? maskSettings(`${name}=${value}`).slice(name.length + 1)
        : maskSettings(value)
    if (isHarmless(value)) return value
    if (isSecretName(name) || this.secret.has(name)) return withLinesOf(value, REDACTED)
    // etcd's whole environment is part of a run's fingerprint.
    if (!this.hasEtcd || this.shown.has(name))
      return maskCommand(redactCredentials(`${name}=${value}`).slice(name.length + 1), this.names)
    return withLinesOf(value, this.dropWord(value))
  }

  private dropWord(word: string): string {
    return dropWords(word.replace(/\\?\r?\n/g, ' ').trim(), this.names).replace(/["'\\]/g, '')
  }

  private reduceEnvironmentFile(text: string): string {
    // A backslash continues a comment, and Docker does not take ";" for one.
    const bare = text.replace(/^([ \t]*#).*?(\\?)$/gm, '$1$2')
    return bare.replace(ENVIRONMENT_LINE, (line, start?: string, value = '') => {
      // Docker refuses a line that has a space before any "=".
      if (start === undefined) return line.replace(/[^\s=]+/g, (word) => this.dropWord(word))
      const name = /[\w.-]+(?=\s*=)/.exec(start)?.[0] ?? ''
      if (/^=*$/.test(value) && /[a-z]/.test(name)) return maskCommand(line)
      return start + inQuotes(value, (inside) => this.reduceVariable(name, inside))
    })
  }

  private reduceCommand(value: string, path: string, reduce = this.reduceVariable): string {
    const [program = '', ...words] = splitCommand(value)
    if (this.isUnread(value, path)) {
      const kept = [program, ...words.map((word) => this.dropWord(word))]
      return kept
        .map((word) => word.replace(/.*\s.*/, '"$&"'))
        .join(' ')
        .replace(/( REDACTED(?!\S))+/g, ` ${REDACTED}`)
    }
    const isEtcd = this.runsEtcd(value, path)
    const reduceOption = (name: string, text: string) =>
      isEtcd && /^\$\{?\w+\}?$/.test(text) && !isSecretName(name) ? text : reduce(name, text)
    const reduced = value.replace(
      new RegExp(`(?<=\\s(?:-e|--env|--set-env)[= ]\\s{0,9})${UNIT_WORD.source}`, 'gs'),
      (word) =>
        (RUNTIMES.includes(programOf(program)) && this.reduceAssignment(word, reduceOption)) ||
        word,
    )
    return isEtcd ? maskSettings(reduced) : maskCommand(reduced, this.names)
  }

  private runsEtcd(value: string, path: string): boolean {
    const [program = '', ...words] = splitCommand(value)
    const mayBeImage = (word: string) =>
      ETCD_IMAGE.test(word) || (word.includes('$') && this.etcdUnitFiles.has(path))
    return RUNTIMES.includes(programOf(program))
      ? /\b(run|create)\b/.test(value) && words.some(mayBeImage)
      : isEtcdExecutable(programOf(program))
  }

  private isUnread(value: string, path: string): boolean {
    const [program, ...words] = splitCommand(value)
    const isRead = program === undefined || READ_PROGRAMS.includes(programOf(program))
    return this.helperFiles.has(path) && !isRead && !words.includes(';')
  }
}

/** Returns no words if a quote is not closed. */
const splitCommand = (value: string): readonly string[] =>
  splitWords(value.replace(/\\\r?\n([ \t]*#\r?\n)*/g, ' ')) ?? []

const programOf = (word: string): string => baseName(word.replace(/^[-@:+!]+/, ''))
