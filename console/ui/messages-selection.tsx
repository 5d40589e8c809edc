// Retrying or replaying the messages that are selected in the list.
import { type JSX, useEffect, useState } from 'view'
import { type ApiError, call, type Schemas } from './api'
import { ActionDialog } from './lib/action-dialog'
import { count } from './lib/format'
import { ErrorBox } from './lib/page'

type Message = Schemas['Message']

// SelectionDialog retries or replays the selected messages as a job. A replay needs one job for each final status.
export function SelectionDialog({
  action,
  messages,
  close,
  done
}: {
  action: 'retry' | 'replay'
  messages: Message[]
  close: () => void
  done: (job: string) => void
}): JSX.Element {
  const [plans, setPlans] = useState<Array<[body: Schemas['NewJob'], plan: Schemas['JobPlan']]>>()
  const [error, setError] = useState<ApiError>()
  useEffect(() => {
    const ids = messages.map(m => m.id)
    const ended = (['DONE', 'DISCARDED', 'UNROUTED', 'DUPLICATE'] as const).filter(s =>
      messages.some(m => m.status === s || m.deliveries?.some(d => d.status === s))
    )
    const jobs: Array<Schemas['NewJob']> =
      action === 'retry'
        ? [{ action, filter: { messages: ids, failed: true } }]
        : ended.map(status => ({ action, filter: { messages: ids, status } }))
    Promise.all(
      jobs.map(
        async (body): Promise<[Schemas['NewJob'], Schemas['JobPlan']]> => [
          body,
          (await call('post', '/jobs', { body: { ...body, dry_run: true } })) as Schemas['JobPlan']
        ]
      )
    ).then(all => setPlans(all.filter(([, plan]) => plan.deliveries > 0)), setError)
  }, [])
  const n = plans?.reduce((n, [, plan]) => n + plan.deliveries, 0) ?? 0
  const word = action === 'retry' ? 'Retry' : 'Replay'
  return (
    <ActionDialog
      title={`${word} ${messages.length === 1 ? 'one message' : count(messages.length) + ' messages'}?`}
      act={n === 0 ? word : `${word} ${count(n)}`}
      close={close}
      ready={n > 0}
      onAct={async reason => {
        let id = ''
        for (const [body] of plans!)
          id = ((await call('post', '/jobs', { body: { ...body, reason } })) as Schemas['Job']).id
        done(id)
      }}
    >
      <p>
        {action === 'retry'
          ? 'Their parked and failed deliveries are retried now, oldest first.'
          : 'Each message is sent to its handlers again. A message without deliveries goes to the current subscribers.'}
      </p>
      <ErrorBox error={error} />
      {plans === undefined ? (
        <p class="empty">{error === undefined ? 'Counting…' : ''}</p>
      ) : n === 0 ? (
        <p class="empty">
          {action === 'retry'
            ? 'The selected messages have no parked or failed deliveries.'
            : 'The selected messages have no finished deliveries.'}
        </p>
      ) : (
        <table class="plan">
          <tbody>
            {plans.flatMap(([body, plan]) =>
              plan.groups.slice(0, 6).map(g => (
                <tr key={`${body.filter.status} ${g.handler} ${g.message_type}`}>
                  <th scope="row">
                    {g.message_type === '' ? 'no type' : g.message_type} <small>to {g.handler}</small>
                  </th>
                  <td class="number">{count(g.deliveries)}</td>
                </tr>
              ))
            )}
          </tbody>
        </table>
      )}
    </ActionDialog>
  )
}
