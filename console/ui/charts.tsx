// The charts of requests and deliveries over time.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { count } from './lib/format'
import { useLoad } from './lib/load'
import { ErrorBox } from './lib/page'
import { currentPath, navigate } from './lib/router'
import { clock, day } from './lib/time'

type Kind = Exclude<keyof Schemas['HistoryStep'], 'at'>
type Pick = (from: string, to: string) => void

const charts: Record<string, Partial<Record<Kind, string>>> = {
  Requests: { accepted: 'Accepted', refused: 'Refused' },
  Attempts: { done: 'Delivered', failed: 'Failed, will retry', parked: 'Parked' }
}

const ranges: Record<string, [word: string, ms: number]> = {
  '1h': ['Hour', 3600e3],
  '24h': ['Day', 86400e3],
  '7d': ['Week', 604800e3]
}

// rangeOf returns the range that a page's URL names, in milliseconds.
export const rangeOf = (query: URLSearchParams): number => ranges[query.get('last') ?? '']?.[1] ?? 3600e3

// parseDuration converts a duration from the API, such as 1h30m, to milliseconds.
const parseDuration = (text: string) =>
  [...text.matchAll(/(\d+)([hm])/g)].reduce((t, [, n, unit]) => t + +n! * (unit === 'h' ? 3600e3 : 60e3), 0)

// ceiling returns the maximum of a chart's scale: a round number whose half is also an integer.
function ceiling(most: number): number {
  const unit = 2 * 10 ** Math.max(0, Math.floor(Math.log10(most / 2)))
  return Math.max(1, Math.ceil(most / unit)) * unit
}

const compact = new Intl.NumberFormat('en', { notation: 'compact' })

interface Props {
  of?: { source?: string | undefined; handler?: string | undefined }
  only?: 'Attempts' | undefined // a handler gets no requests from providers
  pick?: Pick // by default it opens the messages of that time
}

// TrafficCharts draws the range that the URL names, and keeps it current.
export function TrafficCharts({ of = {}, only, pick }: Props): JSX.Element {
  const query = new URLSearchParams(location.search)
  const last = rangeOf(query)
  const history = useLoad(
    signal => {
      const from = new Date(Date.now() - last).toISOString()
      return call('get', '/stats/history', { query: { ...of, from }, signal })
    },
    JSON.stringify([last, of]),
    last > 3600e3 ? 60e3 : 5000
  )
  const show: Pick = (from, to) => navigate('/messages?' + new URLSearchParams({ ...(of as object), from, to }))
  return (
    <section class="history" aria-label="History">
      <div class="ranges" role="group" aria-label="Time range">
        {Object.entries(ranges).map(([name, [word, ms]]) => (
          <button
            key={name}
            type="button"
            aria-pressed={ms === last}
            onClick={() => {
              query.set('last', name)
              navigate(currentPath() + '?' + query, true)
            }}
          >
            {word}
          </button>
        ))}
      </div>
      <ErrorBox error={history.error} />
      <div class="charts">
        {history.data &&
          (only ? [only] : Object.keys(charts)).map(name => (
            <Chart key={name + history.data!.step} name={name} of={history.data!} pick={pick ?? show} />
          ))}
      </div>
    </section>
  )
}

// Chart stacks its counts on the axis. The legend shows the values of the bar under the pointer, the finger or the
// arrow keys, and otherwise the totals. A drag with the mouse picks a time.
function Chart({ name, of: history, pick }: { name: string; of: Schemas['History']; pick: Pick }): JSX.Element {
  const [bar, setBar] = useState<number>()
  const [dragged, setDragged] = useState<number>() // where a drag began
  const kinds = Object.entries(charts[name]!) as Array<[Kind, string]>
  const step = parseDuration(history.step)
  const from = +new Date(history.from)
  const bars = Math.max(1, Math.ceil((+new Date(history.to) - from) / step))
  const barOf = (s: Schemas['HistoryStep']) => Math.round((+new Date(s.at) - from) / step)
  const top = ceiling(Math.max(1, ...history.items.map(s => kinds.reduce((n, [k]) => n + s[k], 0))))
  const time = (n: number, dated = step > 60e3) =>
    (dated ? day.format(from + n * step) + ' ' : '') + clock.format(from + n * step).slice(0, 5)
  const within = (n: number) => Math.max(0, Math.min(bars - 1, n))
  const under = (e: PointerEvent) => {
    const box = (e.currentTarget as Element).getBoundingClientRect()
    return within(Math.floor(((e.clientX - box.left) / box.width) * bars))
  }
  const [first, last] =
    bar === undefined ? [0, bars] : [Math.min(bar, dragged ?? bar), Math.max(bar, dragged ?? bar) + 1]
  const chosen = history.items.filter(s => barOf(s) >= first && barOf(s) < last)
  const value = (k: Kind) => count(chosen.reduce((n, s) => n + s[k], 0))
  const when = bar === undefined ? 'Total' : `${time(first)}–${time(last, false)}`
  const open = () => pick(new Date(from + first * step).toISOString(), new Date(from + last * step).toISOString())
  return (
    <figure>
      <figcaption>
        <b>{name}</b>{' '}
        <small>per {step === 60e3 ? 'minute' : step < 3600e3 ? step / 60e3 + ' min' : step / 3600e3 + ' h'}</small>
      </figcaption>
      <div class="scale" aria-hidden="true">
        {[top, top / 2, 0].map(n => (
          <span key={n}>{compact.format(n)}</span>
        ))}
      </div>
      <div
        class="plot"
        role="slider"
        tabIndex={0}
        aria-label={name}
        aria-valuemin={0}
        aria-valuemax={bars - 1}
        aria-valuenow={bar ?? bars - 1}
        aria-valuetext={`${when}: ${kinds.map(([k, word]) => `${word} ${value(k)}`).join('; ')}`}
        onPointerDown={e => {
          setBar(under(e))
          if (e.pointerType !== 'mouse' || e.button !== 0) return
          setDragged(under(e))
          e.currentTarget.setPointerCapture(e.pointerId)
        }}
        onPointerMove={e => setBar(under(e))}
        onPointerUp={() => {
          if (dragged !== undefined) open()
          setDragged(undefined)
        }}
        onPointerLeave={e => e.pointerType === 'mouse' && setBar(undefined)}
        onBlur={() => setBar(undefined)}
        onKeyDown={e => {
          const now = bar ?? bars
          const to = { ArrowLeft: now - 1, ArrowRight: now + 1, Home: 0, End: bars }[e.key]
          if (to !== undefined) setBar(within(to))
          else if (e.key === 'Enter') open()
          else return
          e.preventDefault()
          e.stopPropagation()
        }}
      >
        <svg viewBox={`0 0 ${bars * 10} 100`} preserveAspectRatio="none" aria-hidden="true">
          {bar === undefined ? null : <rect class="cursor" x={first * 10} width={(last - first) * 10} height={100} />}
          {history.items.map(s => {
            let y = 100
            return (
              <g key={s.at}>
                {kinds.map(([k]) => {
                  if (s[k] === 0) return null
                  const height = Math.max(2, (s[k] / top) * 100) // one failure among thousands stays visible
                  y -= height
                  return <rect key={k} class={k} x={barOf(s) * 10 + 1} y={y} width={8} height={height} />
                })}
              </g>
            )
          })}
        </svg>
      </div>
      <div class="times" aria-hidden="true">
        <span>{time(0)}</span>
        <span>{time(bars / 2)}</span>
        <span>now</span>
      </div>
      <p class="legend" aria-hidden="true">
        <span>{when}</span>
        {kinds.map(([k, word]) => (
          <span key={k} class={k}>
            {word} <b>{value(k)}</b>
          </span>
        ))}
      </p>
    </figure>
  )
}
