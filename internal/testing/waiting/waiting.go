// Package waiting is for packages whose tests mostly wait, such as for the timeout of a real server.
package waiting

import (
	"flag"
	"runtime"
	"strconv"
)

var declared bool

// Declared reports whether this test binary has called Parallel. Only inboxd's own tests can.
func Declared() bool { return declared }

// Parallel lets at least n parallel tests run at a time, unless -parallel is given. Call it in TestMain.
func Parallel(n int) {
	declared = true
	flag.Parse()
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "test.parallel" })
	if !given {
		_ = flag.Set("test.parallel", strconv.Itoa(max(n, runtime.GOMAXPROCS(0)))) // any number is valid
	}
}
