// A source's secrets: adding, replacing with an overlap, and retiring.
import { type JSX, useState } from 'view'
import { call, type Schemas } from './api'
import { ActionDialog } from './lib/action-dialog'
import { useGet } from './lib/load'
import { useProvider } from './provider'
import { Overlap, SecretField, SecretList } from './secrets'
import type { Me } from './signin'

interface ReplaceProps {
  source: string
  close: () => void
  done: () => void
}

// ReplaceSecret replaces a source's secret. If the old secret was wrong, the overlap defaults to none.
export function ReplaceSecret({ source, wrong = false, close, done }: ReplaceProps & { wrong?: boolean }): JSX.Element {
  const about = useGet('/sources/{name}', { path: { name: source } })
  const long = isLong(useProvider(about.data?.provider), about.data?.variant)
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
      <p>The new secret is valid on every instance within a second.</p>
      <label class="wide">
        New secret <small>as the provider shows it</small>
        <SecretField long={long} />
      </label>
      <label class="wide">
        The current secrets
        <Overlap first={wrong ? '0s' : '24h'} />
      </label>
    </ActionDialog>
  )
}

// isLong reports whether a provider's secret is a key or certificate of several lines. Other secrets are masked.
export function isLong(provider: Schemas['Provider'] | undefined, variant = ''): boolean {
  const v = provider?.variants.find(v => v.name === (variant || provider.default || ''))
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
  const long = isLong(useProvider(source.provider), source.variant)
  const [ask, setAsk] = useState<'replace' | 'add'>()
  const changed = () => {
    list.reload()
    done()
  }
  const close = () => setAsk(undefined)
  return (
    <section>
      <header class="over">
        <h2>Secrets</h2>
        {me.may('admin') ? (
          <>
            <button type="button" onClick={() => setAsk('replace')}>
              Replace…
            </button>
            <button type="button" onClick={() => setAsk('add')}>
              Add…
            </button>
          </>
        ) : null}
      </header>
      <SecretList
        list={list}
        me={me}
        details
        warning="Requests signed with this secret will be refused."
        retire={secret => call('delete', '/sources/{name}/secrets/{secret}', { path: { name, secret } }).then(changed)}
      />
      {ask === 'replace' ? (
        <ReplaceSecret source={name} close={close} done={changed} />
      ) : ask === 'add' ? (
        <ActionDialog
          title={`Add a secret to ${name}?`}
          act="Add"
          close={close}
          onAct={async (reason, fields) => {
            const secret = fields.get('secret') as string
            await call('post', '/sources/{name}/secrets', { path: { name }, body: { secret, reason } })
            changed()
          }}
        >
          <p>Requests signed with this secret will be accepted too. The existing secrets stay valid.</p>
          <label class="wide">
            Secret
            <SecretField long={long} />
          </label>
        </ActionDialog>
      ) : null}
    </section>
  )
}
