package ringkv

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strconv"
	"unicode/utf8"
)

type indexQuery struct{ name, equal string }

// Index makes a scan read an index of its bucket, in the order of the index's fields. The prefix must be empty.
// The values select the rows by the leading fields. Each is a string, an integer, a float or a bool.
// A value with a MarshalJSON or MarshalText method is spelled by that method, as in json.Marshal.
// Pass a pointer if the method has a pointer receiver.
func Index(name string, equal ...any) Option {
	if name == "" {
		return Option{"Index", "", invalid("Index needs a name")}
	}
	texts := make([]string, len(equal))
	for i, value := range equal {
		var err error
		if texts[i], err = spelling("Index", value); err != nil {
			return Option{"Index", "", err}
		}
		if !utf8.ValidString(texts[i]) { // JSON would replace the bad bytes.
			return Option{"Index", "", invalid("Index takes only UTF-8, not %q", texts[i])}
		}
	}
	list, _ := json.Marshal(texts)
	return Option{"Index", "", indexQuery{name, string(list)}}
}

// StartValue is like Start for the scan of an index. It bounds the first field that Index gives no value for.
func StartValue(value any) Option { return indexBound("StartValue", "from_b64", value) }

// UntilValue is like Until for the scan of an index. It bounds the same field as StartValue.
func UntilValue(value any) Option { return indexBound("UntilValue", "until_b64", value) }

func indexBound(name, parameter string, value any) Option {
	text, err := spelling(name, value)
	if err != nil {
		return Option{name, "", err}
	}
	return Option{name, parameter, inQuery(text)}
}

// spelling returns the text that encoding/json would store for a value. Sending text keeps 64-bit integers exact.
func spelling(option string, value any) (string, error) {
	switch value.(type) {
	case json.Marshaler, encoding.TextMarshaler:
		return marshalledSpelling(option, value)
	}
	switch v := reflect.ValueOf(value); {
	case v.Kind() == reflect.String:
		return v.String(), nil
	case v.Kind() == reflect.Bool:
		return strconv.FormatBool(v.Bool()), nil
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10), nil
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10), nil
	case v.CanFloat():
		if text, err := json.Marshal(value); err == nil {
			return string(text), nil
		}
	}
	return "", invalid("%s takes strings, finite numbers and bools, not the %T %v", option, value, value)
}

func marshalledSpelling(option string, value any) (string, error) {
	encoded, err := json.Marshal(value)
	if err != nil {
		return "", failure(ErrInvalidArgument, "%s can't marshal its %T: %v", option, value, err).because(err)
	}
	switch encoded[0] {
	case '{', '[', 'n':
		return "", invalid("%s takes strings, finite numbers and bools, but the %T marshals as %s", option, value, encoded)
	case '"':
		var text string
		err = json.Unmarshal(encoded, &text)
		return text, err
	}
	return string(encoded), nil
}

// An indexChange without fields drops the index.
type indexChange struct {
	name   string
	fields []string
}

// AddIndex makes ChangeBucket add an index with one to three fields, such as "status" and "created:number".
// It is no error if the index exists with these fields. The members build a new index in the background.
func AddIndex(name string, fields ...string) Option {
	return Option{"AddIndex", "", &indexChange{name, append([]string{}, fields...)}}
}

// DropIndex makes ChangeBucket drop an index. It is no error if the index is already gone.
func DropIndex(name string) Option { return Option{"DropIndex", "", &indexChange{name: name}} }
