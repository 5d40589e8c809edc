package usage

import (
	"fmt"
	"io"
	"reflect"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
)

// repeatWatcher decodes a flag that takes one value, and notices if it gets different ones. kong keeps only the last.
type repeatWatcher struct {
	kong.Mapper
	isBool  bool
	last    any // nil until the flag is given
	differs bool
}

// WatchRepeats gives every flag that takes one value a repeatWatcher.
func WatchRepeats(k *kong.Kong) error {
	return kong.Visit(k.Model, func(node kong.Visitable, next kong.Next) error {
		if flag, ok := node.(*kong.Flag); ok && !flag.IsCumulative() {
			flag.Mapper = &repeatWatcher{Mapper: flag.Mapper, isBool: flag.IsBool()}
		}
		return next(nil)
	})
}

// IsBool implements kong.BoolMapper.
func (w *repeatWatcher) IsBool() bool { return w.isBool }

// Decode implements kong.Mapper.
func (w *repeatWatcher) Decode(ctx *kong.DecodeContext, target reflect.Value) error {
	value := ctx.Scan.Peek().Value
	// kong decodes defaults and environment variables into the field itself, and arguments into a copy.
	if err := w.Mapper.Decode(ctx, target); err != nil || target.Addr().Equal(ctx.Value.Target.Addr()) {
		return err
	}
	if !cli.TakesTime(ctx.Value.Flag) { // 2h is another time whenever it is decoded
		value = reflect.Indirect(target).Interface()
	}
	w.differs = w.differs || (w.last != nil && !reflect.DeepEqual(w.last, value))
	w.last = value
	return nil
}

// checkRepeats refuses a filter with different values. Other flags get a warning, because a script may override its own
// defaults. The values aren't shown, because they can be secrets.
func checkRepeats(k *kong.Context, stderr io.Writer) error {
	for _, flag := range k.Flags() {
		if w, ok := flag.Mapper.(*repeatWatcher); !ok || !w.differs {
			continue
		}
		if isFilter(cli.Selected(k), flag) {
			return fmt.Errorf("--%s is given with different values, but takes only one. Run the command once for each value",
				flag.Name)
		}
		fmt.Fprintf(stderr, "warning: --%s is given with different values, and only the last one is used\n", flag.Name)
	}
	return nil
}
