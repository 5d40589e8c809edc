// The quarantine page: refused requests, grouped by source and reason.
import { type JSX, useEffect, useState } from 'view'
import { call, type Schemas } from '../api'
import { DialogButton } from '../lib/action-dialog'
import { countPages } from '../lib/count-pages'
import { count, plural, sentence } from '../lib/format'
import { useGet, useLoad } from '../lib/load'
import { ErrorBox, Listed, Pagination } from '../lib/page'
import { link, navigate } from '../lib/router'
import { useList } from '../lib/scan'
import { Time } from '../lib/time'
import type { Me } from '../signin'
import { DeleteGroup } from './quarantine-delete'
import { Requests } from './quarantine-requests'
import { Accepted, type Outcome, Recheck } from './quarantine-verify'
import { reasonLabel, secretReasons } from './refusal-reasons'
import { ReplaceSecret } from './secrets'

type Filter = Schemas['QuarantineFilter']

export function Quarantine({ query, me }: { query: URLSearchParams; me: Me }): JSX.Element {
  const filter = {
    source: query.get('source') || undefined,
    refused_for: query.get('refused_for') || undefined,
    held: query.get('held') === 'true' ? true : undefined,
    from: query.get('from') || undefined,
    to: query.get('to') || undefined
  }
  const cursor = query.get('cursor') ?? undefined
  const reasons = useGet(
    '/quarantine/reasons',
    { query: { source: filter.source, from: filter.from, to: filter.to } },
    5000
  )
  const groups = reasons.data?.items.filter(
    r => r.refused_for === (filter.refused_for ?? r.refused_for) && (r.held || !filter.held)
  )
  const list = useList('/quarantine', { query: { ...filter, cursor, limit: 50 } }, cursor === undefined ? 5000 : 0)
  const shown: Record<string, string> = {}
  for (const [name, value] of Object.entries(filter)) if (value !== undefined) shown[name] = String(value)
  const reload = () => {
    reasons.reload()
    list.reload()
  }
  const total = useLoad(
    async signal =>
      filter.from === undefined
        ? undefined
        : await countPages(page => call('get', '/quarantine', { query: { ...filter, ...page }, signal })),
    JSON.stringify([filter, list.data?.items[0]?.id])
  ).data
  const [outcome, setOutcome] = useState<Outcome>()
  useEffect(() => setOutcome(undefined), [JSON.stringify(filter)])
  const verifiable = groups?.filter(r => !r.source_deleted) ?? []
  const chosen = Object.keys(shown).length > 0
  return (
    <>
      <header class="top">
        <h1>Quarantine</h1>
        <p>Refused requests, kept for a limited time</p>
        <span class="gap" />
        {me.may('operate') && (groups?.length ?? 0) > 1 && verifiable.length > 0 ? (
          <Recheck
            key={JSON.stringify(filter)}
            filter={chosen ? filter : { all: true }}
            requests={verifiable.reduce((n, r) => n + r.count.count, 0)}
            show={setOutcome}
          />
        ) : null}
      </header>
      <ErrorBox error={reasons.error} retry={reload} />
      <Accepted of={outcome} />
      {groups?.length === 0 && !chosen ? (
        <div class="empty">
          <h2>{outcome === undefined ? 'Nothing was refused' : 'The quarantine is empty'}</h2>
          <p>Requests with an invalid signature, timestamp or body appear here, with the reason.</p>
        </div>
      ) : (
        <>
          <div class="reasons">
            {groups?.map(r => (
              <Reason
                key={`${r.reference ?? r.source} ${r.refused_for} ${r.held} ${filter.from} ${filter.to}`}
                of={r}
                period={{ from: filter.from, to: filter.to }}
                me={me}
                done={reload}
                show={setOutcome}
              />
            ))}
          </div>
          <header class="over">
            <h2>{total ? plural(total, 'request') : chosen ? 'Requests' : 'Latest requests'}</h2>
            {Object.entries(shown).map(([name, value]) => (
              <span class="choice on" key={name}>
                <b>
                  {name === 'refused_for' ? (
                    reasonLabel(value as string)
                  ) : name === 'held' ? (
                    'From a queue'
                  ) : name === 'source' ? (
                    value
                  ) : (
                    <>
                      {name === 'from' ? 'Since' : 'Before'} <Time at={value} />
                    </>
                  )}
                </b>
                <button
                  type="button"
                  aria-label={`Remove the filter ${name}`}
                  onClick={() => navigate('/quarantine?' + new URLSearchParams({ ...shown, [name]: '' }), true)}
                >
                  ✕
                </button>
              </span>
            ))}
          </header>
          <Listed of={list} none={`No ${cursor ? 'older ' : ''}refused requests match these filters.`}>
            <Requests items={list.data?.items ?? []} me={me} changed={reload} show={setOutcome} />
          </Listed>
          <Pagination path="/quarantine" filter={shown} cursor={cursor} next={list.data?.next} />
        </>
      )}
    </>
  )
}

interface ReasonProps {
  of: Schemas['RefusalReason']
  period: { from: string | undefined; to: string | undefined }
  me: Me
  done: () => void
  show: (outcome: Outcome | undefined) => void
}

function Reason({ of: r, period, me, done, show }: ReasonProps): JSX.Element {
  const reference = r.reference ?? r.source
  const source = r.source_deleted ? reference : r.source
  const filter: Filter = { ...period, source: reference, refused_for: r.refused_for, ...(r.held ? { held: true } : {}) }
  const only = { ...period, source, refused_for: r.refused_for, held: r.held ? 'true' : undefined }
  const confirm = r.refused_for === 'needs_confirmation'
  return (
    <section class="group" aria-label={`${reasonLabel(r.refused_for)}, ${source}`}>
      <header>
        <b class="sum">{count(r.count)}</b>
        <div class="main">
          <h2>
            <a href={link('/quarantine', only)}>{reasonLabel(r.refused_for)}</a>{' '}
            <small>{r.source_deleted ? 'at the deleted source' : 'at'}</small>{' '}
            <a href={link('/sources/' + source)}>{r.source}</a>
          </h2>
          <p>{sentence(r.advice)}</p>
          <small>
            <code>{r.refused_for}</code> · latest <Time at={r.newest} relative />
            {r.held ? ' · from a queue, which won’t send them again' : ''}
          </small>
        </div>
        <div class="acts">
          {me.may('admin') && !r.source_deleted && secretReasons.includes(r.refused_for) ? (
            <DialogButton
              label="Replace the secret"
              dialog={close => <ReplaceSecret source={r.source} refused close={close} done={done} />}
            />
          ) : null}
          {r.source_deleted ? null : confirm ? (
            <a class="button" href={link('/quarantine', only)}>
              See the URL
            </a>
          ) : me.may('operate') ? (
            <Recheck filter={filter} requests={r.count.count} show={show} />
          ) : null}
          {me.may('operate') ? (
            <DialogButton
              label="Delete"
              look="destructive"
              dialog={close => <DeleteGroup of={r} period={period} close={close} done={done} />}
            />
          ) : null}
        </div>
      </header>
    </section>
  )
}
