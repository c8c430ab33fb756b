package decode_test

import (
	"bytes"
	"encoding/xml"
	"fmt"

	"github.com/hopcheck/hopcheck/sim/decode"
)

func ExampleFormat() {
	orders := decode.Format{
		Name: "XML order",
		Is:   func(name string, data []byte) bool { return bytes.HasPrefix(data, []byte("<order")) },
		Rows: func(data []byte) ([]any, error) {
			var order struct {
				ID int64 `xml:"id,attr"`
			}
			err := xml.Unmarshal(data, &order)
			return []any{order}, err
		},
	}

	d := decode.Decoder{Formats: []decode.Format{orders}}
	fmt.Println(d.Rows("", []byte(`<order id="7"/>`)))
	// Output: [map[ID:7]] <nil>
}

func ExampleDecoder_Inner() {
	fmt.Println(decode.Decoder{}.Inner([]byte("eyJpZCI6N30=")))
	// Output: [map[id:7]] <nil>
}

func ExamplePacked() {
	fmt.Println(decode.Packed([]byte{1, 0xac, 2}), decode.Packed([]byte{1, 0xac}))
	// Output: [1 300] []
}
