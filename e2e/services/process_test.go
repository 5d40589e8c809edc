//go:build services

package services_test

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// newShell returns a shell in the folder that finds inboxd, and what the script download has fetched.
func newShell(t *testing.T, dir string) rig.Developer {
	t.Helper()
	testdata, err := filepath.Abs("testdata")
	must(t, err)
	if _, err := os.Stat(testdata + "/.downloaded"); err != nil {
		t.Fatalf("run e2e/services/download first: %v", err)
	}
	shell := rig.NewDeveloper(t)
	shell.Dir = dir
	return shell.With(
		"PATH="+testdata+"/.venv/bin:"+shell.Expect(t, 0, `printf %s "$PATH"`), "CLASSPATH="+testdata+"/jars/*",
		"JAVA_TOOL_OPTIONS="+os.Getenv("JAVA_TOOL_OPTIONS")+" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC", // starts faster
		"npm_config_prefer_offline=true", "PYTHONDONTWRITEBYTECODE=",
		"SPRING_DATASOURCE_HIKARI_CONNECTIONTIMEOUT=3600000", // for a busy machine
	)
}

// process is a script that runs in the background.
type process struct {
	group  int
	log    rig.LockedBuffer
	exited chan struct{} // closed when the script and its children have closed their output
}

// start runs a script until the test ends.
func start(t *testing.T, shell rig.Developer, script string) *process {
	t.Helper()
	p := &process{exited: make(chan struct{})}
	// Ctrl-C doesn't reach another process group, so the group ends itself when the test's end of a pipe closes.
	const watchdog = "exec 3<&0 </dev/null\n(read -r _ <&3 || kill 0) >/dev/null 2>&1 &\n"
	cmd := exec.Command("sh", "-ec", watchdog+script)
	cmd.Dir = shell.Dir
	cmd.Env = shell.Env
	cmd.Stdout = &p.log
	cmd.Stderr = &p.log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	_, err := cmd.StdinPipe()
	must(t, err)
	must(t, cmd.Start())
	p.group = cmd.Process.Pid
	go func() {
		_ = cmd.Wait()
		close(p.exited)
	}()
	t.Cleanup(func() {
		p.stop(syscall.SIGTERM)
		if t.Failed() {
			t.Logf("the output of %s:\n%.10000s", script, rig.LastLines(p.log.String(), 40))
		}
	})
	return p
}

// stop signals the script and its children, and waits for them.
func (p *process) stop(signal syscall.Signal) {
	select {
	case <-p.exited:
	default:
		_ = syscall.Kill(-p.group, signal)
		<-p.exited
	}
}

// await waits for a condition, and fails the test if the process exits first.
func (p *process) await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	rig.Eventually(t, what, func() bool {
		select {
		case <-p.exited:
			t.Fatalf("the process exited before %s", what)
		default:
		}
		return holds()
	})
}

func (p *process) awaitListening(t *testing.T, address string) {
	t.Helper()
	p.await(t, "it listens on "+address, func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }
