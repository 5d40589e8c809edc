// The gap check on a source's page: up to when the source is complete, its missing events, and its API key.
import { type JSX, useEffect, useState } from 'view'
import { call, type Schemas } from '../api'
import { typesFromText, typesToText } from '../handlers/subscription'
import { mayOverwrite } from '../health/action-texts'
import { withTimes } from '../health/finding-text'
import { ActionDialog } from '../lib/action-dialog'
import { SelectOptions } from '../lib/form'
import { count, inWords } from '../lib/format'
import { useGet, useLoad } from '../lib/load'
import { ErrorBox } from '../lib/page'
import { rebasedList } from '../lib/rebase'
import { link } from '../lib/router'
import { Columns, Fact } from '../lib/table'
import { Time } from '../lib/time'
import type { Me } from '../signin'

type Source = Schemas['Source']
type Check = Schemas['GapCheck']

interface DialogProps {
  source: Source
  close: () => void
  done: () => void
}

const shownEvents = 20

export function SourceGaps({ source, me, done }: { source: Source; me: Me; done: () => void }): JSX.Element | null {
  const path = { name: source.name }
  const [every, setEvery] = useState(5000)
  const gaps = useGet('/sources/{name}/gaps', { path }, every)
  const [ask, setAsk] = useState<'check' | 'key' | 'settings' | 'remove' | 'cancel'>()
  const g = gaps.data
  const check = g?.check
  const running = check?.status === 'running'
  useEffect(() => setEvery(running ? 1000 : 5000), [running])
  const open = g === undefined ? 0 : g.missing.count + g.refused.count
  const events = useLoad(
    async signal =>
      open === 0
        ? []
        : (await call('get', '/sources/{name}/gaps/events', { path, query: { limit: shownEvents }, signal })).items,
    `${source.name} ${open} ${check?.id} ${running}`
  )
  if (g === undefined) return <ErrorBox error={gaps.error} retry={gaps.reload} />
  const on = source.has_api_key === true
  const dialog = {
    source,
    close: () => setAsk(undefined),
    done: () => {
      gaps.reload()
      done()
    }
  }
  const button = (what: typeof ask, label: string) => (
    <button type="button" onClick={() => setAsk(what)}>
      {label}…
    </button>
  )
  // A dry run reports nothing, so its events are only in its sample.
  const dry = check?.dry_run === true && check.sample.length > 0
  return (
    <section class="gaps" aria-label="Gap check">
      <h2>Gap check</h2>
      <ErrorBox error={gaps.error} retry={gaps.reload} />
      <p>
        <b>{withTimes(g.summary)}</b>
      </p>
      {g.list === undefined ? null : <p class="hint">What a check without missing events proves: {g.list.proves}</p>}
      {on ? (
        <dl class="settings">
          <Fact word="Missing events">{source.on_gap === 'store' ? 'stored and delivered' : 'only reported'}</Fact>
          <Fact word="Types that count">
            {g.list?.endpoint_only === true ? 'all' : ['those received', ...(source.gap_types ?? [])].join(', ')}
          </Fact>
          {g.other_types.length === 0 ? null : <Fact word="Other listed types">{g.other_types.join(', ')}</Fact>}
          {check === undefined ? null : <CheckFacts of={check} />}
        </dl>
      ) : null}
      <p class="buttons">
        {on && me.may('operate')
          ? running
            ? button('cancel', 'Cancel the check')
            : button('check', 'Check now')
          : null}
        {on && me.may('admin') ? button('settings', 'Configure the check') : null}
        {g.list !== undefined && me.may('admin')
          ? button('key', on ? 'Replace the API key' : 'Enter an API key')
          : null}
        {on && me.may('admin') ? button('remove', 'Remove the key') : null}
      </p>
      <ErrorBox error={events.error} retry={events.reload} />
      {open === 0 ? null : <Events title="Missing event" of={events.data ?? []} total={open} source={source.name} />}
      {dry && open === 0 ? (
        <Events
          title="Found by the dry run"
          of={check.sample}
          total={check.missing + check.refused}
          source={source.name}
        />
      ) : null}
      {ask === 'check' ? (
        <NewCheck {...dialog} wasChecked={g.checked_until !== undefined} />
      ) : ask === 'key' && g.list !== undefined ? (
        <EnterKey {...dialog} list={g.list} />
      ) : ask === 'settings' ? (
        <Settings {...dialog} />
      ) : ask === 'remove' ? (
        <ActionDialog
          title={`Remove the API key of ${source.name}?`}
          act="Remove"
          danger
          why={false}
          close={dialog.close}
          onAct={() =>
            call('patch', '/sources/{name}', { path, body: { api_key: '', api_config: {} } }).then(dialog.done)
          }
        >
          <p>The gap check stops, so events that never arrive go unnoticed.</p>
        </ActionDialog>
      ) : ask === 'cancel' && check !== undefined ? (
        <ActionDialog
          title={`Cancel check ${check.id}?`}
          act="Cancel the check"
          close={dialog.close}
          onAct={async reason => {
            await call('post', '/sources/{name}/gaps/checks/{id}/cancel', {
              path: { ...path, id: check.id },
              body: { reason }
            })
            dialog.done()
          }}
        >
          <p>Events that the check has already stored stay stored.</p>
        </ActionDialog>
      ) : null}
    </section>
  )
}

function CheckFacts({ of: c }: { of: Check }): JSX.Element {
  const counts = Object.entries({
    missing: c.missing,
    refused: c.refused,
    stored: c.stored,
    'of other types': c.other,
    unreadable: c.unreadable
  })
  return (
    <>
      <Fact word={c.dry_run ? 'Latest check (dry run)' : 'Latest check'}>
        <Time at={c.since} /> to <Time at={c.until} />:{' '}
        {c.wait_until !== undefined ? (
          <>
            the provider asks to wait until <Time at={c.wait_until} />
          </>
        ) : c.queued ? (
          'queued'
        ) : c.status === 'running' ? (
          `running, ${Math.floor(100 * c.progress)}%`
        ) : (
          c.status
        )}
      </Fact>
      <Fact word="Its result">
        {count(c.listed)} listed{counts.map(([word, n]) => (n === 0 ? '' : `, ${count(n)} ${word}`))}. {c.note}{' '}
        {c.error}
      </Fact>
    </>
  )
}

function Events(p: { title: string; of: Array<Schemas['GapEvent']>; total: number; source: string }): JSX.Element {
  return (
    <>
      <table class="list">
        <Columns names={[p.title, 'Happened']} />
        <tbody>
          {p.of.map(e => (
            <tr key={e.message_id}>
              <td class="main">
                <b>{e.message_type || 'no type'}</b>
                <small>{e.message_id}</small>
                {e.request === undefined ? null : (
                  <div>
                    <a href={link('/quarantine', { source: p.source })}>refused, but genuine</a>
                  </div>
                )}
                {e.problem === undefined ? null : <div>{e.problem}</div>}
              </td>
              <td>
                <Time at={e.time} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {p.total > shownEvents ? <p class="hint">These are the oldest {shownEvents}.</p> : null}
    </>
  )
}

const unsettled = 15 * 60e3 // milliseconds; a check leaves out younger events

function NewCheck({ source, wasChecked, close, done }: DialogProps & { wasChecked: boolean }): JSX.Element {
  // The first check begins at the source's creation, so a new source has nothing to continue.
  const canContinue = wasChecked || Date.parse(source.created_at) < Date.now() - unsettled
  const spans = {
    ...(canContinue && { 0: 'since the previous check' }),
    1: 'the last day',
    3: 'the last 3 days',
    30: 'the last 30 days'
  }
  const modes = { report: 'report them', dry_run: 'only show them (dry run)', store: 'take them in and deliver them' }
  const [mode, setMode] = useState('report')
  return (
    <ActionDialog
      title={`Check ${source.name} for missing events?`}
      act="Check"
      close={close}
      onAct={async (reason, fields) => {
        const days = Number(fields.get('days'))
        const since = days === 0 ? {} : { since: new Date(Date.now() - days * 864e5).toISOString() }
        const other_version = fields.has('other_version')
        const body = { ...since, reason, dry_run: mode === 'dry_run', store: mode === 'store', other_version }
        await call('post', '/sources/{name}/gaps/checks', { path: { name: source.name }, body })
        done()
      }}
    >
      <p>inboxd compares the provider’s event list with the inbox, except for the last 15 minutes.</p>
      <label class="wide">
        Span
        <select name="days" data-field="since">
          <SelectOptions of={spans} />
        </select>
      </label>
      <label class="wide">
        Missing events
        <select value={mode} onChange={e => setMode(e.currentTarget.value)}>
          <SelectOptions of={modes} />
        </select>
      </label>
      {mode === 'store' ? (
        <fieldset>
          <label>
            <input type="checkbox" name="other_version" /> Include other API versions than the webhooks have
          </label>
        </fieldset>
      ) : null}
      <div class="caveats">{mode === 'store' ? <p>{mayOverwrite}</p> : null}</div>
    </ActionDialog>
  )
}

function EnterKey({ source, list, close, done }: DialogProps & { list: Schemas['ProviderEvents'] }): JSX.Element {
  const fields = list.config ?? []
  const [typed, setTyped] = useState<Record<string, string>>()
  const config = { ...source.api_config, ...typed }
  return (
    <ActionDialog
      title={`API key for ${source.name}`}
      act="Save the key"
      why={false}
      close={close}
      onAct={async (_, form) => {
        const entries = fields.map(({ name }) => [name, config[name]?.trim() ?? '']).filter(([, value]) => value !== '')
        // An empty key would remove the stored one. The API refuses a blank one.
        const body = {
          api_key: (form.get('key') as string).trim() || ' ',
          api_config: typed && Object.fromEntries(entries)
        }
        await call('patch', '/sources/{name}', { path: { name: source.name }, body })
        done()
      }}
    >
      <p>The key is stored encrypted, never shown again, and sent only to {list.hosts.join(' or ')}.</p>
      <p>The least right that it needs: {list.right}.</p>
      <label class="wide">
        API key <small>{list.key}</small>
        <textarea name="key" data-field="api_key" required autocomplete="off" spellcheck={false} />
      </label>
      {fields.map(f => (
        <label key={f.name} class="wide">
          {inWords(f.name)} <small>{f.about}</small>
          <input
            data-field={f.name}
            value={config[f.name] ?? ''}
            onInput={e => setTyped({ ...typed, [f.name]: e.currentTarget.value })}
            required={f.required}
            autocomplete="off"
            spellcheck={false}
          />
        </label>
      ))}
    </ActionDialog>
  )
}

function Settings({ source, close, done }: DialogProps): JSX.Element {
  // Each is undefined until the user changes it, because a colleague may change it meanwhile.
  const [onGap, setOnGap] = useState<'report' | 'store'>()
  const [types, setTypes] = useState<{ opened: string[]; text: string }>()
  const current = source.gap_types ?? []
  const store = (onGap ?? source.on_gap) === 'store'
  return (
    <ActionDialog
      title={`Gap check of ${source.name}`}
      act="Save"
      why={false}
      close={close}
      onAct={async () => {
        const wanted = types && rebasedList(types.opened, typesFromText(types.text), current)
        const body = { on_gap: onGap, gap_types: wanted }
        await call('patch', '/sources/{name}', { path: { name: source.name }, body })
        done()
      }}
    >
      <label class="wide">
        Missing events
        <select
          value={store ? 'store' : 'report'}
          onChange={e => setOnGap(e.currentTarget.value as 'report' | 'store')}
        >
          <SelectOptions of={{ report: 'only report them', store: 'store and deliver them' }} />
        </select>
      </label>
      {store ? (
        <p>
          Handlers may get these events after newer ones. A handler that signs as the provider gets them signed like its
          other events. Other handlers get them without the provider’s signature.
        </p>
      ) : null}
      <label class="wide">
        More types <small>they count even if the source has never had them; one per line, * matches any text</small>
        <textarea
          data-field="gap_types"
          value={types?.text ?? typesToText(current)}
          onInput={e => setTypes({ opened: types?.opened ?? current, text: e.currentTarget.value })}
          spellcheck={false}
        />
      </label>
    </ActionDialog>
  )
}
