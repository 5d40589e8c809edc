package providers_test

import (
	"encoding/json"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

// Some vendors name the action but not the object, so a source can set its own templates for the message type.
func TestOwnMessageType(t *testing.T) {
	for _, tt := range []struct{ provider, variant, messageType, want string }{
		{"supabase", "db-webhook-header", "{json:schema}.{json:table}.{json:type}", "public.orders.INSERT"},
		{"gitlab", "secret-token", "{header:X-Gitlab-Event}.{json:object_kind}", "Push Hook.push"},
		{"aws-sns", "", "{json:TopicArn}", "arn:aws:sns:eu-central-1:123456789012:orders"},
		{
			"microsoft-graph", "", `{json:value[0].resourceData.@odata\.type}.{json:value[0].changeType}`,
			"#Microsoft.Graph.Message.updated",
		},
	} {
		t.Run(tt.provider, func(t *testing.T) {
			source, err := embedded(t).Mock(tt.provider, tt.variant)
			if err != nil {
				t.Fatal(err)
			}
			settings := map[string]any{}
			if len(source.Settings) > 0 {
				if err := json.Unmarshal(source.Settings, &settings); err != nil {
					t.Fatal(err)
				}
			}
			settings["message_type"] = tt.messageType
			if source.Settings, err = json.Marshal(settings); err != nil {
				t.Fatal(err)
			}
			v := configure(t, source)
			r, err := v.Sign(providers.Draft{Now: now})
			if err != nil {
				t.Fatal(err)
			}
			items, err := v.Verify(r)
			if err != nil || items[0].MessageType != tt.want {
				t.Errorf("Verify = %+v, %v, want the type %s", items, err, tt.want)
			}
		})
	}
}
