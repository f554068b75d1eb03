package ringkv

import (
	"bytes"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"strings"
	"unicode/utf16"
)

const credentialsCommand = "`kvctl token create --out`"

// loginText matches a token or a certificate, which a caller may pass by mistake in place of a file's name.
var loginText = regexp.MustCompile(`rk[tj]1\.|-----BEGIN`)

// credentials are the fields of the file that this client uses. Later releases may add others.
type credentials struct {
	CA, Token string
	HTTP      []string
}

// ConnectWithCredentials is like Connect, but takes the URLs, the CA and the token from a file that
// "kvctl token create --out" wrote. Leave Token and CA in config empty.
//
// If urls is not empty, it replaces the file's URLs.
// This function reads no environment variable. To use one, pass os.Getenv("RINGKV_CREDENTIALS").
func ConnectWithCredentials(path string, urls []string, config Config) (*Store, error) {
	switch {
	case path == "":
		return nil, invalid("ConnectWithCredentials needs the name of a credentials file")
	case loginText.MatchString(path):
		return nil, invalid("the name of a credentials file is needed, but its content was given")
	case config.Token != "" || config.CA != nil:
		return nil, invalid("the credentials file gives the token and the CA, so leave them out of the Config")
	}
	file, err := readCredentials(path)
	if err != nil {
		return nil, failure(ErrInvalidArgument, "credentials file %s: %v", path, err).because(err)
	}
	if len(urls) == 0 {
		urls = file.HTTP
	}
	if len(urls) == 0 {
		return nil, invalid("credentials file %s: it has no HTTP addresses; pass them as urls, or create the file again "+
			"with %s while the members have HTTP ports", path, credentialsCommand)
	}
	config.Token, config.CA = file.Token, []byte(file.CA)
	return Connect(urls, config)
}

// readCredentials never quotes the file in an error, because the file holds a secret.
func readCredentials(path string) (file credentials, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return file, err
	}
	if json.Unmarshal(withoutByteOrderMark(text), &file) != nil {
		return file, errors.New("it is not the JSON object that " + credentialsCommand + " writes")
	}
	if !x509.NewCertPool().AppendCertsFromPEM([]byte(file.CA)) {
		return file, errors.New("it has no `ca` with a certificate in PEM; " + credentialsCommand + " writes a complete file")
	}
	if file.Token = strings.TrimSpace(file.Token); !headerWord.MatchString(file.Token) {
		return file, errors.New("its `token` is not a token")
	}
	for _, address := range file.HTTP {
		if _, err := newEndpoint(address, true); err != nil {
			return file, errors.New("its `http` must be a list of URLs of the form https://HOST:PORT")
		}
	}
	return file, nil
}

// withoutByteOrderMark returns UTF-8. Windows PowerShell writes UTF-16, or UTF-8 with a mark.
func withoutByteOrderMark(text []byte) []byte {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(text, []byte{0xff, 0xfe}):
		order = binary.LittleEndian
	case bytes.HasPrefix(text, []byte{0xfe, 0xff}):
		order = binary.BigEndian
	default:
		return bytes.TrimPrefix(text, []byte("\uFEFF"))
	}
	var units []uint16
	for at := 2; at+1 < len(text); at += 2 {
		units = append(units, order.Uint16(text[at:]))
	}
	return []byte(string(utf16.Decode(units)))
}
