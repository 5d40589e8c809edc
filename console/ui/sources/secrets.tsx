// A source's secrets: adding, replacing with an overlap, and retiring.
import type { JSX } from 'view'
import { call, type Schemas } from '../api'
import { ActionDialog, ConfirmButton, DialogButton } from '../lib/action-dialog'
import { Field } from '../lib/form'
import { useGet } from '../lib/load'
import { Section } from '../lib/section'
import { Overlap, SecretField, SecretList } from '../secrets'
import type { Me } from '../signin'
import { useProvider, variantOf, Warnings } from './provider'

const signsBacklog =
  'Handlers that send as the provider use only valid secrets, also for unfinished deliveries, so their apps need one.'

interface ReplaceProps {
  source: string
  wrong?: boolean
  caveat?: string | undefined
  close: () => void
  done: () => void
}

// ReplaceSecret replaces a source's secret. If the old secret was wrong, the overlap defaults to none.
export function ReplaceSecret({ source, wrong = false, caveat, close, done }: ReplaceProps): JSX.Element {
  const about = useGet('/sources/{name}', { path: { name: source } })
  const long = isLong(variantOf(useProvider(about.data), about.data))
  const secrets = useGet('/sources/{name}/secrets', { path: { name: source } })
  const ending = secrets.data?.items.filter(s => s.not_after === undefined).length ?? 0
  const warning = `All ${ending} secrets will end. To replace only one, add the new secret and retire the old one.`
  return (
    <ActionDialog
      title={`Replace the secret of ${source}?`}
      act="Replace"
      close={close}
      onAct={async (reason, fields) => {
        const [secret, overlap] = [fields.get('secret') as string, fields.get('overlap') as string]
        await call('post', '/sources/{name}/secrets/rotate', {
          path: { name: source },
          body: { secret, overlap, reason }
        })
        done()
      }}
    >
      <p>The new secret is valid on every instance within a second. {signsBacklog}</p>
      {caveat === undefined ? null : <p class="notice">{caveat}</p>}
      <Warnings items={ending > 1 ? [warning] : []} />
      <Field label="New secret" hint="as the provider shows it">
        <SecretField long={long} />
      </Field>
      <Overlap of="secrets" first={wrong ? '0s' : '24h'} />
    </ActionDialog>
  )
}

// isLong reports whether a variant's secret is a key or certificate of several lines. Other secrets are masked.
export function isLong(v: Schemas['ProviderVariant'] | undefined): boolean {
  return v !== undefined && !/^(hmac|digest|token|paytm|jwt-hs256|none)$/.test(v.scheme)
}

export function SourceSecrets({
  source,
  me,
  done
}: {
  source: Schemas['Source']
  me: Me
  done: () => void
}): JSX.Element {
  const { name } = source
  const list = useGet('/sources/{name}/secrets', { path: { name } })
  const long = isLong(variantOf(useProvider(source), source))
  const changed = () => {
    list.reload()
    done()
  }
  const buttons = (
    <>
      <DialogButton label="Replace" dialog={close => <ReplaceSecret source={name} close={close} done={changed} />} />
      <ConfirmButton
        label="Add"
        title={`Add a secret to ${name}?`}
        onAct={async (reason, fields) => {
          const secret = fields.get('secret') as string
          await call('post', '/sources/{name}/secrets', { path: { name }, body: { secret, reason } })
          changed()
        }}
      >
        <p>Requests signed with this secret will be accepted too. The existing secrets stay valid.</p>
        <Field label="Secret">
          <SecretField long={long} />
        </Field>
      </ConfirmButton>
    </>
  )
  return (
    <Section title="Secrets" buttons={me.may('admin') && buttons}>
      <SecretList
        list={list}
        me={me}
        details
        warning={`Requests signed with this secret will be refused. ${signsBacklog}`}
        retire={secret => call('delete', '/sources/{name}/secrets/{secret}', { path: { name, secret } }).then(changed)}
      />
    </Section>
  )
}
