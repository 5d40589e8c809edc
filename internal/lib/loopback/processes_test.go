package loopback

import (
	"os"
	"os/exec"
	"strconv"
	"testing"
)

// A port stays reserved for its process while no server listens on it. The other process begins its search there.
func TestFreeInTwoProcesses(t *testing.T) {
	const variable = "LOOPBACK_TEST_TAKEN"
	if taken, err := strconv.Atoi(os.Getenv(variable)); err == nil {
		begin = uint32(taken - firstPort + ports - 1)
		if address, err := Free(); err != nil || int(address.Port()) == taken {
			t.Errorf("Free = %s, %v, want another port than %d", address, err, taken)
		}
		return
	}

	address, err := Free()
	if err != nil {
		t.Fatal(err)
	}
	other := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	other.Env = append(os.Environ(), variable+"="+strconv.Itoa(int(address.Port())))
	if output, err := other.CombinedOutput(); err != nil {
		t.Errorf("the other process: %v\n%s", err, output)
	}
}
