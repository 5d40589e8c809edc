// The settings tab of a handler: its subscription, transform, secrets and settings, and who has changed them.
import type { JSX } from 'view'
import { call, type Schemas } from '../api'
import { DeleteSection } from '../delete'
import { capital, count } from '../lib/format'
import { lazy } from '../lib/lazy'
import { Listed } from '../lib/page'
import { useScan } from '../lib/scan'
import { Section } from '../lib/section'
import { Time } from '../lib/time'
import { Compare } from '../messages/payload'
import type { Me } from '../signin'
import { entryWords } from '../system/audit-words'
import { backlog, type Stats } from './handlers'
import { HandlerSecrets } from './secrets'
import { HandlerSettings } from './settings'
import { Subscribed } from './subscription-section'

const HandlerTransform = lazy(async () => (await import('../on-demand')).HandlerTransform)

interface Props {
  handler: Schemas['Handler']
  stats: Stats | undefined
  me: Me
  done: () => void
}

export function SettingsTab({ handler: h, stats: s, me, done }: Props): JSX.Element {
  const { name } = h
  return (
    <>
      <Subscribed handler={h} me={me} done={done} />
      {h.format ? null : <HandlerTransform handler={h} me={me} done={done} />}
      <div class="halves">
        <div>
          <HandlerSecrets handler={h} me={me} done={done} />
          {me.is('admin') ? <AuditEntries key={h.updated_at} of={h} /> : null}
        </div>
        <HandlerSettings handler={h} me={me} done={done} />
      </div>
      {me.may('admin') ? (
        <DeleteSection
          kind="handler"
          name={name}
          createdAt={h.created_at}
          effect={
            (s === undefined || backlog(s).count === 0 ? '' : `It has a backlog of ${count(backlog(s))} so far. `) +
            'Discarded messages are kept for at least a week. ' +
            'You can replay them to another handler while their source exists.'
          }
        />
      ) : null}
    </>
  )
}

const shownChanges = 10

// AuditEntries lists the audit entries of the handler. Only the action tells them from those of a source or a token
// with the same name, and only the time from those of a deleted handler.
function AuditEntries({ of: { name, created_at } }: { of: Schemas['Handler'] }): JSX.Element {
  const isOwn = (e: Schemas['AuditEntry']) =>
    e.action.startsWith('handler.') && Date.parse(e.at) >= Date.parse(created_at)
  const read = async (cursor: string | undefined, signal: AbortSignal) => {
    const page = await call('get', '/audit', { query: { object: name, cursor, limit: 100 }, signal })
    return { ...page, items: page.items.filter(isOwn) }
  }
  const list = useScan(read, name, shownChanges)
  const text = (of: unknown) => JSON.stringify(of ?? {})
  return (
    <Section title="Changes">
      <Listed of={list} none="The audit has no changes of this handler.">
        <ul class="changes">
          {list.data?.items.slice(0, shownChanges).map(e => (
            <li key={e.id}>
              <details>
                <summary>
                  <Time at={e.at} /> <b>{capital(entryWords(e)[1])}</b> by {e.actor}
                  {e.reason === undefined ? null : <small> {e.reason}</small>}
                </summary>
                <Compare now={text(e.after)} before={text(e.before)} />
              </details>
            </li>
          ))}
        </ul>
      </Listed>
    </Section>
  )
}
