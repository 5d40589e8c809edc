// Views of a body: JSON with its numbers unchanged, hex, and a comparison with another body.
import { type JSX, useMemo, useState } from 'view'
import { copy } from '../lib/copy'
import { bytes } from '../lib/format'
import { Changes } from '../lib/table'

export const fromBase64 = (text: string): Uint8Array => Uint8Array.from(atob(text), c => c.charCodeAt(0))

interface Line {
  depth: number
  path: string
  parts: Array<[kind: string, text: string]>
  end?: number
}

// pretty formats JSON from its tokens, because parsing would round large numbers. It returns undefined for invalid
// JSON.
export function pretty(text: string): Line[] | undefined {
  try {
    JSON.parse(text)
  } catch {
    return undefined
  }
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g) ?? []
  const lines: Line[] = [{ depth: 0, path: 'body', parts: [] }]
  const open: Array<{ line: number; array: boolean; path: string; n: number }> = []
  const next = () => {
    const o = open.at(-1)!
    lines.push({ depth: open.length, path: o.array ? `${o.path}[${o.n++}]` : o.path, parts: [] })
  }
  tokens.forEach((t, i) => {
    const line = lines.at(-1)!
    if (t === '{' || t === '[') {
      line.parts.push(['mark', t])
      if (tokens[i + 1] === '}' || tokens[i + 1] === ']') return
      open.push({ line: lines.length - 1, array: t === '[', path: line.path, n: 0 })
      next()
    } else if (t === '}' || t === ']') {
      if (tokens[i - 1] === '{' || tokens[i - 1] === '[') {
        line.parts.push(['mark', t])
        return
      }
      const o = open.pop()!
      lines.push({ depth: open.length, path: '', parts: [['mark', t]] })
      lines[o.line]!.end = lines.length - 1
    } else if (t === ',') {
      line.parts.push(['mark', t])
      next()
    } else if (t === ':') {
      line.parts.push(['mark', ': '])
    } else if (t.startsWith('"') && tokens[i + 1] === ':') {
      const name = JSON.parse(t) as string
      line.path += /^[A-Za-z_]\w*$/.test(name) ? '.' + name : `[${t}]`
      line.parts.push(['key', t])
    } else {
      line.parts.push([t.startsWith('"') ? 'text' : 'number', t])
    }
  })
  return lines
}

const maxLines = 1000

// Json shows a body. A click on a name copies its path, or gives it to onPick.
export function Json({ text, onPick }: { text: string; onPick?: (path: string) => void }): JSX.Element {
  const lines = useMemo(() => pretty(text), [text])
  const [closed, setClosed] = useState(new Set<number>())
  const [all, setAll] = useState(false)
  const [copied, setCopied] = useState('')
  if (lines === undefined) return <pre class="body">{text}</pre>
  const shown: JSX.Element[] = []
  for (let i = 0; i < lines.length && (all || shown.length < maxLines); i++) {
    const { depth, path, parts, end } = lines[i]!
    const at = i
    const hidden = closed.has(i)
    shown.push(
      <div class="line" key={i} style={{ paddingLeft: `${depth * 1.25 + 1.8}em` }}>
        {end === undefined ? null : (
          <button
            type="button"
            class="fold"
            aria-expanded={!hidden}
            aria-label={`${path}`}
            onClick={() => {
              const c = new Set(closed)
              if (!c.delete(at)) c.add(at)
              setClosed(c)
            }}
          />
        )}
        {parts.map(([kind, t], n) =>
          kind === 'key' ? (
            <button
              type="button"
              key={n}
              class="key"
              tabIndex={-1}
              title={onPick === undefined ? `Copy the expression path ${path}` : `Use ${path}`}
              onClick={() => {
                if (onPick !== undefined) {
                  onPick(path)
                  return
                }
                void copy(path)
                setCopied(path)
              }}
            >
              {t}
            </button>
          ) : (
            <span key={n} class={kind}>
              {t}
            </span>
          )
        )}
        {hidden ? (
          <span class="mark">
            {' '}
            … {lines[end!]!.parts.map(p => p[1]).join('')} <small>{end! - i - 1} lines</small>
          </span>
        ) : null}
      </div>
    )
    if (hidden) i = end!
  }
  return (
    <div class="body json" tabIndex={0} role="region" aria-label="Body as JSON">
      {shown}
      {!all && lines.length > maxLines ? (
        <button type="button" onClick={() => setAll(true)}>
          Show all {lines.length} lines
        </button>
      ) : null}
      <output class={copied === '' ? 'sr' : 'toast'} key={copied}>
        {copied === '' ? '' : `${copied} copied`}
      </output>
    </div>
  )
}

export function Hex({ data }: { data: Uint8Array }): JSX.Element {
  const rows: string[] = []
  for (let i = 0; i < Math.min(data.length, 4096); i += 16) {
    const row = [...data.subarray(i, i + 16)]
    rows.push(
      i.toString(16).padStart(6, '0') +
        '  ' +
        row
          .map((b, n) => b.toString(16).padStart(2, '0') + (n === 7 ? ' ' : ''))
          .join(' ')
          .padEnd(49) +
        '  ' +
        row.map(b => (b > 31 && b < 127 ? String.fromCharCode(b) : '·')).join('')
    )
  }
  return (
    <pre class="body hex" tabIndex={0}>
      {rows.join('\n')}
      {data.length > 4096 ? `\n… ${bytes(data.length - 4096)} more` : ''}
    </pre>
  )
}

const leaves = (text: string): Map<string, string> =>
  new Map(
    (pretty(text) ?? [])
      .filter(l => l.path !== '')
      .map(
        l =>
          [
            l.path,
            l.parts
              .filter(p => p[0] !== 'key' && p[0] !== 'mark')
              .map(p => p[1])
              .join('')
          ] as [string, string]
      )
      .filter(l => l[1] !== '')
  )

export function Compare({ now, before }: { now: string; before: string }): JSX.Element {
  const [a, b] = [leaves(before), leaves(now)]
  const paths = [...new Set([...b.keys(), ...a.keys()])].filter(p => a.get(p) !== b.get(p))
  return paths.length === 0 ? (
    <p class="empty">There are no differences.</p>
  ) : (
    <Changes heading="Path" of={paths.map(p => [p.replace(/^body\./, ''), a.get(p) ?? '', b.get(p) ?? ''])} />
  )
}
