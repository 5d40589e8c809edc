// The page of one source: its health and findings, above the tabs for its activity and its settings.
import { Fragment, type JSX, useEffect, useState } from 'view'
import { call, type Schemas } from '../api'
import { DeleteSection } from '../delete'
import { subscribes } from '../handlers/handlers'
import { mayStillBeWrong, needsSecret } from '../health/finding-rows'
import { Findings } from '../health/findings'
import { Health } from '../health/health'
import { ConfirmButton, DialogButton } from '../lib/action-dialog'
import { TextField } from '../lib/form'
import { capital, plural } from '../lib/format'
import { lazy } from '../lib/lazy'
import { useGet } from '../lib/load'
import { Crumbs, ErrorBox } from '../lib/page'
import { link } from '../lib/router'
import { Tabs } from '../lib/tabs'
import { LoadingOrDeleted } from '../messages/deleted'
import type { Me } from '../signin'
import { SourceActivity } from './activity'
import { SourceAddress } from './address'
import { Connection } from './connection'
import { Tested, useProvider, Vendor, Warnings } from './provider'
import { secretReasons } from './refusal-reasons'
import { ReplaceSecret, SourceSecrets } from './secrets'
import { SourceSettings } from './settings'

const SourceGaps = lazy(async () => (await import('../on-demand')).SourceGaps)

export function SourcePage({ name, query, me }: { name: string; query: URLSearchParams; me: Me }): JSX.Element {
  const source = useGet('/sources/{name}', { path: { name } }, 5000)
  const handlers = useGet('/handlers', {}, 60000)
  const s = source.data
  const provider = useProvider(s)
  const [tested, setTested] = useState<Schemas['SourceTested']>()
  useEffect(() => setTested(undefined), [s?.updated_at]) // the test says nothing about other secrets or settings
  if (s === undefined) return <LoadingOrDeleted kind="source" name={name} of={source} />
  const takers = handlers.data?.items.filter(h => subscribes(h, name)).map(h => h.name) ?? []
  const requests = s.provider !== 'outbox' && s.queue === ''
  const vendor = provider?.facts.vendor ?? s.provider
  const findings = s.health?.findings ?? []
  const rowOffersSecret = findings.some(f => needsSecret(f, findings) || mayStillBeWrong(f, findings))
  // An app that checks the provider's signature takes a test event for a real one.
  const testRole = handlers.data?.items.some(h => h.as_provider && subscribes(h, name)) ? 'admin' : 'operate'
  const canTest = s.testable === true && me.may(testRole)
  const settings = (
    <>
      <div class="halves">
        <div>
          {s.url === undefined ? null : (
            <SourceAddress source={s} url={s.url} vendor={vendor} me={me} done={source.reload} />
          )}
          {requests ? (
            <SourceSecrets source={s} me={me} done={source.reload} />
          ) : (
            <Connection source={s} me={me} done={source.reload} />
          )}
          {requests ? <SourceGaps source={s} me={me} done={source.reload} /> : null}
          {provider === undefined || !requests ? null : <Vendor of={provider} />}
        </div>
        <SourceSettings source={s} provider={provider} me={me} done={source.reload} />
      </div>
      {me.may('admin') ? (
        <DeleteSection
          kind="source"
          name={name}
          createdAt={s.created_at}
          effect={
            (requests
              ? 'The provider will get 404 responses, and may drop its events.'
              : 'inboxd stops reading from it.') +
            ' Stored messages are kept and still delivered, but a handler of a new source won’t get them.' +
            (requests ? ' Its secret stays only while it signs unfinished deliveries as the provider.' : '')
          }
        />
      ) : null}
    </>
  )
  // The key closes the forms and dialogs if another source takes the name.
  return (
    <Fragment key={s.created_at}>
      <Crumbs list="sources" />
      <header class="top">
        <h1>{name}</h1>
        <p>{capital(vendor)}</p>
        <Health of={source.current?.health} />
        <span class="gap" />
        {me.may('admin') && !rowOffersSecret && secretReasons.includes(s.refusing?.refused_for ?? '') ? (
          <DialogButton
            label="Replace the secret"
            dialog={close => <ReplaceSecret source={name} refused close={close} done={source.reload} />}
          />
        ) : null}
        {canTest ? <Test name={name} takers={takers} done={setTested} /> : null}
        {me.may('admin') ? (
          <a class="button" href={link('/handlers', { new: '1', source: name })}>
            Add an app
          </a>
        ) : null}
      </header>
      <ErrorBox error={source.error} />
      {tested === undefined ? null : <Tested of={tested} />}
      <Findings items={findings} me={me} changed={source.reload} own />
      <Warnings items={s.warnings} />
      <Tabs
        query={query}
        activity={<SourceActivity source={s} requests={requests} takers={takers} me={me} />}
        settings={settings}
      />
    </Fragment>
  )
}

function Test(p: { name: string; takers: string[]; done: (t: Schemas['SourceTested']) => void }): JSX.Element {
  const { name, takers, done } = p
  return (
    <ConfirmButton
      label="Send a test event"
      title={`Send ${name} a test event?`}
      act="Send it"
      onAct={async (reason, fields) => {
        const type = fields.get('type') as string
        const body = type === '' ? { reason } : { reason, message_type: type }
        done(await call('post', '/sources/{name}/test', { path: { name }, body }))
      }}
    >
      <p>
        inboxd creates a sample event, signs it like the provider, and stores it.{' '}
        {takers.length === 0
          ? 'No handler subscribes to this source.'
          : `${takers.length > 5 ? plural(takers.length, 'handler') : takers.join(', ')} may receive it like a real event.`}
      </p>
      <TextField
        label="Message type"
        hint="leave empty for a typical type"
        name="type"
        data-field="message_type"
        maxLength={200}
      />
    </ConfirmButton>
  )
}
