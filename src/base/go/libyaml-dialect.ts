/** Where the releases of Go's YAML library differ in how they read a text. */
export interface LibyamlDialect {
  /** What it says about a tab that indents the next line of an unquoted scalar. */
  readonly tabProblem: string
  /** How it spells what a block scalar's lines begin with. */
  readonly indentation: 'intendation' | 'indentation'
  /** How many pieces beyond the next one it scans at once: what is wrong there is told first. */
  readonly lookahead: number
  /** In `[a:b]` the colon belongs to the text; the first release refuses it. */
  readonly keepsFlowColons: boolean
  /** Takes a comment below another one whatever blanks stand before it, tabs included. */
  readonly joinsComments: boolean
  /** Looks at what follows the first document, and refuses what cannot. */
  readonly checksWhatFollows: boolean
  /** Refuses an alias as soon as it is met, when no node had its name before. */
  readonly checksAliases: boolean
}

/** The release that coreos-cloudinit has. Source: coreos/yaml (go-yaml v1), scannerc.go, decode.go. */
export const GO_YAML_1: LibyamlDialect = {
  tabProblem: 'found a tab character that violate intendation',
  indentation: 'intendation',
  lookahead: 0,
  keepsFlowColons: false,
  joinsComments: false,
  checksWhatFollows: true,
  checksAliases: false,
}

/** The release that Butane has. Source: go-yaml v3.0.1, scannerc.go and decode.go. */
export const GO_YAML_3: LibyamlDialect = {
  tabProblem: 'found a tab character that violates indentation',
  indentation: 'indentation',
  lookahead: 2,
  keepsFlowColons: true,
  joinsComments: true,
  checksWhatFollows: false,
  checksAliases: true,
}
