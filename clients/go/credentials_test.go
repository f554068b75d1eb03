package ringkv

import (
	"errors"
	"io/fs"
	"path/filepath"
	"testing"
)

func TestAMissingCredentialsFileKeepsItsCause(t *testing.T) {
	_, err := ConnectWithCredentials(filepath.Join(t.TempDir(), "absent"), nil, Config{})
	if !errors.Is(err, ErrInvalidArgument) || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}

func TestALoginBesideACredentialsFileIsRefused(t *testing.T) {
	for _, config := range []Config{{Token: "token"}, {CA: []byte("ca")}} {
		_, err := ConnectWithCredentials(filepath.Join(t.TempDir(), "absent"), nil, config)
		if !errors.Is(err, ErrInvalidArgument) || errors.Is(err, fs.ErrNotExist) {
			t.Errorf("got %v", err)
		}
	}
}
