// Keyboard shortcuts.
import { useEffect, useRef } from 'view'

// useKeys handles keys that are pressed outside of fields.
export function useKeys(keys: Record<string, (e: KeyboardEvent) => void>): void {
  const latest = useRef(keys)
  latest.current = keys
  useEffect(() => {
    const press = (e: KeyboardEvent) => {
      if (e.ctrlKey || e.metaKey || e.altKey || (e.target as Element).closest('input,select,textarea,dialog') !== null)
        return
      latest.current[e.key]?.(e)
    }
    addEventListener('keydown', press)
    return () => removeEventListener('keydown', press)
  }, [])
}
