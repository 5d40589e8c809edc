// Formatting of times.
import type { JSX } from 'view'

// Times are shown in the browser's time zone or in UTC. Changing this preference reloads the page.
export const inUTC = localStorage.getItem('times') === 'UTC'

const format = (o: Intl.DateTimeFormatOptions) =>
  new Intl.DateTimeFormat('en-GB', inUTC ? { ...o, timeZone: 'UTC' } : o)

export const clock = format({ hour: '2-digit', minute: '2-digit', second: '2-digit' })

export const day = format({ day: 'numeric', month: 'short' })

const date = format({ day: 'numeric', month: 'short', year: 'numeric' })

const whole = format({ dateStyle: 'medium', timeStyle: 'long' })

export function ago(at: string | number): string {
  const s = (Date.now() - +new Date(at)) / 1000
  const [n, unit] =
    Math.abs(s) < 60
      ? [s, 's']
      : Math.abs(s) < 3600
        ? [s / 60, 'min']
        : Math.abs(s) < 172800
          ? [s / 3600, 'h']
          : [s / 86400, 'days']
  return s < 0 ? `in ${Math.ceil(-n)} ${unit}` : `${Math.floor(n)} ${unit} ago`
}

// justAfter returns the end of a time range that includes at. The API's times have microseconds, and its ranges
// exclude their end.
export const justAfter = (at: string): string => new Date(+new Date(at) + 1).toISOString()

export function Time({ at, relative = false }: { at: string; relative?: boolean }): JSX.Element {
  const t = new Date(at)
  if (Number.isNaN(+t)) return <>{at}</> // it is from the page's address, and the API says what is wrong with it
  const [then, now] = [date.format(t), date.format(new Date())]
  const on = then === now ? '' : then.slice(-4) === now.slice(-4) ? day.format(t) : then
  return (
    <time dateTime={at} title={`${whole.format(t)} · ${ago(at)} · ${t.toISOString()}`}>
      {relative ? ago(at) : `${on} ${clock.format(t)}`.trim()}
    </time>
  )
}
