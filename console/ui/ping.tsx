// The button that pings a handler.

export function Ping({ name }: { name: string }): JSX.Element {
  const [p, set] = useState<Schemas['Ping'] | 'busy'>()
  return (
    <span class="ping">
      <span role="status">
        {p === undefined ? null : p === 'busy' ? (
          'Sending…'
        ) : p.ok ? (
          <span class="good">
            {p.response_status === undefined ? 'Reached' : `Answered ${p.response_status}`} in {brief(p.duration)}
          </span>
        ) : (
          <span class="bad">{p.error}</span>
        )}
      </span>
      <button
        type="button"
        disabled={p === 'busy'}
        onClick={() => {
          set('busy')
          call('post', '/handlers/{name}/ping', { path: { name } }).then(set, (e: Refused) =>
            set({ ok: false, error: e.message, duration: '', class: '', response_body: '' })
          )
        }}
      >
        Ping
      </button>
    </span>
  )
}
