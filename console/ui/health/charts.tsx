// The charts of requests and deliveries over time.
import { type JSX, useState } from 'view'
import { call, type Schemas } from '../api'
import { count } from '../lib/format'
import { useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { currentPath, link, navigate } from '../lib/router'
import { clock, day } from '../lib/time'

type Step = Schemas['HistoryStep']
type Kind = 'accepted' | 'refused' | 'done' | 'failed'
type Subject = { source?: string | undefined; handler?: string | undefined }

// Each series has a list of what it counts. The series count past events, so their words don't describe a status.
const charts: Record<string, Array<[kind: Kind, word: string, list: string, query?: Record<string, string>]>> = {
  Incoming: [
    ['accepted', 'Received', '/messages'],
    ['refused', 'Refused', '/quarantine']
  ],
  Attempts: [
    ['done', 'Delivered', '/messages/attempts'],
    ['failed', 'Failed attempts', '/messages/attempts', { result: 'failed' }]
  ]
}

const amount = (s: Step, kind: Kind): number => s[kind] + (kind === 'failed' ? s.parked : 0)

const ranges: Record<string, [word: string, ms: number, step: number]> = {
  '1h': ['Hour', 3600e3, 60e3],
  '24h': ['Day', 86400e3, 1800e3],
  '7d': ['Week', 604800e3, 14400e3]
}

function rangeNamed(query: URLSearchParams) {
  const name = query.get('last') ?? ''
  return ranges[Object.hasOwn(ranges, name) ? name : '1h']!
}

// rangeOf returns the range that a page's URL names, in milliseconds.
export const rangeOf = (query: URLSearchParams): number => rangeNamed(query)[1]

// startOf returns the start of the first bar of a range.
const startOf = (ms: number, step: number) => new Date(Math.floor((Date.now() - ms) / step) * step).toISOString()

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
  of?: Subject
  only?: 'Attempts' | undefined // a handler gets no requests from providers
  limitsList?: boolean // the page's list takes from and to from the URL, and the buttons set them too
}

// TrafficCharts draws the range that the URL names, and keeps it current.
export function TrafficCharts({ of = {}, only, limitsList }: Props): JSX.Element {
  const query = new URLSearchParams(location.search)
  const [range, last, step] = rangeNamed(query)
  const history = useLoad(
    signal => {
      const time = { from: startOf(last, step), step: step / 60e3 + 'm' }
      return call('get', '/stats/history', { query: { ...of, ...time, exact: true }, signal })
    },
    JSON.stringify([last, of]),
    last > 3600e3 ? 60e3 : 5000
  )
  // No button is pressed while the list shows another time than the chart.
  const applies = !limitsList || (query.has('last') && query.has('from') && !query.has('to'))
  return (
    <section class="history" aria-label="History">
      <div class="ranges" role="group" aria-label="Time range">
        {Object.entries(ranges).map(([name, [word, ms, step]]) => (
          <button
            key={name}
            type="button"
            aria-pressed={applies && ms === last}
            onClick={() => {
              query.set('last', name)
              if (limitsList) {
                query.set('from', startOf(ms, step))
                query.delete('to')
              }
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
            <Chart key={name + history.data!.step} name={name} history={history.data!} of={of} range={range} />
          ))}
      </div>
    </section>
  )
}

// Chart stacks its counts on the axis. The legend shows the values of the bar under the pointer, the finger or the
// arrow keys, and otherwise the totals. A click, a drag or a link in the legend opens what was counted.
function Chart(p: { name: string; history: Schemas['History']; of: Subject; range: string }): JSX.Element {
  const { name, history } = p
  const [bar, setBar] = useState<number>()
  const [dragged, setDragged] = useState<number>() // where a drag began
  const kinds = charts[name]!
  const step = parseDuration(history.step)
  const from = +new Date(history.from)
  const bars = Math.max(1, Math.ceil((+new Date(history.to) - from) / step))
  const barOf = (s: Step) => Math.round((+new Date(s.at) - from) / step)
  const top = ceiling(Math.max(1, ...history.items.map(s => kinds.reduce((n, [k]) => n + amount(s, k), 0))))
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
  const sum = (k: Kind) => chosen.reduce((n, s) => n + amount(s, k), 0)
  // A counter can differ from its list: it is saved late, and it includes requests that left no row.
  const value = (k: Kind) => count({ count: sum(k), estimated: sum(k) > 0 && !history.exact?.includes(k) })
  const when = bar === undefined ? 'Last ' + p.range.toLowerCase() : `${time(first)}–${time(last, false)}`
  const listOf = ([, , list, query]: (typeof kinds)[number]) =>
    link(list, {
      ...p.of,
      ...query,
      last: new URLSearchParams(location.search).get('last') ?? undefined,
      from: new Date(from + first * step).toISOString(),
      to: new Date(from + last * step).toISOString()
    })
  const heightOf = (n: number) => (n === 0 ? 0 : Math.max(2, (n / top) * 100)) // one failure among many stays visible
  // open opens the series at a height of the plot. Above a bar that is its top series, and in a drag the lowest one.
  const open = (height = 0) => {
    const drawn = kinds.filter(([k]) => sum(k) > 0)
    const above = last - first === 1 && drawn.length > 1 && height > heightOf(sum(drawn[0]![0]))
    navigate(listOf(drawn[above ? 1 : 0] ?? kinds[0]!).slice(link('').length))
    scrollTo(0, 0)
  }
  return (
    <figure onFocusOut={e => e.currentTarget.contains(e.relatedTarget as Node | null) || setBar(undefined)}>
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
        onPointerUp={e => {
          const box = e.currentTarget.firstElementChild!.getBoundingClientRect()
          if (dragged !== undefined) open(((box.bottom - e.clientY) / box.height) * 100)
          setDragged(undefined)
        }}
        onPointerLeave={e => e.pointerType === 'mouse' && setBar(undefined)}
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
                  const height = heightOf(amount(s, k))
                  if (height === 0) return null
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
      <p class="legend">
        <span>{when}</span>
        {kinds.map(series => (
          <a key={series[0]} class={series[0]} href={listOf(series)}>
            {series[1]} <b>{value(series[0])}</b>
          </a>
        ))}
      </p>
    </figure>
  )
}
