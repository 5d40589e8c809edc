// The list of erasures on the page Jobs.
import { Fragment, type JSX, useEffect, useState } from 'view'
import { call, type Schemas } from '../api'
import { endings, selectionText } from '../jobs/text'
import { ConfirmButton } from '../lib/action-dialog'
import { plural, tallied } from '../lib/format'
import { ErrorBox, Stopped } from '../lib/page'
import { link } from '../lib/router'
import { useList } from '../lib/scan'
import { Mark } from '../lib/status'
import { Columns } from '../lib/table'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { counted } from './erase'
import { maxSelected } from './list'
import { Spared } from './spared'

type Erasure = Schemas['Erasure']

const shownLeft = 10

// Erasures shows nothing if there has never been an erasure.
export function Erasures({ me }: { me: Me }): JSX.Element | null {
  const [quick, setQuick] = useState(false)
  const [cursor, setCursor] = useState<string>()
  const list = useList('/erasures', { query: { limit: 10, cursor } }, quick ? 1000 : 10000)
  const items = list.data?.items ?? []
  const running = items.some(e => e.status === 'running')
  useEffect(() => setQuick(running), [running])
  if (items.length === 0 && !list.stopped) return <ErrorBox error={list.error} retry={list.reload} />
  return (
    <section aria-labelledby="erasures">
      <h2 id="erasures">Erasures</h2>
      <ErrorBox error={list.error} retry={list.reload} />
      <table class="list">
        <Columns names={['Erasure', 'Created by', 'Created', 'Result', 'Details']} actions />
        <tbody>
          {items.map(e => (
            <tr key={e.id}>
              <td class="main">
                <b>{erasedText(e)}</b> <small class="sentence">{selectionText(e.filter, e.searched_by)}</small>
              </td>
              <td class="wrap">
                {e.by} <small>{e.reason}</small>
              </td>
              <td>
                <Time at={e.created_at} />
              </td>
              <td>
                <Result of={e} />
              </td>
              <td class="wrap">
                <Counts of={e} />
              </td>
              <td class="acts">
                {e.status === 'running' && me.may('admin') ? (
                  <ConfirmButton
                    label="Cancel"
                    title={'Cancel this erasure?'}
                    act="Cancel the erasure"
                    onAct={reason =>
                      call('post', '/erasures/{id}/cancel', { path: { id: e.id }, body: { reason } }).then(list.reload)
                    }
                  >
                    <p>Messages that it has already erased stay erased.</p>
                  </ConfirmButton>
                ) : null}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Stopped of={list} />
      <nav class="pages" aria-label="More erasures">
        {cursor === undefined ? null : (
          <button type="button" onClick={() => setCursor(undefined)}>
            Newest erasures
          </button>
        )}
        {list.data?.next === undefined ? null : (
          <button type="button" onClick={() => setCursor(list.data?.next)}>
            Older erasures
          </button>
        )}
      </nav>
    </section>
  )
}

// erasedText says what an erasure has done, such as "Erased 3 messages".
export const erasedText = (e: Erasure): string => `Erased ${plural(e.erased, 'message')}${endings[e.status]}`

function Result({ of: e }: { of: Erasure }): JSX.Element {
  if (e.status === 'failed') return <Mark tone="bad" word="Failed" />
  if (e.status === 'cancelled') return <Mark tone="note" word="Cancelled" />
  const isIncomplete = e.left > 0 || (e.left_requests ?? e.unsearched ?? e.new_matches ?? e.skipped) !== undefined
  if (e.status === 'done')
    return isIncomplete ? <Mark tone="bad" word="Incomplete" /> : <Mark tone="good" word="Done" />
  return <Mark tone="wait" word={e.searched === 0 ? 'Waiting for the leader' : 'Running'} />
}

function Counts({ of: e }: { of: Erasure }): JSX.Element {
  const results = [
    `Erasure ${e.id} examined ${counted(e.searched, 'message or request', 'messages and requests')}.`,
    tallied('message', [
      [e.undecided, 'made the expression fail'],
      [e.unsearched, `could not be searched completely (${e.unsearched_detail})`]
    ]),
    tallied('request', [[e.quarantined, 'were deleted from the quarantine']]),
    tallied('delivery', [[e.discarded, 'were discarded']]),
    tallied('message', [[e.skipped, 'had changed since the count, and were not erased']])
  ]
  return (
    <>
      {results.join(' ')}
      {e.left === 0 ? null : (
        <div>
          {tallied('message', [[e.left, 'have unfinished deliveries and were not erased']]).replace('.', ':')}{' '}
          {e.left === 1 ? 'message' : 'messages'}
          {e.left_messages.slice(0, shownLeft).map(id => (
            <Fragment key={id}>
              {' '}
              <a href={link('/messages/' + id)}>{id}</a>
            </Fragment>
          ))}
          {e.left > shownLeft ? ' …' : null}
        </div>
      )}
      <Spared of={e} />
      <NewMatches of={e} />
      {e.error === undefined ? null : <div class="bad">{e.error}</div>}
    </>
  )
}

// NewMatches reports what the erasure has found but its dialog hadn't counted. Their list offers to erase them.
function NewMatches({ of: e }: { of: Erasure }): JSX.Element | null {
  if (e.new_matches === undefined) return null
  const numbers = e.new_messages?.slice(0, maxSelected) ?? []
  return (
    <div>
      Not erased: {counted(e.new_matches, 'new match', 'new matches')} since the count.{' '}
      {numbers.length === 0 ? null : (
        <a class="link" href={link('/messages', { messages: numbers.join(), notices: 'true' })}>
          Show {plural(numbers.length, 'message')}
        </a>
      )}
      {numbers.length < e.new_matches ? ' Search and erase again to include all of them.' : null}
    </div>
  )
}
