// The attempts of a period, which a bar of a chart opens. The list of messages can't show them: a message can have many
// attempts, and a replay changes its time of delivery.
import type { JSX } from 'view'
import { call, type Schemas } from '../api'
import { countPages } from '../lib/count-pages'
import { capital, count } from '../lib/format'
import { useLoad } from '../lib/load'
import { Crumbs, ErrorBox, Listed, Pagination } from '../lib/page'
import { link, navigate } from '../lib/router'
import { useScan } from '../lib/scan'
import { Status } from '../lib/status'
import { Table } from '../lib/table'
import { Time } from '../lib/time'
import { Chip, type Filter, TimeRange } from './filters'

const path = '/messages/attempts'
const limit = 50

interface Attempt {
  message: string
  handler?: string
  at: string
  answer: string
  replay: boolean
  counts: boolean // false if an operator finished the delivery, or if the result came too late
}

// read returns a page of accepted or of failed attempts.
async function read(failed: boolean, query: object, signal: AbortSignal): Promise<{ items: Attempt[]; next?: string }> {
  if (failed) {
    const page = await call('get', '/attempts', { query, signal })
    const items = page.items.map(({ attempt: a, ...e }) => ({
      ...e,
      at: a.finished_at,
      answer: capital(a.error),
      replay: a.replay_no > 0,
      counts: !a.stale
    }))
    return { ...page, items }
  }
  const page = await call('get', '/outcomes', { query: { ...query, result: 'DONE' }, signal })
  const items = page.items.map(o => ({
    ...o,
    at: o.finished_at,
    answer: o.response_status ? `Answered ${o.response_status}` : 'Delivered',
    replay: o.replay_no > 0,
    counts: o.claimed_at !== undefined
  }))
  return { ...page, items }
}

export function Attempts({ query }: { query: URLSearchParams }): JSX.Element {
  const q = (name: string) => query.get(name) || undefined
  const filter = { source: q('source'), handler: q('handler'), from: q('from'), to: q('to') }
  const [result, cursor] = [q('result'), q('cursor')]
  const failed = result === 'failed'
  const key = JSON.stringify(filter)
  const totals = useLoad(signal => {
    const total = (failed: boolean) =>
      countPages(
        page => read(failed, { ...filter, ...page }, signal),
        a => a.counts
      )
    return Promise.all([total(false), total(true)])
  }, key)
  const list = useScan(
    async (from = cursor, signal) => {
      const page = await read(failed, { ...filter, cursor: from, limit }, signal)
      const items = page.items.filter(a => a.counts)
      const messages = [...new Set(items.map(a => a.message))].join()
      const found = messages === '' ? [] : (await call('get', '/messages', { query: { messages }, signal })).items
      return { ...page, items: items.map(a => ({ attempt: a, message: found.find(m => m.id === a.message) })) }
    },
    key + result + cursor,
    limit
  )
  const set = (change: Filter) => navigate(link(path, { ...filter, result, ...change }).slice(link('').length), true)
  const { from, to, ...subject } = filter
  return (
    <>
      <Crumbs list="messages" />
      <header class="top">
        <h1>Attempts</h1>
        <p>One row for each time that a message was sent to a handler</p>
      </header>
      <div class="filters" role="group" aria-label="Filters">
        {(['source', 'handler'] as const).map(name => {
          const value = filter[name]
          return value && <Chip key={name} name={capital(name)} value={value} drop={() => set({ [name]: '' })} />
        })}
        <TimeRange name="Finished" prefix="" filter={filter} span={3600e3} set={set} />
      </div>
      <div class="selection results" role="group" aria-label="Result">
        {['Delivered', 'Failed attempts'].map((word, n) => (
          <button
            key={word}
            type="button"
            aria-pressed={failed === n > 0}
            onClick={() => set({ result: n > 0 ? 'failed' : '' })}
          >
            {word} {totals.data && count(totals.data[n]!)}
          </button>
        ))}
        {failed ? (
          <a class="link" href={link('/messages', { ...subject, status: 'MANUAL_REQUIRED,FAILED' })}>
            Show the messages that are still parked or failed
          </a>
        ) : (
          <a class="link" href={link('/messages', { ...subject, delivered_from: from, delivered_to: to })}>
            Show the messages that were last delivered in this time
          </a>
        )}
      </div>
      <ErrorBox error={totals.error} retry={totals.reload} />
      <Listed of={list} none={`No ${cursor ? 'older ' : ''}attempt had this result in this time.`}>
        <Table words={['Finished', 'Message', 'Handler', 'Answer', 'Current status']}>
          {list.data?.items.map((a, n) => (
            <Row key={n} of={a.attempt} message={a.message} />
          ))}
        </Table>
      </Listed>
      <Pagination path={path} filter={{ ...filter, result }} cursor={cursor} next={list.data?.next} />
    </>
  )
}

function Row({ of: a, message: m }: { of: Attempt; message: Schemas['Message'] | undefined }): JSX.Element {
  const status = m?.deliveries?.find(d => d.handler === a.handler)?.status
  return (
    <tr>
      <td>
        <Time at={a.at} />
      </td>
      <td class="main clipped">
        <a href={link('/messages/' + a.message)}>{m?.message_type || 'Message ' + a.message}</a>
        {a.replay ? <span class="tag">replay</span> : null}
        <small>{m?.message_id}</small>
      </td>
      <td class="name">{a.handler}</td>
      <td class="wrap">{a.answer}</td>
      <td>{status && <Status of={status} />}</td>
    </tr>
  )
}
