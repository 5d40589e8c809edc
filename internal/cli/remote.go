package cli

import (
	"net/http"

	"github.com/inboxd/inboxd/client"
)

// APIFlags locates the operators' API.
type APIFlags struct {
	API     string `type:"url" aliases:"url" env:"INBOXD_API,INBOXD_URL" default:"http://127.0.0.1:8081" placeholder:"URL" help:"URL of inboxd's API, which the server offers at its --admin-listen address. --url is an alias."`
	Profile string `placeholder:"NAME" help:"Use the URL and the token that inboxd login stored under this name. Without it, commands use an inboxd dev that runs in this folder, or else the default profile."`

	Typed map[string]string `kong:"-"` // the flags on the command line
	Login *StoredLogin      `kong:"-"` // nil unless API comes from a profile or from inboxd dev
	HTTP  *http.Client      `kong:"-"` // that of the latest Connect
}

// connection marks the commands whose flags ChooseInstallation completes.
func (f *APIFlags) connection() *APIFlags { return f }

// RemoteFlags are the flags of every command that uses the operators' API.
type RemoteFlags struct {
	APIFlags
	Token string `type:"value" needed:"" placeholder:"TOKEN" help:"API token, from inboxd tokens create. Prefer inboxd login or the environment variable: other users of this machine can see command-line arguments."`
	PrintFlags
}

// ProvideClient connects for a command whose Run method takes a client. kong finds it by the prefix of its name.
func (f *RemoteFlags) ProvideClient() (*client.Client, error) { return f.Connect() }

// Connect returns a client for the API. It sends no request.
func (f *RemoteFlags) Connect() (*client.Client, error) {
	api, err := client.New(f.API, f.Token)
	if err != nil {
		return nil, err
	}
	if f.HTTP, err = apiClient(f.connectionProfile()); err != nil {
		return nil, err
	}
	api.Client = announcingClient{next: &verifiedClient{client: f.HTTP, url: f.API}, login: f.Login}
	return api, nil
}
