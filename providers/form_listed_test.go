package providers_test

import (
	"crypto/md5"
	"encoding"
	"encoding/binary"
	"encoding/hex"
	"net/http"
	"net/url"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// An MD5 that includes a secret allows a length extension attack.
func TestSSLCommerzContinuedDigest(t *testing.T) {
	const password = "qwerty"
	v := configure(t, &inbox.Source{Provider: "sslcommerz", Secrets: []inbox.Secret{password}})
	hashed := md5.Sum([]byte(password))
	signed := "amount=42.00&status=VALID&store_passwd=" + hex.EncodeToString(hashed[:]) + "&tran_id=1001&value_a=one"
	seen := md5.Sum([]byte(signed))
	request := func(digest []byte, last string) *providers.Request {
		form := url.Values{
			"amount": {"42.00"}, "status": {"VALID"}, "tran_id": {"1001"}, "value_a": {last},
			"verify_key": {"amount,status,tran_id,value_a"}, "verify_sign": {hex.EncodeToString(digest)},
		}
		header := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
		return &providers.Request{Header: header, Body: []byte(form.Encode()), Now: now}
	}
	if _, err := v.Verify(request(seen[:], "one")); err != nil {
		t.Fatal(err)
	}

	// RFC 1321, sections 3.1 and 3.2: a one, zeros up to the end of a block, and the length in bits.
	padding := append([]byte{0x80}, make([]byte, 63-(len(signed)+8)%64)...)
	padding = binary.LittleEndian.AppendUint64(padding, uint64(len(signed))*8)
	state := []byte("md5\x01")
	for i := 0; i < len(seen); i += 4 { // the sum has each word the other way round
		state = binary.BigEndian.AppendUint32(state, binary.LittleEndian.Uint32(seen[i:]))
	}
	state = append(state, make([]byte, 64)...)
	state = binary.BigEndian.AppendUint64(state, uint64(len(signed)+len(padding)))
	more := md5.New()
	if err := more.(encoding.BinaryUnmarshaler).UnmarshalBinary(state); err != nil {
		t.Fatal(err)
	}
	more.Write([]byte("more"))
	forged := request(more.Sum(nil), "one"+string(padding)+"more")
	if _, err := v.Verify(forged); reasonOf(err) != providers.RequirementFailed {
		t.Errorf("Verify = %v, want %s", err, providers.RequirementFailed)
	}
}

// Values can be read from XML attributes. An attribute of a repeated element has no value.
func TestXMLAttributes(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: "worldpay", Variant: "wpg"})
	for body, want := range map[string]string{
		`<paymentService><notify><orderStatusEvent orderCode="1001"/></notify></paymentService>`: "1001",
		`<paymentService><notify><orderStatusEvent orderCode="1001"/><orderStatusEvent orderCode="1002"/>` +
			`</notify></paymentService>`: "",
		`<paymentService><notify><orderStatusEvent>1001</orderStatusEvent></notify></paymentService>`: "",
	} {
		items, err := v.Verify(&providers.Request{Body: []byte(body), Now: now})
		if err != nil || items[0].OrderingKey != want {
			t.Errorf("%s: Verify = %+v, %v, want the ordering key %q", body, items, err, want)
		}
	}
}
