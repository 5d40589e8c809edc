// The user's display preferences, which the browser stores.

function Theme(): JSX.Element {
  const [theme, set] = useState(localStorage.getItem('theme') ?? 'auto')
  useEffect(() => {
    localStorage.setItem('theme', theme)
    document.documentElement.dataset['theme'] = theme
  }, [theme])
  return (
    <select aria-label="Colours" value={theme} onChange={e => set(e.currentTarget.value)}>
      <option value="auto">System colours</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
  )
}

function Times(): JSX.Element {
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
