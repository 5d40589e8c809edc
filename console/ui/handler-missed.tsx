// The stored messages that match a new handler, and the offer to deliver them.

const periods = { 'Any time': 0, 'The last hour': 1, 'The last 24 hours': 24, 'The last 7 days': 168 }

export function Missed({ handler }: { handler: string }): JSX.Element | null {
  const [period, choose] = useState<{ hours: number; from?: string }>({ hours: 0 })
  const [job, follow] = useState<string>()
  const [sending, send] = useState(false)
  const [error, fail] = useState<Refused>()
  const body: Schemas['NewJob'] = {
    action: 'replay',
    to_handler: handler,
    filter: { missed: true, ...(period.from === undefined ? {} : { from: period.from }) }
  }
  const plan = useLoad(
    async signal => (await call('post', '/jobs', { body: { ...body, dry_run: true }, signal })) as Schemas['JobPlan'],
    JSON.stringify(body)
  )
  if (job !== undefined) return <FollowJob id={job} />
  if (plan.data === undefined) return <Trouble error={plan.error} retry={plan.reload} />
  const { deliveries, at_least = false } = plan.data
  const none = deliveries === 0 && !at_least
  if (none && period.hours === 0 && !plan.busy) return null
  return (
    <section class="job" aria-label="Stored messages">
      <b role="status">
        {count({ count: deliveries, at_least })} stored {deliveries === 1 ? 'message matches' : 'messages match'}{' '}
        {handler}
      </b>
      <select
        aria-label="Received in"
        value={period.hours}
        onChange={e => {
          const hours = +e.currentTarget.value
          choose(hours === 0 ? { hours } : { hours, from: new Date(Date.now() - hours * 3600e3).toISOString() })
        }}
      >
        {Object.entries(periods).map(([word, hours]) => (
          <option key={hours} value={hours}>
            {word}
          </option>
        ))}
      </select>
      <button
        type="button"
        disabled={none || sending || plan.busy}
        onClick={() => {
          send(true)
          call('post', '/jobs', { body })
            .then(created => follow((created as Schemas['Job']).id), fail)
            .finally(() => send(false))
        }}
      >
        Deliver them
      </button>
      <Trouble error={error ?? plan.error} />
    </section>
  )
}
