// The constant response headers that every version of etcd sends.

export const JSON_TYPE = ['Content-Type', 'application/json'] as const
export const TEXT_TYPE = ['Content-Type', 'text/plain; charset=utf-8'] as const
export const HTML_TYPE = ['Content-Type', 'text/html; charset=utf-8'] as const
export const NO_SNIFF = ['X-Content-Type-Options', 'nosniff'] as const
export const CHUNKED = ['Transfer-Encoding', 'chunked'] as const
