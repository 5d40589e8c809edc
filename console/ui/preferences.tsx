// The user's display preferences, which the browser stores.
import { type JSX, useEffect, useState } from 'view'
import { inUTC } from './lib/time'

export function Theme(): JSX.Element {
  const [theme, setTheme] = useState(localStorage.getItem('theme') ?? 'auto')
  useEffect(() => {
    localStorage.setItem('theme', theme)
    document.documentElement.dataset['theme'] = theme
  }, [theme])
  return (
    <select aria-label="Colours" value={theme} onChange={e => setTheme(e.currentTarget.value)}>
      <option value="auto">System colours</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  )
}

export function Times(): JSX.Element {
  return (
    <select
      aria-label="Times"
      value={inUTC ? 'UTC' : 'local'}
      onChange={e => {
        localStorage.setItem('times', e.currentTarget.value)
        location.reload()
      }}
    >
      <option value="local">Local time</option>
      <option>UTC</option>
    </select>
  )
}
