export type { DefaultTheme, HeadConfig, MarkdownRenderer, UserConfig } from 'vitepress'
