package inbox

import (
	"net/textproto"
	"testing"
)

// TestCredentialHeaders uses the header names as their vendors spell them.
func TestCredentialHeaders(t *testing.T) {
	for _, name := range []string{
		"authorization", "Cookie", "apikey", "x-api-key",
		"Ocp-Apim-Subscription-Key", "x-functions-key", "X-MS-TOKEN-AAD-ACCESS-TOKEN", "X-MS-TOKEN-FACEBOOK-ACCESS-TOKEN",
		"X-MS-CLIENT-PRINCIPAL", "X-MS-CLIENT-PRINCIPAL-NAME",
		"Cf-Access-Jwt-Assertion", "CF-Access-Client-Id", "CF-Access-Client-Secret",
		"x-goog-iap-jwt-assertion", "X-Apigateway-Api-Userinfo", "X-Endpoint-API-UserInfo", "X-Serverless-Authorization",
		"x-amzn-oidc-accesstoken", "x-amzn-oidc-data", "x-amzn-oidc-identity", "x-amzn-ava-user-context",
		"X-Forwarded-Access-Token", "X-Auth-Request-Access-Token", "X-Pomerium-Jwt-Assertion", "Teleport-Jwt-Assertion",
		"X-authentik-jwt", "x-vercel-oidc-token",
		"X-Gravitee-Api-Key", "x-apikey", "api_key", "X-IBM-Client-Secret", "client_secret", "X-JWT-Assertion",
		"X-RapidAPI-Key", "X-RapidAPI-Proxy-Secret", "X-Goog-Authenticated-User-Email",
		"dapr-api-token", "X-Origin-Verify", "X-Akamai-G2O-Auth-Sign", "x-nf-sign",
		"X-ZUMO-AUTH", "OIDC_access_token", "OIDC_CLAIM_email", "X-Forwarded-Client-Cert", "sec-istio-auth-userinfo",
	} {
		if !IsCredentialHeader(textproto.CanonicalMIMEHeaderKey(name)) || !IsSecretHeader(name) {
			t.Errorf("%s is kept or shown", name)
		}
	}
	for _, name := range []string{
		"Content-Type", "User-Agent", "X-Event-Key", "Idempotency-Key", "X-Github-Event", "X-Forwarded-For",
		"X-Amzn-Trace-Id", "X-Ms-Request-Id", "Cf-Ray", "X-Goog-Pubsub-Ordering-Key", "X-Request-Id",
	} {
		if IsCredentialHeader(name) || IsSecretHeader(name) {
			t.Errorf("%s is left out or masked", name)
		}
	}
	for _, name := range []string{
		"X-Gitlab-Token", "X-Basic-Auth", "X-Original-Cookie", "X-Telegram-Bot-Api-Secret-Token", "X-Amz-Firehose-Access-Key",
		"I-Twilio-Idempotency-Token",
		"Stripe-Signature", "X-Hub-Signature-256", "X-Vercel-Signature", "Webhook-Signature",
	} {
		if IsCredentialHeader(name) || !IsSecretHeader(name) {
			t.Errorf("%s, which handlers check, is left out or shown", name)
		}
	}
}
