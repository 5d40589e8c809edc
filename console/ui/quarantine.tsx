// The quarantine page: refused requests, grouped by source and reason.
import { Fragment, type JSX, useState } from 'view'
import { call, type Refused, type Schemas } from './api'
import { Ask, bytes, Copy, count, go, justAfter, link, sentence, Time, Trouble, useGet, useLoad } from './lib'
import { fromBase64, Hex, Json } from './payload'
import { Replace } from './secrets'
import type { Me } from './signin'

const words: Record<string, string> = {
  no_signature: 'Not signed',
  malformed_signature: 'Malformed signature',
  signed_part_missing: 'A signed part is missing',
  signature_mismatch: 'Signed with another secret',
  unknown_key: 'Signed with an unknown key',
  key_unavailable: 'The vendor’s key can’t be fetched',
  timestamp_missing: 'No timestamp',
  timestamp_malformed: 'Malformed timestamp',
  timestamp_too_old: 'Timestamp too old',
  timestamp_too_new: 'Timestamp in the future',
  malformed_body: 'The body can’t be read',
  no_message_id: 'No message id',
  too_large: 'Too large after decompression',
  requirement_failed: 'For another account',
  handshake_refused: 'A handshake for another account',
  address: 'Address not allowed',
  basic_auth: 'Wrong user or password',
  needs_confirmation: 'Needs confirmation',
  different_body: 'Known id with a different body',
  refused: 'Can’t be stored'
}
export const word = (reason: string): string => words[reason] ?? reason

// secretReasons are the refusal reasons that a different secret can fix.
export const secretReasons = ['signature_mismatch', 'unknown_key']

type Filter = Schemas['QuarantineFilter']

export function Quarantine({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const filter = {
    source: query.get('source') || undefined,
    refused_for: query.get('refused_for') || undefined,
    held: query.get('held') === 'true' ? true : undefined
  }
  const cursor = query.get('cursor') ?? undefined
  const reasons = useGet('/quarantine/reasons', {}, 5000)
  const list = useGet('/quarantine', { query: { ...filter, cursor, limit: 50 } }, cursor === undefined ? 5000 : 0)
  const shown: Record<string, string> = {}
  for (const [name, value] of Object.entries(filter)) if (value !== undefined) shown[name] = String(value)
  const reload = () => {
    reasons.reload()
    list.reload()
  }
  const chosen = Object.keys(shown).length > 0
  return (
    <>
      <header class="top">
        <h1>Quarantine</h1>
        <p>Refused requests, kept for a limited time</p>
        <span class="gap" />
        {me.may('operate') && (reasons.data?.items.length ?? 0) > 1 ? (
          <Recheck filter={{ all: true }} done={reload} />
        ) : null}
      </header>
      <Trouble error={reasons.error ?? list.error} retry={reload} />
      {reasons.data?.items.length === 0 ? (
        <div class="empty">
          <h2>Nothing was refused</h2>
          <p>Requests with an invalid signature, timestamp or body appear here, with the reason.</p>
        </div>
      ) : (
        <>
          <div class="reasons">
            {reasons.data?.items.map(r => (
              <Reason key={`${r.source} ${r.refused_for} ${r.held}`} of={r} me={me} done={reload} />
            ))}
          </div>
          <header class="over">
            <h2>{chosen ? 'Requests' : 'Latest requests'}</h2>
            {Object.entries(shown).map(([name, value]) => (
              <span class="choice on" key={name}>
                <b>{name === 'refused_for' ? word(value as string) : name === 'held' ? 'From a queue' : value}</b>
                <button
                  type="button"
                  aria-label={`Remove the filter ${name}`}
                  onClick={() => go('/quarantine?' + new URLSearchParams({ ...shown, [name]: '' }), true)}
                >
                  ✕
                </button>
              </span>
            ))}
          </header>
          {list.data === undefined ? (
            list.error === undefined ? (
              <p class="empty">Loading…</p>
            ) : null
          ) : list.data.items.length === 0 ? (
            <p class="empty">No refused requests match these filters.</p>
          ) : (
            <Requests items={list.data.items} me={me} changed={reload} />
          )}
          <nav class="pages" aria-label="Pages of the list">
            {cursor === undefined ? null : (
              <a class="button" href={link('/quarantine', shown)}>
                Newest
              </a>
            )}
            {list.data?.next === undefined ? null : (
              <a class="button" href={link('/quarantine', { ...shown, cursor: list.data.next })}>
                Older
              </a>
            )}
          </nav>
        </>
      )}
    </>
  )
}

function Reason({ of: r, me, done }: { of: Schemas['RefusalReason']; me: Me; done: () => void }): JSX.Element {
  const [ask, open] = useState<'replace' | 'delete'>()
  const [gone, went] = useState<number>()
  const filter: Filter = { source: r.source, refused_for: r.refused_for, ...(r.held ? { held: true } : {}) }
  const only = { source: r.source, refused_for: r.refused_for, held: r.held ? 'true' : undefined }
  const confirm = r.refused_for === 'needs_confirmation'
  return (
    <section class="group" aria-label={`${word(r.refused_for)}, ${r.source}`}>
      <header>
        <b class="sum">{count(r.count)}</b>
        <div class="main">
          <h2>
            <a href={link('/quarantine', only)}>{word(r.refused_for)}</a> <small>at</small>{' '}
            <a href={link('/sources/' + r.source)}>{r.source}</a>
          </h2>
          <p>{sentence(r.advice)}</p>
          <small>
            <code>{r.refused_for}</code> · latest <Time at={r.newest} relative />
            {r.held ? ' · from a queue, which won’t send them again' : ''}
          </small>
        </div>
        <div class="acts">
          {me.may('admin') && secretReasons.includes(r.refused_for) ? (
            <button type="button" onClick={() => open('replace')}>
              Replace the secret…
            </button>
          ) : null}
          {confirm ? (
            <a class="button" href={link('/quarantine', only)}>
              See the URL
            </a>
          ) : me.may('operate') ? (
            <Recheck filter={filter} done={done} />
          ) : null}
          {me.may('operate') ? (
            <button type="button" class="plain" onClick={() => open('delete')}>
              Delete…
            </button>
          ) : null}
        </div>
      </header>
      {gone === undefined ? null : (
        <p class="result" role="status">
          {count(gone)} deleted…
        </p>
      )}
      {ask === 'replace' ? <Replace source={r.source} wrong close={() => open(undefined)} done={done} /> : null}
      {ask === 'delete' ? (
        <Ask
          title={`Delete ${count(r.count)} refused requests?`}
          act={`Delete ${count(r.count)}`}
          danger
          why={false}
          close={() => open(undefined)}
          onAct={async () => {
            // Delete the listed requests one by one. Requests that arrive meanwhile stay, because the user hasn't seen
            // them.
            let n = 0
            for (let cursor: string | undefined, more = true; more; more = cursor !== undefined) {
              const page = await call('get', '/quarantine', {
                query: {
                  ...only,
                  held: r.held || undefined,
                  to: justAfter(r.newest),
                  limit: 100,
                  cursor
                }
              })
              cursor = page.next
              for (const { id, held } of page.items) {
                if (held !== r.held) continue
                await call('delete', '/quarantine/{id}', { path: { id } })
                went(++n)
              }
            }
            went(undefined)
            done()
          }}
        >
          <p>
            They are deleted permanently{r.held ? ', and the queue won’t send them again' : ''}. {sentence(r.advice)}
          </p>
        </Ask>
      ) : null}
    </section>
  )
}

interface Sum {
  all: number
  genuine: number
  duplicate: number
  why: Record<string, number>
  done: boolean
  dry: boolean
}

// Recheck verifies refused requests again with the current secrets and settings. It does a dry run first, and accepts
// the requests when the user confirms.
export function Recheck({ filter, done }: { filter: Filter; done: () => void }): JSX.Element {
  const [sum, set] = useState<Sum>()
  const [ask, open] = useState(false)
  const [error, fail] = useState<Refused>()
  // Each call verifies one page, and the displayed totals are updated after each.
  const verify = async (dry: boolean, reason = '') => {
    fail(undefined)
    const sum: Sum = { all: 0, genuine: 0, duplicate: 0, why: {}, done: false, dry }
    set({ ...sum })
    for (let cursor: string | undefined; !sum.done; ) {
      const page: Schemas['VerifiedList'] = await call('post', '/quarantine/verify', {
        body: { filter, dry_run: dry, limit: 100, reason, ...(cursor === undefined ? {} : { cursor }) }
      })
      for (const v of page.items) {
        sum.all++
        if (v.genuine) sum.genuine++
        else sum.why[v.refused_for ?? ''] = (sum.why[v.refused_for ?? ''] ?? 0) + 1
        if (v.duplicate) sum.duplicate++
      }
      cursor = page.next
      sum.done = cursor === undefined
      set({ ...sum })
    }
    if (!dry) done()
  }
  const start = (dry: boolean, reason?: string) => {
    verify(dry, reason).catch((e: Refused) => {
      fail(e)
      set(undefined)
    })
  }
  const rest = Object.entries(sum?.why ?? {}).map(([reason, n]) => `${count(n)} ${word(reason).toLowerCase()}`)
  return (
    <>
      <span role="status" class="recheck">
        {sum === undefined ? null : !sum.done ? (
          <>
            {sum.dry ? 'Verified' : 'Accepted'} {count(sum.dry ? sum.all : sum.genuine)}…
          </>
        ) : sum.dry ? (
          <span class={sum.genuine > 0 ? 'good' : ''} title={rest.join(', ')}>
            {sum.genuine > 0
              ? `${count(sum.genuine)} of ${count(sum.all)} would be accepted`
              : `${count(sum.all)} still refused`}
          </span>
        ) : (
          <span class="good">
            {count(sum.genuine)} accepted{sum.duplicate > 0 ? `, ${count(sum.duplicate)} of them duplicates` : ''}
          </span>
        )}
      </span>
      {sum?.done === true && sum.dry && sum.genuine > 0 ? (
        <button type="button" class="primary" onClick={() => open(true)}>
          Accept {count(sum.genuine)}…
        </button>
      ) : (
        <button type="button" disabled={sum?.done === false} onClick={() => start(true)}>
          Verify again
        </button>
      )}
      <Trouble error={error} />
      {ask ? (
        <Ask
          title={`Accept ${count(sum!.genuine)} requests?`}
          act={`Accept ${count(sum!.genuine)}`}
          close={() => open(false)}
          onAct={async reason => start(false, reason)}
        >
          <p>
            They leave the quarantine, are stored with their original time of receipt, and go to the current subscribers.{rest.length === 0 ? '' : ` These requests stay: ${rest.join(', ')}.`}
          </p>
        </Ask>
      ) : null}
    </>
  )
}

function Requests({
  items,
  me,
  changed
}: {
  items: Array<Schemas['Quarantined']>
  me: Me
  changed: () => void
}): JSX.Element {
  const [open, look] = useState('')
  return (
    <table class="list">
      <thead>
        <tr>
          <th scope="col">Reason</th>
          <th scope="col">Source</th>
          <th scope="col">Received</th>
          <th scope="col">From</th>
          <th scope="col" class="number">
            Size
          </th>
        </tr>
      </thead>
      <tbody>
        {items.map(r => (
          <Fragment key={r.id}>
            <tr>
              <td class="main">
                <button
                  type="button"
                  class="fold-row"
                  aria-expanded={open === r.id}
                  onClick={() => look(open === r.id ? '' : r.id)}
                >
                  {word(r.refused_for)}
                </button>
              </td>
              <td>
                <a href={link('/sources/' + r.source)}>{r.source}</a>
              </td>
              <td>
                <Time at={r.received_at} />
              </td>
              <td class="key">{r.client}</td>
              <td class="number">{bytes(r.body_size)}</td>
            </tr>
            {open === r.id ? (
              <tr class="inside">
                <td colSpan={5}>
                  <One of={r} me={me} changed={changed} />
                </td>
              </tr>
            ) : null}
          </Fragment>
        ))}
      </tbody>
    </table>
  )
}

// urls finds the confirmation URLs in a request. They are shown as text, not as links, because the sender isn't
// trusted.
function urls(text: string): string[] {
  try {
    return Object.entries(JSON.parse(text) as object).flatMap(([name, v]) =>
      /url$/i.test(name) && typeof v === 'string' && v.startsWith('https://') && !/cert/i.test(name) ? [v] : []
    )
  } catch {
    return []
  }
}

function One({ of: r, me, changed }: { of: Schemas['Quarantined']; me: Me; changed: () => void }): JSX.Element {
  const detail = useLoad(async signal => await call('get', '/quarantine/{id}', { path: { id: r.id }, signal }), r.id)
  const [ask, open] = useState(false)
  if (detail.data === undefined) return detail.error ? <Trouble error={detail.error} /> : <p class="empty">Loading…</p>
  const data = fromBase64(detail.data.decoded_body ?? detail.data.body)
  const text = new TextDecoder().decode(data)
  const confirm = r.refused_for === 'needs_confirmation' ? urls(text) : []
  return (
    <>
      {confirm.map(url => (
        <p class="asked" key={url}>
          If you created this subscription, open this URL once to confirm it:
          <span class="field">
            <code>{url}</code> <Copy text={url} label="Copy the address" />
          </span>
        </p>
      ))}
      {r.detail === undefined ? null : <p class="asked">Details: {r.detail}</p>}
      {r.different_from === undefined ? null : (
        <p class="asked">
          It has the same id as{' '}
          {r.different_from.map(id => (
            <a key={id} href={link('/messages/' + id)}>
              message {id}{' '}
            </a>
          ))}
        </p>
      )}
      <div class="halves">
        <table class="headers">
          <tbody>
            {[
              { name: 'Method', value: r.method + (detail.data.query === '' ? '' : ' with ?' + detail.data.query) },
              ...detail.data.headers
            ].map((h, i) => (
              <tr key={i}>
                <th scope="row">{h.name}</th>
                <td>{h.value}</td>
              </tr>
            ))}
          </tbody>
        </table>
        {data.length === 0 ? (
          <p class="empty">The body is empty.</p>
        ) : text.includes('\uFFFD') ? (
          <Hex data={data} />
        ) : (
          <Json text={text} />
        )}
      </div>
      {me.may('operate') ? (
        <footer class="acts">
          {r.refused_for === 'needs_confirmation' ? null : <Recheck filter={{ ids: [r.id] }} done={changed} />}
          <button type="button" onClick={() => open(true)}>
            Delete…
          </button>
        </footer>
      ) : null}
      {ask ? (
        <Ask
          title="Delete this refused request?"
          act="Delete"
          danger
          why={false}
          close={() => open(false)}
          onAct={async () => {
            await call('delete', '/quarantine/{id}', { path: { id: r.id } })
            changed()
          }}
        >
          <p>It is deleted permanently{r.held ? ', and the queue won’t send it again' : ''}.</p>
        </Ask>
      ) : null}
    </>
  )
}
